package dev.signalbox.core.expression;

import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.text.Spans;
import dev.signalbox.core.value.Numbers;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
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
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares the two operands of a {@link Condition}. docs/reference/values.md states the rules. */
record Comparison(TypedValue left, TypedValue right) {
  /** Matches text such as 12e345, which parses as a number but is more likely a commit hash. */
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

  /** The seconds per unit for each group of {@code INTERVAL}. As in SQL, a month has 30 days. */
  private static final List<Long> SECONDS =
      List.of(360 * 86_400L, 30 * 86_400L, 86_400L, 3_600L, 60L, 1L);

  /** Parses a boolean as Python, PostgreSQL, SQLite, MySQL or shell scripts spell it. */
  static Optional<Boolean> truth(String text) {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "true", "t", "yes", "1" -> Optional.of(true);
      case "false", "f", "no", "0" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  boolean holds(Condition.Operator operator) throws ExpressionException {
    if (operator.isEquality()) {
      return areEqual() == (operator == Condition.Operator.EQUAL);
    }
    OptionalInt order = order();
    return order.isPresent() && operator.accepts(order.getAsInt());
  }

  /** Says why the result does not depend on the values, if a user is unlikely to expect that. */
  Optional<String> hazard(Condition.Operator operator) throws ExpressionException {
    if (operator.isEquality()) {
      return Optional.of("a list never equals a single value; test one item, or aggregate them")
          .filter(_ -> isListAndValue(left, right) || isListAndValue(right, left));
    }
    // A test for a high value is usually meant to be false if there is no value.
    TypedValue lower = operator.accepts(-1) ? left : right;
    return (lower.isNullOrEmpty() && order().isEmpty())
        ? Optional.of("an empty value is not below any limit; give it a default, as in ${NAME:-0}")
        : Optional.empty();
  }

  private static boolean isListAndValue(TypedValue list, TypedValue value) {
    return list.type() == ValueType.JSON
        && list.text().startsWith("[")
        && !value.isNullOrEmpty()
        && !value.text().strip().startsWith("[");
  }

  boolean areEqual() {
    if (hasNull()) {
      return Stream.of(left, right)
          .allMatch(side -> side.text().isEmpty() || side.text().equals("null"));
    }
    if (hasStructure()) {
      return JsonArray.canonical(left.text()).equals(JsonArray.canonical(right.text()));
    }
    if (either(ValueType.BOOLEAN) && truth(left.text()).isPresent()) {
      return truth(left.text()).equals(truth(right.text()));
    }
    return durationOrder().orElseGet(this::compare) == 0;
  }

  /** Empty if one side is null, or a number or duration is compared with an empty value. */
  private OptionalInt order() throws ExpressionException {
    boolean blank = left.text().isBlank() != right.text().isBlank();
    if (hasNull() || (hasDuration() && blank)) {
      return OptionalInt.empty();
    }
    if (hasStructure()) {
      throw unordered("a list or an object has no order");
    }
    if (hasDuration() && !left.text().isBlank()) {
      return OptionalInt.of(
          durationOrder().orElseThrow(() -> unordered("both must be durations, such as \"90m\"")));
    }
    boolean first = Numbers.isNumber(left.text());
    if (first != Numbers.isNumber(right.text()) && !isTextual()) {
      if (blank) {
        return OptionalInt.empty();
      }
      throw new ExpressionException(
          Quoting.quote((first ? right : left).text())
              + " is not a number, and is compared with the number "
              + Quoting.quote((first ? left : right).text()));
    }
    return OptionalInt.of(compare());
  }

  private ExpressionException unordered(String why) {
    return new ExpressionException(
        "cannot compare "
            + Quoting.quote(left.text())
            + " with "
            + Quoting.quote(right.text())
            + ": "
            + why);
  }

  private boolean hasNull() {
    return left.isNull() || right.isNull() || either(ValueType.NULL);
  }

  private boolean hasStructure() {
    return Stream.of(left, right)
        .anyMatch(side -> side.type() == ValueType.JSON && side.isStructure());
  }

  private boolean hasDuration() {
    return either(ValueType.DURATION);
  }

  /** Empty unless one side is a declared duration, and the other can be read as one. */
  private OptionalInt durationOrder() {
    Optional<BigDecimal> first = hasDuration() ? duration(left.text()) : Optional.empty();
    Optional<BigDecimal> second = first.flatMap(_ -> duration(right.text()));
    return second.isPresent()
        ? OptionalInt.of(first.orElseThrow().compareTo(second.get()))
        : OptionalInt.empty();
  }

  /** Parses a duration such as {@code 90m} or {@code PT90M} into seconds. */
  private static Optional<BigDecimal> duration(String text) {
    OptionalLong ms = Spans.parse(text, Long.MAX_VALUE);
    return ms.isPresent()
        ? Optional.of(BigDecimal.valueOf(ms.getAsLong(), 3))
        : Optional.of(INTERVAL.matcher(text)).filter(Matcher::matches).map(Comparison::seconds);
  }

  private int compare() {
    String a = left.text();
    String b = right.text();
    Optional<BigDecimal> first = Numbers.parse(a);
    Optional<BigDecimal> second = Numbers.parse(b);
    if (first.isPresent() && second.isPresent()) {
      int order = first.get().compareTo(second.get());
      return order == 0 && (isTextual() || mayBeHashes()) ? a.strip().compareTo(b.strip()) : order;
    }
    for (Pattern span : List.of(INTERVAL, TIME_OF_DAY)) {
      Matcher one = span.matcher(a);
      Matcher other = span.matcher(b);
      if (one.matches() && other.matches()) {
        return seconds(one).compareTo(seconds(other));
      }
    }
    return compareTimes(a, b).orElseGet(() -> a.compareTo(b));
  }

  /** Sums the matched groups in seconds. The last group must be the seconds field. */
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

  private boolean isTextual() {
    return (left.type().isText() || right.type().isText()) && !either(ValueType.NUMBER);
  }

  private boolean mayBeHashes() {
    return !either(ValueType.NUMBER)
        && (HEXADECIMAL.matcher(left.text()).matches()
            || HEXADECIMAL.matcher(right.text()).matches());
  }

  private boolean either(ValueType wanted) {
    return left.type() == wanted || right.type() == wanted;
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

  /** Parses a time. A plain date means midnight at the other operand's UTC offset. */
  private static Instant instant(Matcher time, Matcher other) {
    boolean isDate = time.group(2) == null;
    String offset = (isDate ? other : time).group(3);
    return LocalDate.parse(time.group(1))
        .atTime(isDate ? LocalTime.MIDNIGHT : LocalTime.parse(time.group(2)))
        .toInstant(offset == null ? ZoneOffset.UTC : ZoneOffset.of(offset));
  }
}
