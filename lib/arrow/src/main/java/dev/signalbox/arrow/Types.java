package dev.signalbox.arrow;

import dev.signalbox.arrow.ArrowStream.Typing;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Which Arrow type each of the databases' types becomes. */
final class Types {
  /** Deeper arrays come as JSON. */
  private static final int LISTS_MAX = 16;

  private static final Pattern DECIMAL =
      Pattern.compile("(?:DECIMAL|NUMERIC)\\((\\d{1,3}), ?(\\d{1,3})\\)(?: UNSIGNED)?");
  private static final Pattern ARRAY = Pattern.compile("(?s)(.*)\\[\\d{0,9}\\]");
  private static final String UNSIGNED = " UNSIGNED";

  private Types() {}

  /** An empty vector for a column's values. */
  static Vector vector(String typeName, Typing typing) {
    return switch (typing) {
      case STATIC -> vector(typeName, 0);
      case DYNAMIC -> dynamic(typeName.toUpperCase(Locale.ROOT));
    };
  }

  private static Vector vector(String typeName, int depth) {
    Matcher array = ARRAY.matcher(typeName);
    boolean named = array.matches() && isWhole(array.group(1));
    boolean underscored = typeName.startsWith("_") && typeName.length() > 1;
    if (!named && !underscored) {
      return scalar(typeName.toUpperCase(Locale.ROOT));
    }
    String element = named ? array.group(1) : typeName.substring(1);
    return depth == LISTS_MAX ? utf8() : new Vector.Lists(vector(element, depth + 1));
  }

  /** Whether all parentheses are closed: the names of large types are cut. */
  private static boolean isWhole(String typeName) {
    int open = 0;
    char quote = 0;
    for (int i = 0; i < typeName.length(); i++) {
      char c = typeName.charAt(i);
      if (quote != 0) {
        quote = c == quote ? 0 : quote;
      } else if (c == '\'' || c == '"') {
        quote = c;
      } else if (c == '(') {
        open++;
      } else if (c == ')') {
        open--;
      }
    }
    return open == 0 && quote == 0;
  }

  private static Vector scalar(String typeName) {
    return switch (typeName) {
      case "BOOLEAN", "BOOL" -> new Vector.Bools();
      case "TINYINT" -> integer(Byte.SIZE, true);
      case "SMALLINT", "INT2", "SMALLSERIAL", "YEAR" -> integer(Short.SIZE, true);
      case "INTEGER", "INT", "MEDIUMINT", "INT4", "SERIAL" -> integer(Integer.SIZE, true);
      case "BIGINT", "INT8", "BIGSERIAL" -> integer(Long.SIZE, true);
      case "UTINYINT", "TINYINT" + UNSIGNED -> integer(Byte.SIZE, false);
      case "USMALLINT", "SMALLINT" + UNSIGNED -> integer(Short.SIZE, false);
      case "UINTEGER", "INTEGER" + UNSIGNED, "INT" + UNSIGNED, "MEDIUMINT" + UNSIGNED, "OID" ->
          integer(Integer.SIZE, false);
      case "UBIGINT", "BIGINT" + UNSIGNED -> integer(Long.SIZE, false);
      case "HUGEINT", "UHUGEINT" -> decimal(ArrowType.DECIMAL_PRECISION_MAX, 0);
      case "FLOAT", "REAL", "FLOAT4" ->
          new Vector.Fixed(ArrowType.floating(Float.SIZE), Float.BYTES, Encoders::float32);
      case "DOUBLE", "FLOAT8" -> float64();
      case "BLOB", "BYTEA", "BINARY", "VARBINARY", "TINYBLOB", "MEDIUMBLOB", "LONGBLOB" -> binary();
      case "DATE" -> new Vector.Fixed(ArrowType.DATE32, Integer.BYTES, Encoders::date32);
      case "TIME" -> time(false);
      case "TIME_NS" -> time(true);
      case "TIMESTAMP", "TIMESTAMP_S", "TIMESTAMP_MS", "DATETIME" -> timestamp(false);
      case "TIMESTAMP_NS" -> timestamp(true);
      case "TIMESTAMPTZ", "TIMESTAMP WITH TIME ZONE" ->
          new Vector.Fixed(ArrowType.timestamp(false, true), Long.BYTES, Encoders::instant);
      default -> decimalOrText(typeName);
    };
  }

  private static Vector decimalOrText(String typeName) {
    Matcher decimal = DECIMAL.matcher(typeName);
    if (decimal.matches()) {
      int precision = Integer.parseInt(decimal.group(1));
      int scale = Integer.parseInt(decimal.group(2));
      if (precision >= 1 && precision <= ArrowType.DECIMAL_PRECISION_MAX && scale <= precision) {
        return decimal(precision, scale);
      }
    }
    return utf8();
  }

  /** Names that promise little: only what they nearly always mean is taken from them. */
  private static Vector dynamic(String typeName) {
    return switch (typeName) {
      case "TINYINT", "SMALLINT", "MEDIUMINT", "INTEGER", "INT", "BIGINT", "INT2", "INT8" ->
          integer(Long.SIZE, true);
      case "FLOAT", "REAL", "DOUBLE", "DOUBLE PRECISION" -> float64();
      case "BLOB" -> binary();
      default -> utf8();
    };
  }

  private static Vector integer(int bits, boolean signed) {
    return new Vector.Fixed(
        ArrowType.integer(bits, signed), bits / Byte.SIZE, Encoders.whole(bits, signed));
  }

  private static Vector float64() {
    return new Vector.Fixed(ArrowType.floating(Double.SIZE), Double.BYTES, Encoders::float64);
  }

  private static Vector decimal(int precision, int scale) {
    return new Vector.Fixed(
        ArrowType.decimal128(precision, scale), 2 * Long.BYTES, Encoders.decimal(precision, scale));
  }

  private static Vector time(boolean nanos) {
    return new Vector.Fixed(ArrowType.time64(nanos), Long.BYTES, Encoders.time(nanos));
  }

  private static Vector timestamp(boolean nanos) {
    return new Vector.Fixed(
        ArrowType.timestamp(nanos, false), Long.BYTES, Encoders.timestamp(nanos));
  }

  private static Vector binary() {
    return new Vector.Variable(ArrowType.BINARY, Encoders::binary);
  }

  private static Vector utf8() {
    return new Vector.Variable(ArrowType.UTF8, Encoders::utf8);
  }
}
