package dev.signalbox.core.job;

import dev.signalbox.core.codec.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Names a table's dataset, alike for SQL, copies and dbt. Users' triggers rely on the names. */
public final class TableDataset {
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{vars\\.([\\w.-]+)}");
  private static final Pattern DEFAULT_SCHEMA =
      Pattern.compile("(?<![^.])(main|public|dbo)\\.(?=[^.]+$)");
  private static final int HASH_CHARS = 8;

  private TableDataset() {}

  /**
   * The table's dataset name. Empty for an in-memory database, a URL that may hold a password, or a
   * name that is only known at run time.
   *
   * @param source the data source as written in the job, before variables are replaced
   * @param table the unquoted parts of the table name, joined by dots
   */
  public static Optional<String> name(String source, String table) {
    String own = withoutDefaultSchema(plain(table));
    return (own.isEmpty() || own.contains("${"))
        ? Optional.empty()
        : prefix(plain(source)).map(prefix -> valid(own.startsWith(prefix) ? own : prefix + own));
  }

  /** The table name must be in lower case. */
  public static String withoutDefaultSchema(String table) {
    return DEFAULT_SCHEMA.matcher(table).replaceFirst("");
  }

  private static String plain(String text) {
    return VARIABLE.matcher(text).replaceAll("$1").toLowerCase(Locale.ROOT);
  }

  private static Optional<String> prefix(String source) {
    if (!Datasource.isUrl(source)) {
      return Optional.of(
          (source.isEmpty() || source.equals(Datasource.DEFAULT)) ? "" : source + ".");
    }
    String kind = Datasource.kind(source);
    boolean file = Datasource.isFile(source);
    if (Datasource.mayHoldPassword(source)
        || (!file && List.of("duckdb", "sqlite", "sealed").contains(kind))) {
      return Optional.empty();
    }
    String path = Datasource.path(source).split("[?;]", -1)[0];
    String last = path.substring(path.lastIndexOf('/') + 1);
    if (file) {
      return Optional.of(last.replaceFirst("(?<=.)\\.[^.]*$", "") + ".");
    }
    return Optional.of((path.matches(".*[^/]/[^/@:]+") ? last : kind) + ".");
  }

  /** Sanitizes the name. A hash keeps names distinct when characters are replaced or truncated. */
  private static String valid(String name) {
    if (Bounds.isName(name)) {
      return name;
    }
    String start = name.replaceAll("^\\W|[^\\w.-]", "_");
    return start.substring(0, Math.min(start.length(), Bounds.NAME_CHARS_MAX - HASH_CHARS - 1))
        + "-"
        + Hashes.sha256Hex(name.getBytes(StandardCharsets.UTF_8)).substring(0, HASH_CHARS);
  }
}
