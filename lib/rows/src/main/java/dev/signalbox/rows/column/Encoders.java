package dev.signalbox.rows.column;

import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.Layout;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/** Encodes values in Arrow's format. An encoder rejects a value that it cannot store exactly. */
final class Encoders {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;
  private static final int NANOS_PER_MICRO = 1_000;

  /** A double represents every integer up to this magnitude exactly. */
  private static final long EXACT_DOUBLE_MAX = 1L << 53;

  /** The most digits in a float's shortest decimal form. */
  private static final int FLOAT_DIGITS_MAX = 9;

  private Encoders() {}

  /** Returns the encoder for a type. {@link Vector} encodes booleans and lists itself. */
  static Vector.Encoder of(ColumnType type) {
    return switch (type.id()) {
      case FLOAT -> Encoders::float32;
      case DOUBLE -> Encoders::float64;
      case DATE -> Encoders::date32;
      case TIME -> time(false);
      case TIME_NS -> time(true);
      case TIMESTAMP -> timestamp(false);
      case TIMESTAMP_NS -> timestamp(true);
      case TIMESTAMPTZ -> Encoders::instant;
      case BLOB -> Encoders::binary;
      default ->
          switch (Layout.of(type)) {
            case INTEGER -> whole(Byte.SIZE * Layout.width(type), !Layout.isUnsigned(type));
            case DECIMAL -> decimal(type.precision(), type.scale());
            default -> Encoders::utf8;
          };
    };
  }

  static Vector.Encoder whole(int bits, boolean signed) {
    if (bits == Long.SIZE) {
      return signed ? Encoders::int64 : Encoders::uint64;
    }
    long min = signed ? -(1L << (bits - 1)) : 0;
    long max = (1L << (signed ? bits - 1 : bits)) - 1;
    return (value, into) -> {
      if (!(value instanceof Value.Int number) || number.value() < min || number.value() > max) {
        return false;
      }
      switch (bits) {
        case Byte.SIZE -> into.i8(number.value());
        case Short.SIZE -> into.i16(number.value());
        default -> into.i32(number.value());
      }
      return true;
    };
  }

  private static boolean int64(Value value, Block into) {
    if (!(value instanceof Value.Int number)) {
      return false;
    }
    into.i64(number.value());
    return true;
  }

  /** A value that needs more than 63 bits arrives as decimal text. */
  private static boolean uint64(Value value, Block into) {
    if (value instanceof Value.Int number && number.value() >= 0) {
      into.i64(number.value());
      return true;
    }
    try {
      into.i64(Long.parseUnsignedLong(text(value, Kind.DECIMAL)));
      return true;
    } catch (NumberFormatException e) {
      return false;
    }
  }

  static boolean float64(Value value, Block into) {
    if (value instanceof Value.Int number && Math.abs(number.value()) <= EXACT_DOUBLE_MAX) {
      into.i64(Double.doubleToLongBits((double) number.value()));
      return true;
    }
    if (!(value instanceof Value.Real real)) {
      return false;
    }
    into.i64(Double.doubleToLongBits(real.value()));
    return true;
  }

  /** Accepts floats widened through decimal text: 0.1f arrives as the double nearest to 0.1. */
  static boolean float32(Value value, Block into) {
    if (!(value instanceof Value.Real real)) {
      return false;
    }
    double number = real.value();
    float narrow = (float) number;
    if (narrow != number && !isFloatText(number, narrow)) {
      return false;
    }
    into.i32(Float.floatToIntBits(narrow));
    return true;
  }

  private static boolean isFloatText(double number, float narrow) {
    if (Double.isNaN(number)) {
      return true;
    }
    return Float.isFinite(narrow)
        && narrow != 0
        && new BigDecimal(Double.toString(number)).stripTrailingZeros().precision()
            <= FLOAT_DIGITS_MAX;
  }

  static Vector.Encoder decimal(int precision, int scale) {
    return (value, into) -> {
      BigDecimal number = number(value);
      if (number == null || !fits(number, precision, scale)) {
        return false;
      }
      BigInteger unscaled = number.setScale(scale).unscaledValue();
      into.i64(unscaled.longValue());
      into.i64(unscaled.shiftRight(Long.SIZE).longValue());
      return true;
    };
  }

  private static boolean fits(BigDecimal number, int precision, int scale) {
    return number.signum() == 0
        || (number.stripTrailingZeros().scale() <= scale
            && number.precision() - number.scale() <= precision - scale);
  }

  private static @Nullable BigDecimal number(Value value) {
    if (value instanceof Value.Int number) {
      return BigDecimal.valueOf(number.value());
    }
    try {
      return new BigDecimal(text(value, Kind.DECIMAL));
    } catch (NumberFormatException e) {
      return null; // NaN, an infinity, or a value that is not a decimal.
    }
  }

  static boolean date32(Value value, Block into) {
    try {
      long day = IsoText.date(text(value, Kind.DATE)).toEpochDay();
      if (day < Integer.MIN_VALUE || day > Integer.MAX_VALUE) {
        return false;
      }
      into.i32(day);
      return true;
    } catch (DateTimeException e) {
      return false;
    }
  }

  static Vector.Encoder time(boolean nanos) {
    return (value, into) -> {
      try {
        long ofDay = IsoText.time(text(value, Kind.TIME)).toNanoOfDay();
        if (!nanos && ofDay % NANOS_PER_MICRO != 0) {
          return false;
        }
        into.i64(nanos ? ofDay : ofDay / NANOS_PER_MICRO);
        return true;
      } catch (DateTimeException e) {
        return false;
      }
    };
  }

  static Vector.Encoder timestamp(boolean nanos) {
    return (value, into) -> timestamp(text(value, Kind.TIMESTAMP), nanos, into);
  }

  static boolean instant(Value value, Block into) {
    String text = text(value, Kind.TIMESTAMP_TZ);
    return text.endsWith("Z") && timestamp(text.substring(0, text.length() - 1), false, into);
  }

  private static boolean timestamp(String text, boolean nanos, Block into) {
    try {
      LocalDateTime time = IsoText.timestamp(text);
      long second = time.toEpochSecond(ZoneOffset.UTC);
      long fraction = time.toLocalTime().toNanoOfDay() % NANOS_PER_SECOND;
      int unit = nanos ? 1 : NANOS_PER_MICRO;
      if (fraction % unit != 0) {
        return false;
      }
      into.i64(units(second, NANOS_PER_SECOND / unit, fraction / unit));
      return true;
    } catch (DateTimeException | ArithmeticException e) {
      return false;
    }
  }

  /**
   * Converts a time to units since the epoch. A negative time is computed from the next second,
   * because the start of the earliest representable second would overflow a long.
   */
  private static long units(long second, long perSecond, long fraction) {
    return second >= 0
        ? Math.addExact(Math.multiplyExact(second, perSecond), fraction)
        : Math.addExact(Math.multiplyExact(second + 1, perSecond), fraction - perSecond);
  }

  static boolean binary(Value value, Block into) {
    if (!(value instanceof Value.Bytes bytes)) {
      return false;
    }
    into.bytes(bytes.value());
    return true;
  }

  /** Never fails, because every value has a text form. */
  static boolean utf8(Value value, Block into) {
    into.bytes(ValueText.of(value).getBytes(StandardCharsets.UTF_8));
    return true;
  }

  /** For another kind, returns an empty string, which every caller rejects. */
  private static String text(Value value, Kind kind) {
    return value instanceof Value.Text text && text.kind() == kind ? text.value() : "";
  }
}
