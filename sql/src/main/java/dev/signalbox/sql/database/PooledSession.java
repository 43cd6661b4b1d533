package dev.signalbox.sql.database;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.Tuple;

/**
 * A program's session behind a PostgreSQL connection pooler, where each transaction may run in
 * another server session, which other runs have used.
 *
 * <p>Before each transaction the program replaces a marker in the server session. If the old marker
 * is not the last one that it wrote, it clears the parameters of the previous run and sets its own.
 * The settings are not local to the transaction, because a procedure may commit and go on.
 */
final class PooledSession {
  private static final String MARKER = "'signalbox_pool.marker'";
  private static final String NAMES = "'signalbox_pool.parameters'";

  /** Statements that leave state in the session, except the settings that poolers restore. */
  private static final Pattern CHANGES_SESSION =
      Pattern.compile(
          "(?is)^SET\\s++(?!LOCAL\\b|TRANSACTION\\b|CONSTRAINTS\\b|(SESSION\\s+)?(TIME\\s*ZONE"
              + "|DATESTYLE|CLIENT_ENCODING|STANDARD_CONFORMING_STRINGS|APPLICATION_NAME)\\b)"
              + "|^PREPARE\\s++(?!TRANSACTION\\b)|^LOAD\\b|^DECLARE\\b.*\\bWITH\\s+HOLD\\b"
              + "|^CREATE\\s+(OR\\s+REPLACE\\s+|GLOBAL\\s+|LOCAL\\s+)?TEMP(ORARY)?\\b"
              + "(?!.*\\bON\\s+COMMIT\\s+DROP\\b)"
              + "|^(SELECT|WITH)\\b.*(\\bINTO\\s+TEMP(ORARY)?\\s|\\bpg_(try_)?advisory_lock"
              + "|\\bset_config\\s*\\([^;]{0,1000},\\s*false\\s*\\))");

  private static final Pattern RESETS_SESSION = Pattern.compile("(?i)(RESET|DISCARD)\\s+ALL");

  private final PostgresProtocol protocol;
  private final String declaration;
  private final String id = UUID.randomUUID().toString();
  private long claims;
  private String lastMarker = id;
  private boolean hasState;

  PooledSession(PostgresProtocol protocol, Map<String, String> params) {
    this.protocol = protocol;
    List<String> calls = new ArrayList<>();
    calls.add(set(NAMES, String.join(",", params.keySet())));
    params.forEach((name, value) -> calls.add(set(literal("signalbox." + name), value)));
    this.declaration =
        "select pg_catalog.set_config('signalbox.' || name, '', false) from pg_catalog.unnest("
            + ("pg_catalog.string_to_array(" + get(NAMES) + ", ',')) name;")
            + String.join("", calls);
  }

  /**
   * Prepares a pooled server session for this program, and pins it by leaving an empty transaction
   * open.
   *
   * @param begin the statement that opens that transaction
   * @throws SQLException if the program relies on session state that may be gone
   */
  void claim(String begin) throws SQLException {
    String marker = id + "-" + ++claims;
    // Send one query, so that the pooler sees no idle state and cannot reassign the session.
    protocol.query("begin; select " + get(MARKER) + ";" + set(MARKER, marker) + "commit;" + begin);
    if (!firstValue().equals(lastMarker)) {
      if (hasState) {
        throw new SQLException(
            "the connection pooler has switched or shared the server session, so the program's"
                + " settings, temporary tables, prepared statements or locks may be gone. Use SET"
                + " LOCAL and ON COMMIT DROP between BEGIN and COMMIT, or connect directly or in"
                + " session mode",
            "55000");
      }
      protocol.run("rollback; begin;" + declaration + "commit;" + begin);
    }
    lastMarker = marker;
  }

  /** Tracks whether a successful statement created or reset session state. */
  void ran(String body) {
    hasState = !RESETS_SESSION.matcher(body).matches() && (hasState || changesSession(body));
  }

  static boolean changesSession(String body) {
    return CHANGES_SESSION.matcher(body).lookingAt();
  }

  private String firstValue() throws SQLException {
    while (true) {
      PostgresProtocol.Reply reply = protocol.next();
      if (reply instanceof PostgresProtocol.Row(Tuple row)) {
        protocol.drain();
        byte @Nullable [] value = row.get(0);
        return value == null ? "" : new String(value, StandardCharsets.UTF_8);
      }
      if (reply instanceof PostgresProtocol.Ready) {
        return "";
      }
    }
  }

  private static String get(String name) {
    return "pg_catalog.current_setting(" + name + ", true)";
  }

  private static String set(String name, String value) {
    return "select pg_catalog.set_config(" + name + ", " + literal(value) + ", false);";
  }

  /** Hex-encodes the text, so that no content or session setting can change how it is parsed. */
  private static String literal(String text) {
    String hex = HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
    return "pg_catalog.convert_from(pg_catalog.decode('" + hex + "', 'hex'), 'UTF8')";
  }
}
