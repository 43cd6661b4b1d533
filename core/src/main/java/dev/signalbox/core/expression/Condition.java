package dev.signalbox.core.expression;

import dev.signalbox.core.expression.ConditionParser.Token;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.text.Quoting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/**
 * What must hold for a task to start, such as {@code tasks.extract.rows > 0 && params.mode ==
 * "full"}. {@link Operand} has the rules of comparison.
 */
public sealed interface Condition {
  /** The longest text of one. */
  int BYTES_MAX = 4 * 1024;

  /** It cannot be read, or it cannot be said whether it holds; the message is for users. */
  final class ConditionException extends Exception {
    private static final long serialVersionUID = 1;

    ConditionException(String message) {
      super(message);
    }

    @Override
    public String getMessage() {
      return String.valueOf(super.getMessage());
    }
  }

  /**
   * What comes out of it.
   *
   * @param names gives the value of a name that it refers to
   */
  String value(Names names) throws ConditionException;

  /** The type of its value. */
  default ValueType type(Names names) throws ConditionException {
    return ValueType.BOOLEAN;
  }

  /**
   * Where the values of names come from.
   *
   * @param values as {@link Parameters} has them
   * @param declared the parameters that have a type
   * @param typed false for the rules before {@link dev.signalbox.core.level.Feature#EXACT_VALUES}
   */
  record Names(Map<String, String> values, List<Parameter> declared, boolean typed) {
    public static Names of(Map<String, String> values) {
      return new Names(values, List.of(), true);
    }

    /** The value of a name as it was written, for example {@code params.day}. */
    String value(String name) throws ConditionException {
      String key = Parameters.key(name);
      String value = values.get(key);
      if (value == null) {
        throw new ConditionException(Parameters.missing(key));
      }
      return value;
    }

    ValueType type(String name) {
      String key = Parameters.key(name);
      return declared.stream()
          .filter(parameter -> parameter.name().equals(key))
          .map(parameter -> ValueType.of(parameter.type()))
          .findFirst()
          .orElseGet(() -> ValueType.of(values, key));
    }
  }

  /** Why the text is not a valid condition. An empty text means no condition, and is valid. */
  static Optional<String> problem(String text) {
    return problem(text, false);
  }

  /** The same, where the operands may be expressions. */
  static Optional<String> problem(String text, boolean expressions) {
    try {
      if (!text.isEmpty()) {
        new ConditionParser(text, expressions ? List.of() : null).condition();
      }
      return Optional.empty();
    } catch (ConditionException e) {
      return Optional.ofNullable(e.getMessage());
    }
  }

  /** Reads a condition. */
  static Condition parse(String text) throws ConditionException {
    return new ConditionParser(text, null).condition();
  }

  /** Reads a condition whose operands may be {@link Expression}s that read these tasks. */
  static Condition parse(String text, List<String> sources) throws ConditionException {
    return new ConditionParser(text, sources).condition();
  }

  /** Reads a condition of a task. */
  static Condition parse(String text, TaskSpec task) throws ConditionException {
    return task.get(TaskOption.EXPRESSIONS) ? parse(text, task.get(TaskOption.READS)) : parse(text);
  }

  /** The operands that are not literals. Empty for a text that is not a valid condition. */
  static List<Expression> expressions(String text) {
    try {
      return text.isEmpty() ? List.of() : new ConditionParser(text, List.of()).expressions();
    } catch (ConditionException e) {
      return List.of();
    }
  }

  /** Whether it holds. */
  default boolean holds(Names names) throws ConditionException {
    String value = value(names);
    Optional<Boolean> truth =
        names.typed() || value.equals("true") || value.equals("false")
            ? Operand.truth(value)
            : Optional.empty();
    return truth.orElseThrow(
        () -> new ConditionException(Quoting.quote(value) + " is neither true nor false"));
  }

