package dev.signalbox.sql.extended;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.sql.extended.Expression.ListOf;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;

/**
 * An attribute that a WITH clause accepts.
 *
 * @param values the accepted values, or for a list its accepted items
 * @param defaultValue as a statement would write it; empty if there is no fixed default
 */
public record AttributeSpec(
    String name, Type type, Values values, String defaultValue, String description) {
  /** List types also accept a single value, and a list of strings can be written as "a,b". */
  public enum Type {
    INTEGER("an integer"),
    NUMBER("a number"),
    BOOLEAN("True or False"),
    TEXT("a string"),
    INTEGERS("a list of integers"),
    NUMBERS("a list of numbers"),
    TEXTS("a list of strings"),
    CLASS("a value of the label"),
    /** {@code [age = 1, debt = -1]}, or plain numbers whose meaning depends on the attribute. */
    NAMED_NUMBERS("a list of `name = number`, with numbers"),
    GROUPS("a list of lists of columns"),
    /** Configures SQLFlow's infrastructure. Accepted with a notice, for compatibility. */
    IGNORED("ignored");

    private final String phrase;

    Type(String phrase) {
      this.phrase = phrase;
    }
  }

  /** Numeric bounds, and the accepted strings (case-insensitive; empty allows any string). */
  public record Values(double min, boolean minExcluded, double max, List<String> choices) {
    static final Values ANY =
        new Values(Double.NEGATIVE_INFINITY, false, Double.POSITIVE_INFINITY, List.of());
  }

  /** A name that ends with {@code *} matches every attribute with that prefix. */
  static AttributeSpec of(String name, Type type, String description) {
    return new AttributeSpec(name, type, Values.ANY, "", description);
  }

  AttributeSpec between(double min, double max) {
    return with(new Values(min, false, max, List.of()));
  }

  AttributeSpec atLeast(double min) {
    return between(min, Double.POSITIVE_INFINITY);
  }

  /** Greater than {@code min}, and at most {@code max}. */
  AttributeSpec above(double min, double max) {
    return with(new Values(min, true, max, List.of()));
  }

  AttributeSpec positive() {
    return above(0, Double.POSITIVE_INFINITY);
  }

  AttributeSpec oneOf(String... choices) {
    return with(new Values(values.min(), false, values.max(), List.of(choices)));
  }

  AttributeSpec byDefault(String value) {
    return new AttributeSpec(name, type, values, value, description);
  }

  private AttributeSpec with(Values accepted) {
    return new AttributeSpec(name, type, accepted, defaultValue, description);
  }

  boolean matches(String key) {
    return name.endsWith("*")
        ? key.regionMatches(true, 0, name, 0, name.length() - 1)
        : name.equalsIgnoreCase(key);
  }

  /** The type and the bounds in words, such as "an integer from 1 to 10". */
  public String accepts() {
    if (!values.choices().isEmpty()) {
      return (type == Type.TEXTS ? "any of " : "one of ") + String.join(", ", values.choices());
    }
    if (Double.isInfinite(values.min())) {
      return type.phrase;
    }
    String min = plain(values.min());
    if (Double.isInfinite(values.max())) {
      return type.phrase + (values.minExcluded() ? " above " : " of at least ") + min;
    }
    return type.phrase
        + (values.minExcluded() ? " above " + min + " and at most " : " from " + min + " to ")
        + plain(values.max());
  }

  static String plain(double number) {
    return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
  }

  void check(Expression value) {
    switch (type) {
      case INTEGER, NUMBER -> checkNumber(value);
      case INTEGERS, NUMBERS -> Attributes.items(value).forEach(this::checkNumber);
      case BOOLEAN -> require(Attributes.asBoolean(value).isPresent(), value, "");
      case TEXT -> checkText(value);
      case TEXTS -> {
        require(!(value instanceof ListOf list && list.items().isEmpty()), value, "");
        Attributes.textItems(value).forEach(this::checkText);
      }
      case CLASS -> require(isScalar(value), value, "");
      case NAMED_NUMBERS -> Attributes.items(value).forEach(this::checkNamedNumber);
      case GROUPS -> {
        for (Expression group : Attributes.groupItems(value)) {
          require(
              group instanceof ListOf list
                  && list.items().stream().allMatch(AttributeSpec::isScalar),
              value,
              "");
        }
      }
      case IGNORED -> {}
    }
  }

  private static boolean isScalar(Expression value) {
    return value instanceof Expression.Numeral || Attributes.asText(value).isPresent();
  }

  private void checkNamedNumber(Expression item) {
    if (item instanceof Expression.Binary pair) {
      require(pair.operator().equals("=") && isScalar(pair.left()), item, "");
      checkNumber(pair.right());
    } else {
      checkNumber(item);
    }
  }

  private void checkNumber(Expression value) {
    double number = value instanceof Expression.Numeral numeral ? numeral.value() : Double.NaN;
    boolean integer = type == Type.INTEGER || type == Type.INTEGERS;
    require(
        (values.minExcluded() ? number > values.min() : number >= values.min())
            && number <= values.max()
            && (!integer || number == Math.rint(number)),
        value,
        value instanceof Expression.Text ? " Write numbers without quotes." : "");
    require(!integer || Math.abs(number) <= Integer.MAX_VALUE, value, " It must fit in 32 bits.");
  }

  private void checkText(Expression value) {
    Optional<String> text = Attributes.asText(value);
    require(text.isPresent(), value, " Put it in quotes.");
    List<String> choices = values.choices();
    require(
        choices.isEmpty() || choices.stream().anyMatch(text.orElse("")::equalsIgnoreCase),
        value,
        Nearest.hint(text.orElse(""), choices));
  }

  private void require(boolean condition, Expression value, String advice) {
    if (!condition) {
      throw new ExtendedException(
          ErrorCode.SQL_INVALID_ATTRIBUTE,
          name + " must be " + accepts() + "." + advice,
          value.offset());
    }
  }
}
