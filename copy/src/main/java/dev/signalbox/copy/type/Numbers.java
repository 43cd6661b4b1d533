package dev.signalbox.copy.type;

import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import dev.signalbox.tabular.Doubles;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** The conversions to booleans and numbers. */
final class Numbers {
  private static final Pattern NUMBER =
      Pattern.compile("[-+]?((0|[1-9]\\d*)(\\.\\d*)?|\\.\\d+)([eE][-+]?\\d{1,4})?");
  private static final Pattern SQLITE_NUMBER =
      Pattern.compile("\\s*[-+]?(\\d+(\\.\\d*)?|\\.\\d+)([eE][-+]?\\d+)?\\s*");
  private static final Pattern NOT_FINITE = Pattern.compile("(?i)[-+]?inf(inity)?|nan");

  /** The start of MySQL's YEAR range. MySQL would read 1 to 99 as two-digit years. */
  private static final int YEAR_MIN = 1901;

  private static final int YEAR_MAX = 2155;
  private static final long EXACT_DOUBLE_MAX = 1L << 53;

  private Numbers() {}

  static boolean isNumberInSqlite(String text) {
    return SQLITE_NUMBER.matcher(text).matches();
  }

  static Object truth(Value value, TargetType to) {
    if (value instanceof Value.Bool(boolean truth)) {
      return truth;
    }
    return word(value).orElseThrow(() -> new Unfit("is not true or false"));
  }

  static Optional<Boolean> word(Value value) {
    String text = Texts.of(value).toLowerCase(Locale.ROOT);
    return text.matches("true|t|1(\\.0+)?")
        ? Optional.of(true)
        : Optional.of(false).filter(_ -> text.matches("false|f|0(\\.0+)?"));
  }

  static Object integer(Value value, TargetType to) {
    if (value instanceof Value.Int(long number)) {
      return inRange(number, to);
    }
    if (to.type.id() == TypeId.BOOLEAN && word(value).isPresent()) {
      return word(value).get() ? 1L : 0L;
    }
    // Use a double's exact value: its shortest text has only the leading digits of a large integer.
    BigDecimal number =
        (value instanceof Value.Real(double real) && Double.isFinite(real))
            ? new BigDecimal(real)
            : number(value);
    Unfit.unless(hasScale(number, 0), Unfit.ROUNDED);
    return inRange(number.toBigInteger(), to);
  }

  static Object ofBits(Value value, TargetType to) {
    Unfit.unless(Texts.of(value).matches("[01]+"), "is not a number");
    return inRange(new BigInteger(Texts.of(value), 2), to);
  }

  private static long inRange(BigInteger number, TargetType to) {
    Unfit.unless(number.bitLength() < Long.SIZE, Unfit.OUT_OF_RANGE);
    return inRange(number.longValue(), to);
  }

  private static long inRange(long number, TargetType to) {
    boolean year = to.product == Product.MYSQL && to.declared.startsWith("year");
    Unfit.unless(
        year
            ? (number == 0 || (number >= YEAR_MIN && number <= YEAR_MAX))
            : (number >= to.min && number <= to.max),
        Unfit.OUT_OF_RANGE);
    return number;
  }

  private static boolean hasScale(BigDecimal number, int scale) {
    return number.scale() <= scale
        || number.signum() == 0
        || number.stripTrailingZeros().scale() <= scale;
  }

  private static boolean isFinite(Value value) {
    if (value instanceof Value.Text text) {
      String digits = text.value();
      return (!digits.isEmpty() && digits.charAt(digits.length() - 1) <= '9')
          || !NOT_FINITE.matcher(digits).matches();
    }
    return !(value instanceof Value.Real(double real)) || Double.isFinite(real);
  }

  private static double notFinite(Value value) {
    String text = Texts.of(value);
    return text.equalsIgnoreCase("nan")
        ? Double.NaN
        : text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
  }

  private static BigDecimal number(Value value) {
    Unfit.unless(isFinite(value), "cannot be stored in this column");
    if (value instanceof Value.Text text) {
      if (text.kind() == Kind.DECIMAL) {
        return new BigDecimal(text.value());
      }
      String bare = text.value().strip();
      if (!NUMBER.matcher(bare).matches()) {
        throw new Unfit(
            bare.matches("0\\d+")
                ? "would lose its leading zeros"
                : "is not a number such as 1234.5");
      }
      return new BigDecimal(bare);
    }
    if (value instanceof Value.Int(long number)) {
      return BigDecimal.valueOf(number);
    }
    return value instanceof Value.Real(double real)
        ? BigDecimal.valueOf(real)
        : value.equals(new Value.Bool(true)) ? BigDecimal.ONE : BigDecimal.ZERO;
  }

  static Object decimal(Value value, TargetType to) {
    if (!isFinite(value) && to.product == Product.POSTGRES && to.moneyPoint.isEmpty()) {
      return Double.toString(notFinite(value));
    }
    BigDecimal number = number(value);
    Unfit.unless(to.kind != TargetKind.DECIMAL || hasScale(number, to.scale), Unfit.ROUNDED);
    if (to.product == Product.SQLITE) {
      // SQLite has no decimal type, so use a long, or else a double that keeps all digits.
      if (hasScale(number, 0) && number.toBigInteger().bitLength() < Long.SIZE) {
        return number.longValue();
      }
      Unfit.unless(Doubles.hasSameDigits(number), Unfit.ROUNDED);
      return number.doubleValue();
    }
    Unfit.unless(isInRange(number, to), Unfit.OUT_OF_RANGE);
    return to.moneyPoint.isEmpty() ? number : number.toPlainString().replace(".", to.moneyPoint);
  }

  private static boolean isInRange(BigDecimal number, TargetType to) {
    if (to.type.id() == TypeId.UBIGINT || to.declared.equals("uhugeint")) {
      int bits = to.type.id() == TypeId.UBIGINT ? 64 : 128;
      return number.signum() >= 0 && number.toBigInteger().bitLength() <= bits;
    }
    if (to.declared.equals("hugeint")) {
      return number.toBigInteger().bitLength() < 128;
    }
    return number.signum() == 0 || number.precision() - number.scale() <= to.wholeDigits;
  }

  static Object real(Value value, TargetType to) {
    double real = nearestDouble(value);
    if (!Double.isFinite(real)) {
      Unfit.unless(
          to.product != Product.MYSQL && (to.product != Product.SQLITE || !Double.isNaN(real)),
          "cannot be stored in this database");
    } else if (to.type.id() == TypeId.FLOAT) {
      Unfit.unless(
          (float) real == real || Double.parseDouble(Float.toString((float) real)) == real,
          Unfit.ROUNDED);
      return (double) (float) real;
    }
    return real;
  }

  private static double nearestDouble(Value value) {
    if (value instanceof Value.Real(double real)) {
      return real;
    }
    if (value instanceof Value.Int(long whole)
        && whole >= -EXACT_DOUBLE_MAX
        && whole <= EXACT_DOUBLE_MAX) {
      return (double) whole;
    }
    if (!isFinite(value)) {
      return notFinite(value);
    }
    BigDecimal number = number(value);
    Unfit.unless(Doubles.hasSameDigits(number), Unfit.ROUNDED);
    return number.doubleValue();
  }
}
