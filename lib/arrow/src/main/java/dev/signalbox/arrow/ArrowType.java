package dev.signalbox.arrow;

import com.google.flatbuffers.FlatBufferBuilder;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.Layout;
import dev.signalbox.rows.output.TypeId;
import java.util.function.ToIntFunction;
import org.apache.arrow.flatbuf.Date;
import org.apache.arrow.flatbuf.DateUnit;
import org.apache.arrow.flatbuf.Decimal;
import org.apache.arrow.flatbuf.FloatingPoint;
import org.apache.arrow.flatbuf.Int;
import org.apache.arrow.flatbuf.Precision;
import org.apache.arrow.flatbuf.Time;
import org.apache.arrow.flatbuf.TimeUnit;
import org.apache.arrow.flatbuf.Timestamp;
import org.apache.arrow.flatbuf.Type;

/**
 * A type in an Arrow schema.
 *
 * @param tag its tag in Arrow's {@code Type} union
 * @param label its name in messages
 * @param table writes the type's FlatBuffers table, and returns the offset
 */
record ArrowType(byte tag, String label, ToIntFunction<FlatBufferBuilder> table) {
  static ArrowType of(ColumnType type) {
    int bits = Byte.SIZE * Layout.width(type);
    return switch (Layout.of(type)) {
      case BITS -> plain(Type.Bool, "bool");
      case INTEGER -> integer(bits, !Layout.isUnsigned(type));
      case FLOATING -> floating(bits);
      case DECIMAL -> decimal128(type.precision(), type.scale());
      case BINARY -> plain(Type.Binary, "binary");
      case TEXT -> plain(Type.Utf8, "utf8");
      case LIST -> plain(Type.List, "list<" + of(type.element()).label() + ">");
      case TEMPORAL ->
          switch (type.id()) {
            case DATE ->
                new ArrowType(Type.Date, "date32", to -> Date.createDate(to, DateUnit.DAY));
            case TIME, TIME_NS -> time64(type.id() == TypeId.TIME_NS);
            default -> timestamp(type.id() == TypeId.TIMESTAMP_NS, type.id() == TypeId.TIMESTAMPTZ);
          };
    };
  }

  /** Creates a type without parameters, whose FlatBuffers table is empty. */
  private static ArrowType plain(byte tag, String label) {
    return new ArrowType(
        tag,
        label,
        to -> {
          to.startTable(0);
          return to.endTable();
        });
  }

  /** An integer of 8, 16, 32 or 64 bits. */
  static ArrowType integer(int bits, boolean signed) {
    String label = (signed ? "int" : "uint") + bits;
    return new ArrowType(Type.Int, label, to -> Int.createInt(to, bits, signed));
  }

  /** A binary floating-point number of 32 or 64 bits. */
  static ArrowType floating(int bits) {
    short precision = bits == Float.SIZE ? Precision.SINGLE : Precision.DOUBLE;
    return new ArrowType(
        Type.FloatingPoint, "float" + bits, to -> FloatingPoint.createFloatingPoint(to, precision));
  }

  static ArrowType decimal128(int precision, int scale) {
    String label = "decimal128(" + precision + ", " + scale + ")";
    return new ArrowType(
        Type.Decimal, label, to -> Decimal.createDecimal(to, precision, scale, 128));
  }

  /** The time since midnight. */
  static ArrowType time64(boolean nanos) {
    String label = nanos ? "time64[ns]" : "time64[us]";
    return new ArrowType(Type.Time, label, to -> Time.createTime(to, unit(nanos), Long.SIZE));
  }

  /** The time since 1970 in 64 bits, in UTC or without a time zone. */
  static ArrowType timestamp(boolean nanos, boolean utc) {
    return new ArrowType(
        Type.Timestamp,
        "timestamp[" + (nanos ? "ns" : "us") + (utc ? ", UTC]" : "]"),
        to -> Timestamp.createTimestamp(to, unit(nanos), utc ? to.createString("UTC") : 0));
  }

  private static short unit(boolean nanos) {
    return nanos ? TimeUnit.NANOSECOND : TimeUnit.MICROSECOND;
  }
}