  /** Like {@link #holds}, but a comparison or a test of a name without a value is false. */
  default boolean holdsIfPresent(Names names) throws ConditionException {
    return switch (this) {
      case Not not -> !not.inner().holdsIfPresent(names);
      case Pair pair when pair.between() == Token.AND ->
          pair.left().holdsIfPresent(names) && pair.right().holdsIfPresent(names);
      case Pair pair when pair.between() == Token.OR ->
          pair.left().holdsIfPresent(names) || pair.right().holdsIfPresent(names);
      default ->
          names().stream().map(Parameters::key).allMatch(names.values()::containsKey)
              && holds(names);
    };
  }

  /** The names that it refers to. */
  default Set<String> names() {
    Set<String> names = new TreeSet<>();
    collect(names);
    return names;
  }

  /** Adds the names that it refers to. */
  void collect(Set<String> names);

  /** A text or a number as it was written. */
  record Literal(String text, ValueType written) implements Condition {
    @Override
    public ValueType type(Names names) {
      return written;
    }

    @Override
    public String value(Names names) {
      return text;
    }

    @Override
    public void collect(Set<String> names) {
      // It refers to nothing.
    }
  }

  /** A parameter, or what is known of a task. */
  record Reference(String name) implements Condition {
    @Override
    public ValueType type(Names names) {
      return names.type(name);
    }

    @Override
    public String value(Names names) throws ConditionException {
      return names.value(name);
    }

    @Override
    public void collect(Set<String> names) {
      names.add(name);
    }
  }

  /** An expression, with the tasks that it may read. */
  record Computed(Expression expression, List<String> sources) implements Condition {
    @Override
    public ValueType type(Names names) throws ConditionException {
      return expression.isPlain() && expression.root().equals("params")
          ? names.type(expression.path())
          : evaluate(names).type();
    }

    @Override
    public String value(Names names) throws ConditionException {
      TypedValue value = evaluate(names);
      return value.isNull() ? "" : value.text();
    }

    private TypedValue evaluate(Names names) throws ConditionException {
      try {
        return expression.evaluate(names.values(), sources);
      } catch (Parameters.UnknownParameterException e) {
        throw new ConditionException(e.explanation());
      }
    }

    @Override
    public void collect(Set<String> names) {
      if (expression.fallback() == null) {
        names.add(expression.name(sources));
      }
    }
  }

  record Not(Condition inner) implements Condition {
    @Override
    public String value(Names names) throws ConditionException {
      return Boolean.toString(!inner.holds(names));
    }

    @Override
    public void collect(Set<String> names) {
      inner.collect(names);
    }
  }

  /** Two with something between them. */
  record Pair(Token between, Condition left, Condition right) implements Condition {
    @Override
    public String value(Names names) throws ConditionException {
      return Boolean.toString(
          switch (between) {
            case AND -> left.holds(names) && right.holds(names);
            case OR -> left.holds(names) || right.holds(names);
            default -> compared(names);
          });
    }

    private boolean compared(Names names) throws ConditionException {
      Operand a = new Operand(left.value(names), left.type(names));
      Operand b = new Operand(right.value(names), right.type(names));
      if (!names.typed()) {
        return holdsFor(Operand.untypedOrder(a.text(), b.text()));
      }
      if (between == Token.EQUAL || between == Token.UNEQUAL) {
        return a.isEqualTo(b) == (between == Token.EQUAL);
      }
      OptionalInt order = a.order(b);
      return order.isPresent() && holdsFor(order.getAsInt());
    }

    private boolean holdsFor(int order) {
      return switch (between) {
        case EQUAL -> order == 0;
        case UNEQUAL -> order != 0;
        case LESS -> order < 0;
        case AT_MOST -> order <= 0;
        case MORE -> order > 0;
        case AT_LEAST -> order >= 0;
        default -> throw new IllegalStateException(between + " compares nothing");
      };
    }

    @Override
    public void collect(Set<String> names) {
      left.collect(names);
      right.collect(names);
    }
  }
}
