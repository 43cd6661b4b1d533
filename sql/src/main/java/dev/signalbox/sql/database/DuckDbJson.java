package dev.signalbox.sql.database;

import dev.signalbox.core.text.JsonString;
import dev.signalbox.rows.output.JsonText;
import java.sql.Array;
import java.sql.SQLException;
import java.util.Map;
import org.duckdb.DuckDBStruct;
import org.jspecify.annotations.Nullable;

/** Writes DuckDB structs and maps as JSON, with values formatted by {@link JsonText}. */
final class DuckDbJson {
  private DuckDbJson() {}

  static void append(@Nullable Object value, StringBuilder json) throws SQLException {
    switch (value) {
      case Map<?, ?> map -> appendObject(map, json);
      case DuckDBStruct struct -> appendStruct(struct, json);
      case Array array -> appendArray((@Nullable Object[]) array.getArray(), json);
      case null, default -> JsonText.TRUSTING.append(DuckDbValues.of(value, "", 0), json);
    }
  }

  private static void appendStruct(DuckDBStruct struct, StringBuilder json) throws SQLException {
    if (struct.getSQLTypeName().startsWith("TUPLE")) {
      appendArray(struct.getAttributes(), json);
    } else {
      appendObject(struct.getMap(), json);
    }
  }

  private static void appendObject(Map<?, ?> map, StringBuilder json) throws SQLException {
    char before = '{';
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      json.append(before);
      before = ',';
      JsonString.quote(keyText(entry.getKey()), json);
      json.append(':');
      append(entry.getValue(), json);
    }
    json.append(before == '{' ? "{}" : "}");
  }

  private static void appendArray(@Nullable Object[] elements, StringBuilder json)
      throws SQLException {
    char before = '[';
    for (Object element : elements) {
      json.append(before);
      before = ',';
      append(element, json);
    }
    json.append(before == '[' ? "[]" : "]");
  }

  private static String keyText(@Nullable Object key) throws SQLException {
    if (key instanceof String text) {
      return text;
    }
    StringBuilder text = new StringBuilder();
    append(key, text);
    boolean quoted = text.length() > 1 && text.charAt(0) == '"';
    return quoted ? text.substring(1, text.length() - 1) : text.toString();
  }
}
