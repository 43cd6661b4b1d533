package dev.signalbox.core.expression;

import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A parsed condition, such as {@code tasks.extract.rows > 0 && params.mode == "full"}. {@link
 * Resolver#holds} evaluates one, and {@link Comparison} has the rules for its operands.
 */
public sealed interface Condition {
  int BYTES_MAX = 4 * 1024;

  /** A text, number or boolean as it was written. */
  record Literal(TypedValue value) implements Condition {}

  record Reference(Expression expression) implements Condition {}

  record Not(Condition inner) implements Condition {}

  record Binary(Operator operator, Condition left, Condition right) implements Condition {}

  /** An operator must be declared before any operator whose symbol is a prefix of its own. */
  enum Operator {
    AND("&&"),
    OR("||"),
    EQUAL("=="),
    UNEQUAL("!="),
    AT_MOST("<="),
    AT_LEAST(">="),
    LESS("<"),
    MORE(">");

    final String sign;

    Operator(String sign) {
      this.sign = sign;
    }

    public boolean compares() {
      return this != AND && this != OR;
    }

    public boolean isEquality() {
      return this == EQUAL || this == UNEQUAL;
    }

    /** Whether the comparison holds for this result of {@code compareTo}. */
    public boolean accepts(int order) {
      return switch (this) {
        case EQUAL -> order == 0;
        case UNEQUAL -> order != 0;
        case LESS -> order < 0;
        case AT_MOST -> order <= 0;
        case MORE -> order > 0;
        case AT_LEAST -> order >= 0;
        case AND, OR -> throw new IllegalArgumentException(this + " compares nothing");
      };
    }
  }

  /** Reads a condition. With {@code expressions}, it may have fields, defaults and filters. */
  static Condition parse(String text, boolean expressions) throws ExpressionException {
    return new ConditionParser(text, expressions).condition();
  }

  /** Why the text is not a valid condition. An empty text means no condition, and is valid. */
  static Optional<String> problem(String text, boolean expressions) {
    try {
      if (!text.isEmpty()) {
        parse(text, expressions);
      }
      return Optional.empty();
    } catch (ExpressionException e) {
      return Optional.of(e.getMessage());
    }
  }

  /** The condition and all its subexpressions, from left to right. Empty if the text is invalid. */
  static List<Condition> parts(String text, boolean expressions) {
    List<Condition> parts = new ArrayList<>();
    try {
      if (!text.isEmpty()) {
        collect(parse(text, expressions), parts);
      }
      return parts;
    } catch (ExpressionException e) {
      return List.of();
    }
  }

  private static void collect(Condition part, List<Condition> parts) {
    parts.add(part);
    if (part instanceof Not(Condition inner)) {
      collect(inner, parts);
    } else if (part instanceof Binary binary) {
      collect(binary.left(), parts);
      collect(binary.right(), parts);
    }
  }

  /** The operands that are not literals. Empty if the text is not valid. */
  static List<Expression> references(String text, boolean expressions) {
    return parts(text, expressions).stream()
        .flatMap(part -> Stream.ofNullable(part instanceof Reference(Expression own) ? own : null))
        .toList();
  }

  static boolean areEqual(TypedValue left, TypedValue right) {
    return new Comparison(left, right).areEqual();
  }

  default boolean holds(Resolver names) throws ExpressionException {
    String text = value(names).text();
    return names
        .scope()
        .rules()
        .truth(text)
        .orElseThrow(
            () -> new ExpressionException(Quoting.quote(text) + " is neither true nor false"));
  }

  /** The first {@link Comparison#hazard} among the comparisons that {@link #holds} makes. */
  default Optional<String> hazard(Resolver names) throws ExpressionException {
    if (this instanceof Not(Condition inner)) {
      return inner.hazard(names);
    }
    if (!(this instanceof Binary(Operator operator, Condition left, Condition right))) {
      return Optional.empty();
    }
    if (operator.compares()) {
      // A job may compare a list with its own default, to see whether it has one.
      return (operator.isEquality() && (left.hasDefault() || right.hasDefault()))
          ? Optional.empty()
          : new Comparison(left.value(names), right.value(names)).hazard(operator);
    }
    Optional<String> first = left.hazard(names);
    return (first.isEmpty() && left.holds(names) == (operator == Operator.AND))
        ? right.hazard(names)
        : first;
  }

  private boolean hasDefault() {
    return this instanceof Reference(Expression own) && own.fallback() != null;
  }

  /** Evaluates the condition, treating any comparison or test of a missing value as false. */
  default boolean holdsIfPresent(Resolver names) throws ExpressionException {
    return switch (this) {
      case Not(Condition inner) -> !inner.holdsIfPresent(names);
      case Binary both when both.operator() == Operator.AND ->
          both.left().holdsIfPresent(names) && both.right().holdsIfPresent(names);
      case Binary either when either.operator() == Operator.OR ->
          either.left().holdsIfPresent(names) || either.right().holdsIfPresent(names);
      default -> !lacksValue(names.scope().values()) && holds(names);
    };
  }

  /** Ignores namespace variables, because a missing one is a configuration error. */
  private boolean lacksValue(Values values) {
    List<Condition> parts = new ArrayList<>();
    collect(this, parts);
    return parts.stream()
        .anyMatch(
            part ->
                part instanceof Reference(Expression own)
                    && !ValueNames.isVariable(own.path())
                    && !values.has(ValueNames.key(own.path())));
  }

  private TypedValue value(Resolver names) throws ExpressionException {
    return switch (this) {
      case Literal(TypedValue value) -> value;
      case Reference(Expression expression) -> names.scope().rules().operand(expression, names);
      case Not(Condition inner) -> truth(!inner.holds(names));
      case Binary binary -> truth(evaluate(binary, names));
    };
  }

  private static boolean evaluate(Binary binary, Resolver names) throws ExpressionException {
    Condition left = binary.left();
    Condition right = binary.right();
    return switch (binary.operator()) {
      case AND -> left.holds(names) && right.holds(names);
      case OR -> left.holds(names) || right.holds(names);
      default ->
          names.scope().rules().compare(left.value(names), binary.operator(), right.value(names));
    };
  }

  private static TypedValue truth(boolean value) {
    return new TypedValue(Boolean.toString(value), ValueType.BOOLEAN);
  }
}
