package dev.signalbox.rows.output;

import dev.signalbox.rows.output.Value.Kind;

/** How a logical type is laid out in Arrow's buffers. */
public enum Layout {
  BITS,
  INTEGER,
  FLOATING,
  DECIMAL,
  TEMPORAL,
  BINARY,
  /** UTF-8 text. Also the fallback for every type that has no other layout. */
  TEXT,
  LIST;

  private static final int DECIMAL_DIGITS_MAX = 38;

  public static Layout of(ColumnType type) {
    return switch (type.id()) {
      case BOOLEAN -> BITS;
      case TINYINT, SMALLINT, INTEGER, BIGINT, UTINYINT, USMALLINT, UINTEGER, UBIGINT -> INTEGER;
      case FLOAT, DOUBLE -> FLOATING;
      case DECIMAL ->
          (type.precision() == 0 || type.precision() > DECIMAL_DIGITS_MAX) ? TEXT : DECIMAL;
      case DATE, TIME, TIME_NS, TIMESTAMP, TIMESTAMP_NS, TIMESTAMPTZ -> TEMPORAL;
      case BLOB -> BINARY;
      case VARCHAR, TIMETZ, INTERVAL, UUID, JSON, STRUCT, MAP, ANY, OTHER -> TEXT;
      case LIST -> LIST;
    };
  }

  public boolean hasOffsets() {
    return this == BINARY || this == TEXT || this == LIST;
  }

  /** The size of one value in bytes; 0 for booleans and for variable-width types. */
  public static int width(ColumnType type) {
    return switch (type.id()) {
      case TINYINT, UTINYINT -> 1;
      case SMALLINT, USMALLINT -> 2;
      case INTEGER, UINTEGER, FLOAT, DATE -> 4;
      case BIGINT, UBIGINT, DOUBLE, TIME, TIME_NS, TIMESTAMP, TIMESTAMP_NS, TIMESTAMPTZ -> 8;
      default -> of(type) == DECIMAL ? 16 : 0;
    };
  }

  public static boolean isUnsigned(ColumnType type) {
    return switch (type.id()) {
      case UTINYINT, USMALLINT, UINTEGER, UBIGINT -> true;
      default -> false;
    };
  }

  /** The kind of the type's values, if they are {@link Value.Text}. */
  public static Kind textKind(ColumnType type) {
    return switch (type.id()) {
      case DECIMAL, UBIGINT -> Kind.DECIMAL;
      case DATE -> Kind.DATE;
      case TIME, TIME_NS, TIMETZ -> Kind.TIME;
      case TIMESTAMP, TIMESTAMP_NS -> Kind.TIMESTAMP;
      case TIMESTAMPTZ -> Kind.TIMESTAMP_TZ;
      case INTERVAL -> Kind.INTERVAL;
      case UUID -> Kind.UUID;
      case JSON, STRUCT, MAP -> Kind.JSON;
      default -> Kind.STRING;
    };
  }
}
