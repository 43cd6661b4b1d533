package dev.signalbox.sql.database;

import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import org.postgresql.util.PGbytea;

/** Parses PostgreSQL's text format into values. */
final class PostgresValues {
  private PostgresValues() {}

  /** {@code type} is the driver's type name. Array types start with an underscore. */
  static Value of(String text, String type) {
    return switch (type) {
      case "bool" -> new Value.Bool(text.equals("t"));
      case "int2", "int4", "int8", "oid", "smallserial", "serial", "bigserial" ->
          new Value.Int(Long.parseLong(text));
      case "float4", "float8" -> new Value.Real(Double.parseDouble(text));
      case "numeric" -> new Value.Text(Kind.DECIMAL, text);
      case "bytea" -> bytes(text);
      case "date" -> new Value.Text(Kind.DATE, IsoText.ofDate(text));
      case "time", "timetz" -> new Value.Text(Kind.TIME, IsoText.ofTime(text));
      case "timestamp" -> new Value.Text(Kind.TIMESTAMP, IsoText.ofTimestamp(text));
      case "timestamptz" -> new Value.Text(Kind.TIMESTAMP_TZ, IsoText.ofInstant(text));
      case "interval" -> new Value.Text(Kind.INTERVAL, IsoText.ofInterval(text));
      case "uuid" -> new Value.Text(Kind.UUID, text);
      case "json", "jsonb" -> new Value.Text(Kind.JSON, text);
      default -> isArray(text, type) ? array(text, elementType(type)) : Value.Text.of(text);
    };
  }

  /** An array type outside the search path is named {@code "schema"."_name"}. */
  private static boolean isArray(String text, String type) {
    boolean named = type.startsWith("_") || type.contains("\".\"_");
    return named && (text.startsWith("{") || text.startsWith("["));
  }

  private static String elementType(String type) {
    return type.startsWith("_") ? type.substring(1) : "";
  }

  private static Value bytes(String text) {
    if (text.startsWith("\\x")) {
      return new Value.Bytes(HexFormat.of().parseHex(text, 2, text.length()));
    }
    try {
      // The form of bytea_output = escape.
      return new Value.Bytes(PGbytea.toBytes(text.getBytes(StandardCharsets.US_ASCII)));
    } catch (SQLException e) {
      throw new IllegalArgumentException("not a bytea value", e);
    }
  }

  /** Parses {@code {1,NULL,"a \" b",{…}}}, which may be prefixed with non-default bounds. */
  private static Value array(String text, String type) {
    Deque<List<Value>> open = new ArrayDeque<>();
    open.push(new ArrayList<>());
    int at = text.startsWith("[") ? text.indexOf('=') + 1 : 0;
    char delimiter = type.equals("box") ? ';' : ',';
    while (at < text.length()) {
      char c = text.charAt(at);
      if (c == '{') {
        open.push(new ArrayList<>());
        at++;
      } else if (c == '}') {
        Value.Array closed = new Value.Array(open.pop());
        open.element().add(closed);
        at++;
      } else if (c == delimiter) {
        at++;
      } else if (c == '"') {
        StringBuilder element = new StringBuilder();
        at = quoted(text, at + 1, element);
        open.element().add(of(element.toString(), type));
      } else {
        int end = at;
        while (text.charAt(end) != delimiter && text.charAt(end) != '}') {
          end++;
        }
        String element = text.substring(at, end);
        open.element().add(element.equals("NULL") ? Value.Null.NULL : of(element, type));
        at = end;
      }
    }
    return open.element().getFirst();
  }

  private static int quoted(String text, int from, StringBuilder element) {
    int at = from;
    while (text.charAt(at) != '"') {
      if (text.charAt(at) == '\\') {
        at++;
      }
      element.append(text.charAt(at++));
    }
    return at + 1;
  }
}
