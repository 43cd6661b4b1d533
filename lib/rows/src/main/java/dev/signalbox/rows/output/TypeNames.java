package dev.signalbox.rows.output;

import dev.signalbox.rows.output.ColumnType.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses database type names into {@link ColumnType}s. */
public final class TypeNames {
  /** Types that are nested more deeply are treated as JSON. */
  private static final int DEPTH_MAX = 16;

  private static final Pattern DECIMAL =
      Pattern.compile("(?:DECIMAL|NUMERIC)\\((\\d{1,4}), ?(-?\\d{1,4})\\)(?: UNSIGNED)?");
  private static final Pattern ARRAY = Pattern.compile("(?s)(.*)\\[\\d{0,9}\\]");
  private static final Pattern NESTED = Pattern.compile("(?s)(STRUCT|TUPLE|MAP)\\((.*)\\)");
  private static final Pattern FIELD =
      Pattern.compile("(?s)(?:\"((?:[^\"]++|\"\")*+)\"|([^ (]++)) (?!WITH TIME ZONE)(.+)");

  private TypeNames() {}

  static ColumnType parse(String name, int depth) {
    Matcher array = ARRAY.matcher(name);
    boolean bracketed = array.matches() && !arguments(array.group(1)).isEmpty();
    if (bracketed || (name.startsWith("_") && name.length() > 1)) {
      return depth == DEPTH_MAX
          ? ColumnType.of(TypeId.JSON)
          : ColumnType.list(parse(bracketed ? array.group(1) : name.substring(1), depth + 1));
    }
    Matcher nested = NESTED.matcher(name);
    if (nested.matches() && depth < DEPTH_MAX) {
      List<Field> fields =
          arguments(nested.group(2)).stream().map(each -> field(each, depth + 1)).toList();
      boolean map = nested.group(1).equals("MAP");
      if (map ? fields.size() == 2 : !fields.isEmpty()) {
        return new ColumnType(map ? TypeId.MAP : TypeId.STRUCT, 0, 0, fields);
      }
    }
    String upper = name.toUpperCase(Locale.ROOT);
    Matcher decimal = DECIMAL.matcher(upper);
    if (decimal.matches()) {
      return ColumnType.decimal(
          Integer.parseInt(decimal.group(1)), Integer.parseInt(decimal.group(2)));
    }
    return (upper.equals("HUGEINT") || upper.equals("UHUGEINT"))
        ? ColumnType.decimal(38, 0)
        : ColumnType.of(scalar(upper.split("\\(", 2)[0]));
  }

  private static Field field(String text, int depth) {
    Matcher named = FIELD.matcher(text);
    if (!named.matches()) {
      return new Field("", parse(text, depth));
    }
    String name = named.group(1) == null ? named.group(2) : named.group(1).replace("\"\"", "\"");
    return new Field(name, parse(named.group(3), depth));
  }

  /**
   * Splits at the commas outside quotes and brackets. Returns an empty list if a quote or bracket
   * is unbalanced, which happens because DuckDB truncates the names of large types.
   */
  public static List<String> arguments(String text) {
    List<String> parts = new ArrayList<>();
    int open = 0;
    int from = 0;
    char quote = 0;
    for (int at = 0; at < text.length(); at++) {
      char c = text.charAt(at);
      if (quote != 0) {
        quote = c == quote ? 0 : quote;
      } else if (c == '\'' || c == '"' || c == '`') {
        quote = c;
      } else if (c == '(' || c == '<') {
        open++;
      } else if (c == ')' || c == '>') {
        open--;
      } else if (c == ',' && open == 0) {
        parts.add(text.substring(from, at).strip());
        from = at + 1;
      }
    }
    parts.add(text.substring(from).strip());
    return (open == 0 && quote == 0) ? parts : List.of();
  }

  private static TypeId scalar(String name) {
    return switch (name) {
      case "BOOLEAN", "BOOL" -> TypeId.BOOLEAN;
      case "TINYINT" -> TypeId.TINYINT;
      case "SMALLINT", "INT2", "SMALLSERIAL", "YEAR" -> TypeId.SMALLINT;
      case "INTEGER", "INT", "MEDIUMINT", "INT4", "SERIAL" -> TypeId.INTEGER;
      case "BIGINT", "INT8", "BIGSERIAL" -> TypeId.BIGINT;
      case "UTINYINT", "TINYINT UNSIGNED" -> TypeId.UTINYINT;
      case "USMALLINT", "SMALLINT UNSIGNED" -> TypeId.USMALLINT;
      case "UINTEGER", "INTEGER UNSIGNED", "INT UNSIGNED", "MEDIUMINT UNSIGNED", "OID" ->
          TypeId.UINTEGER;
      case "UBIGINT", "BIGINT UNSIGNED" -> TypeId.UBIGINT;
      case "FLOAT", "REAL", "FLOAT4", "FLOAT UNSIGNED" -> TypeId.FLOAT;
      case "DOUBLE", "FLOAT8", "DOUBLE UNSIGNED" -> TypeId.DOUBLE;
      case "DECIMAL", "NUMERIC", "BIGNUM" -> TypeId.DECIMAL;
      case "VARCHAR", "CHAR", "BPCHAR", "NAME", "ENUM", "SET", "CITEXT" -> TypeId.VARCHAR;
      case "TEXT", "TINYTEXT", "MEDIUMTEXT", "LONGTEXT" -> TypeId.VARCHAR;
      case "BLOB", "BYTEA", "BINARY", "VARBINARY", "TINYBLOB", "MEDIUMBLOB", "LONGBLOB" ->
          TypeId.BLOB;
      case "DATE" -> TypeId.DATE;
      case "TIME" -> TypeId.TIME;
      case "TIME_NS" -> TypeId.TIME_NS;
      case "TIMETZ", "TIME WITH TIME ZONE" -> TypeId.TIMETZ;
      case "TIMESTAMP", "TIMESTAMP_S", "TIMESTAMP_MS", "DATETIME" -> TypeId.TIMESTAMP;
      case "TIMESTAMP_NS" -> TypeId.TIMESTAMP_NS;
      case "TIMESTAMPTZ", "TIMESTAMP WITH TIME ZONE" -> TypeId.TIMESTAMPTZ;
      case "INTERVAL" -> TypeId.INTERVAL;
      case "UUID" -> TypeId.UUID;
      case "JSON", "JSONB", "STRUCT", "TUPLE", "MAP" -> TypeId.JSON;
      case "ANY", "UNION", "VARIANT", "NULL", "\"NULL\"" -> TypeId.ANY;
      default -> TypeId.OTHER;
    };
  }

  /**
   * Maps a type name of a database that does not enforce its types. Only names that nearly always
   * mean the same are mapped; all others become {@code ANY}.
   */
  public static ColumnType loose(String name) {
    return ColumnType.of(
        switch (name.toUpperCase(Locale.ROOT)) {
          case "TINYINT", "SMALLINT", "MEDIUMINT", "INTEGER", "INT", "BIGINT", "INT2", "INT8" ->
              TypeId.BIGINT;
          case "FLOAT", "REAL", "DOUBLE", "DOUBLE PRECISION" -> TypeId.DOUBLE;
          case "BLOB" -> TypeId.BLOB;
          default -> TypeId.ANY;
        });
  }
}
