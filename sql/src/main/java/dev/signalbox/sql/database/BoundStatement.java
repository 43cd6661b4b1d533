package dev.signalbox.sql.database;

import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.SqlToken;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A statement for an operator-installed driver, with each {@code signalbox_param('NAME')} resolved.
 *
 * @param values the values of its JDBC placeholders
 */
record BoundStatement(String sql, List<String> values) {
  private static final String FUNCTION = "signalbox_param";
  private static final Pattern NAMED = Pattern.compile("(?i)" + FUNCTION);
  private static final Pattern CALL = Pattern.compile("\\s*\\(\\s*'([^'\\\\]*)'\\s*\\)");
  private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(.)|'(')");

  static BoundStatement of(String body, Dialect engine, Map<String, String> params)
      throws SQLException {
    boolean quotes = engine == Dialect.SPARK && body.contains("''");
    if (!quotes && !NAMED.matcher(body).find()) {
      return new BoundStatement(body, List.of());
    }
    StringBuilder sql = new StringBuilder();
    List<String> values = new ArrayList<>();
    int copied = 0;
    for (SqlToken token : SqlToken.of(body, engine)) {
      String text = token.text();
      int end = token.offset() + text.length();
      if (text.equalsIgnoreCase(FUNCTION)) {
        Matcher call = CALL.matcher(body).region(end, body.length());
        if (call.lookingAt()) {
          sql.append(body, copied, token.offset())
              .append(bind(value(call.group(1), params), engine, values));
          copied = call.end();
        }
      } else if (quotes && token.offset() >= copied && text.startsWith("'") && text.length() > 2) {
        // Use backslash escapes: templates write 'O''Brien', which Spark 4.0 reads as two strings.
        sql.append(body, copied, token.offset() + 1);
        sql.append(ESCAPE.matcher(text.substring(1, text.length() - 1)).replaceAll("\\\\$1$2"));
        copied = end - 1;
      }
    }
    return new BoundStatement(sql.append(body, copied, body.length()).toString(), values);
  }

  private static String value(String name, Map<String, String> params) throws SQLException {
    String value = params.get(name);
    if (value == null) {
      throw new SQLException(
          "the run has no parameter "
              + Quoting.quote(name)
              + "."
              + Nearest.hint(name, params.keySet()),
          "07001");
    }
    return value;
  }

  /**
   * Binds a value, as a hex literal for drivers that only emulate binding by quoting. Spark expands
   * ${…} even within quotes, but hex digits are safe in every dialect.
   */
  private static String bind(String value, Dialect engine, List<String> values) {
    String hex = HexFormat.of().formatHex(value.getBytes(StandardCharsets.UTF_8));
    return switch (engine) {
      case TRINO -> "from_utf8(X'" + hex + "')";
      case SPARK, HIVE -> "CAST(unhex('" + hex + "') AS STRING)";
      case CLICKHOUSE -> "unhex('" + hex + "')";
      default -> {
        values.add(value);
        yield "?";
      }
    };
  }
}
