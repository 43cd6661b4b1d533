package dev.signalbox.core.expression;

import dev.signalbox.core.expression.Condition.ConditionException;
import dev.signalbox.core.text.Quoting;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One side of a comparison in a {@link Condition}. docs/guides/graphs.md states the rules. */
public record Operand(String text, ValueType type) {
  private static final int NUMBER_CHARS_MAX = 1_000;
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([eE][+-]?[0-9]{1,4})?");
  private static final Pattern INFINITE = Pattern.compile("(?i)[+-]?inf(inity)?");
  private static final BigDecimal INFINITY = new BigDecimal("1e20000");

  /** A number, but more likely a short commit hash. */
  private static final Pattern HEXADECIMAL = Pattern.compile("[0-9]+[eE][0-9]+");

  private static final Pattern TIME =
      Pattern.compile(
          "([0-9]{4}-[0-9]{2}-[0-9]{2})"
              + "(?:[T ]([0-9]{2}:[0-9]{2}[0-9:.]{0,13}) ?(Z|[+-][0-9:]{2,8})?)?");

  private static final Pattern TIME_OF_DAY =
      Pattern.compile("([0-9]{2}):([0-9]{2})(?::([0-9]{2}(?:\\.[0-9]{1,9})?))?");

  /** An ISO 8601 duration, as SQL intervals are written. */
  private static final Pattern INTERVAL =
      Pattern.compile(
          "P(?=.)(?:#Y)?(?:#M)?(?:#D)?(?:T(?=.)(?:#H)?(?:#M)?(?:#S)?)?"
              .replace("#", "(-?[0-9]{1,19}(?:\\.[0-9]{1,9})?)"));

  /** Of the groups above. As in SQL, a month has 30 days. */
  private static final List<Long> SECONDS =
      List.of(360 * 86_400L, 30 * 86_400L, 86_400L, 3_600L, 60L, 1L);

  /** Whether conditions can read the text as a number. */
  public static boolean isNumber(String text) {
    return number(text).isPresent();
  }

  /** The spellings of Python, PostgreSQL, SQLite, MySQL and shell scripts. */
  static Optional<Boolean> truth(String text) {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "true", "t", "yes", "1" -> Optional.of(true);
      case "false", "f", "no", "0" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  boolean isEqualTo(Operand other) {
    if (either(other, ValueType.BOOLEAN) && truth(text).isPresent()) {
      return truth(text).equals(truth(other.text));
    }
    return compare(other) == 0;
  }

  /**
   * As {@link Comparable#compareTo}. Empty for a number and an empty value, which have no order, as
   * with NULL in SQL.
   *
   * @throws ConditionException if only one side is a number
   */
  OptionalInt order(Operand other) throws ConditionException {
    if (isNumber(text) != isNumber(other.text) && !isTextual(other)) {
      Operand odd = isNumber(text) ? other : this;
      if (odd.text.isBlank()) {
        return OptionalInt.empty();
      }
      throw new ConditionException(
          Quoting.quote(odd.text)
              + " is not a number, and is compared with the number "
              + Quoting.quote(isNumber(text) ? text : other.text));
    }
    return OptionalInt.of(compare(other));
  }

  private int compare(Operand other) {
    Optional<BigDecimal> a = number(text);
    Optional<BigDecimal> b = number(other.text);
    if (a.isEmpty() || b.isEmpty()) {
      for (Pattern span : List.of(INTERVAL, TIME_OF_DAY)) {
        Matcher first = span.matcher(text);
        Matcher second = span.matcher(other.text);
        if (first.matches() && second.matches()) {
          return seconds(first).compareTo(seconds(second));
        }
      }
      return compareTimes(text, other.text).orElseGet(() -> text.compareTo(other.text));
    }
    int order = a.get().compareTo(b.get());
    return order == 0 && (isTextual(other) || mayBeHashes(other))
        ? text.strip().compareTo(other.text.strip())
        : order;
  }

  /** The last group counts seconds. */
  private static BigDecimal seconds(Matcher span) {
    BigDecimal sum = BigDecimal.ZERO;
    for (int group = 1; group <= span.groupCount(); group++) {
      if (span.group(group) != null) {
        long unit = SECONDS.get(SECONDS.size() - span.groupCount() + group - 1);
        sum = sum.add(new BigDecimal(span.group(group)).multiply(BigDecimal.valueOf(unit)));
      }
    }
    return sum;
  }

  private boolean isTextual(Operand other) {
    return either(other, ValueType.TEXT) && !either(other, ValueType.NUMBER);
  }

  private boolean mayBeHashes(Operand other) {
    return !either(other, ValueType.NUMBER)
        && (HEXADECIMAL.matcher(text).matches() || HEXADECIMAL.matcher(other.text).matches());
  }

  private boolean either(Operand other, ValueType wanted) {
    return type == wanted || other.type == wanted;
  }

  static Optional<BigDecimal> number(String padded) {
    // Programs such as wc pad their numbers.
    String text = padded.strip();
    if (INFINITE.matcher(text).matches()) {
      return Optional.of(text.startsWith("-") ? INFINITY.negate() : INFINITY);
    }
    return text.length() <= NUMBER_CHARS_MAX && DECIMAL.matcher(text).matches()
        ? Optional.of(new BigDecimal(text))
        : Optional.empty();
  }

  private static OptionalInt compareTimes(String first, String second) {
    Matcher a = TIME.matcher(first);
    Matcher b = TIME.matcher(second);
    try {
      return a.matches() && b.matches()
          ? OptionalInt.of(instant(a, b).compareTo(instant(b, a)))
          : OptionalInt.empty();
    } catch (DateTimeException notATime) {
      return OptionalInt.empty();
    }
  }

  /** A date is the start of its day at the other side's offset. */
  private static Instant instant(Matcher time, Matcher other) {
    boolean isDate = time.group(2) == null;
    String offset = (isDate ? other : time).group(3);
    return LocalDate.parse(time.group(1))
        .atTime(isDate ? LocalTime.MIDNIGHT : LocalTime.parse(time.group(2)))
        .toInstant(offset == null ? ZoneOffset.UTC : ZoneOffset.of(offset));
  }

  /** The order before {@link dev.signalbox.core.level.Feature#EXACT_VALUES}. */
  static int untypedOrder(String a, String b) {
    return isPlainNumber(a.strip()) && isPlainNumber(b.strip())
        ? new BigDecimal(a.strip()).compareTo(new BigDecimal(b.strip()))
        : a.compareTo(b);
  }

  private static boolean isPlainNumber(String text) {
    return text.length() <= 40 && text.matches("-?[0-9]+(\\.[0-9]+)?");
  }
}
