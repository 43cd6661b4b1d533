package dev.signalbox.sql.database;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.database.Database.ColumnReader;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Works around a driver bug in text other than VARCHAR values: messages, type names, struct field
 * names and enum labels. A character beyond U+FFFF arrives as its UTF-8 bytes, one char each, and
 * the text is truncated by the number of extra chars.
 */
final class DuckDbText {
  private static final Pattern BYTES = Pattern.compile("[\u00F0-\u00F4][\u0080-\u00BF]{3}");
  private static final Pattern FIRST_BYTE = Pattern.compile("[\u00F0-\u00F4](?:[\u0080-\u00BF]|$)");

  private DuckDbText() {}

  /** Decodes the mangled characters. The truncated end cannot be restored. */
  static String repaired(String text) {
    return BYTES
        .matcher(text)
        .replaceAll(
            bytes ->
                Matcher.quoteReplacement(new String(bytes.group().getBytes(ISO_8859_1), UTF_8)));
  }

  /** Whether the type's name shows that field names or enum labels in its values are mangled. */
  static boolean isMangled(String type) {
    return BYTES.matcher(type).find();
  }

  /** Reads the value as DuckDB's own text form, which is not mangled. */
  static Value asText(ResultSet rows, int column) throws SQLException {
    String text = rows.getString(column);
    return text == null ? Value.Null.NULL : Value.Text.of(text);
  }

  /** Reads enum labels. Looks them up in a second session, as a query would close the result. */
  static ColumnReader labels(DuckDb.Instance database) {
    Map<String, String> exact = new HashMap<>();
    Set<String> verbatim = new HashSet<>();
    return (rows, column) -> {
      String text = rows.getString(column);
      if (text == null) {
        return Value.Null.NULL;
      }
      if (FIRST_BYTE.matcher(text).find()) {
        if (verbatim.isEmpty()) {
          try (Connection another = database.connect()) {
            learn(another, exact, verbatim);
          }
        }
        // Copy the string: a mangled string from the driver never equals one with the same chars.
        String label = new String(text.toCharArray());
        if (exact.containsKey(label) == verbatim.contains(label)) {
          throw new SQLException(
              "column "
                  + column
                  + " has an ENUM label that DuckDB's driver cannot distinguish from others: cast"
                  + " the column to VARCHAR",
              "22021");
        }
        text = exact.getOrDefault(label, label);
      }
      return Value.Text.of(text);
    };
  }

  private static void learn(Connection connection, Map<String, String> exact, Set<String> verbatim)
      throws SQLException {
    try (Statement ask = connection.createStatement();
        ResultSet labels =
            ask.executeQuery(
                "select distinct unnest(labels) from duckdb_types() where logical_type = 'ENUM'"
                    + " union select ''")) {
      while (labels.next()) {
        String label = labels.getString(1);
        String mangled = mangled(label);
        if (mangled.equals(label)) {
          verbatim.add(label);
        } else if (exact.putIfAbsent(mangled, label) != null) {
          verbatim.add(mangled);
        }
      }
    }
  }

  static String mangled(String text) {
    StringBuilder mangled = new StringBuilder();
    text.codePoints()
        .forEach(
            c -> {
              String one = Character.toString(c);
              mangled.append(c > 0xFFFF ? new String(one.getBytes(UTF_8), ISO_8859_1) : one);
            });
    return mangled.substring(0, text.codePointCount(0, text.length()));
  }
}
