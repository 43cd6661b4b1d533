package dev.signalbox.core.expression;

import dev.signalbox.core.collect.TreeMaps;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.value.SecretOutput;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates references, wherever they occur: in the texts of a task, in a condition, or in a loop.
 * With {@code day} declared as a date and set to 2026-01-31:
 *
 * <pre>{@code
 * text("in/${params.day | add 1d}.csv")   // "in/2026-02-01.csv"
 * holds("params.day < '2026-03-01'")      // true
 * }</pre>
 *
 * <p>A text is replaced in one pass, so a value that contains a reference stays as it is.
 */
public final class Resolver {
  /** Per substitution: twice what Linux accepts for a process's arguments and environment. */
  private static final int INSERTED_CHARS_MAX = 4 * 1024 * 1024;

  private final Scope scope;
  private final Function<String, Optional<Expression>> grammar;
  private final boolean expressions;

  /** The tasks whose outputs are read, to split a dotted path into task, output and field. */
  private final List<String> sources;

  private Resolver(
      Scope scope,
      Function<String, Optional<Expression>> grammar,
      boolean expressions,
      List<String> sources) {
    this.scope = scope;
    this.grammar = grammar;
    this.expressions = expressions;
    this.sources = sources;
  }

  public static Resolver of(TaskSpec task, Scope scope) {
    return task.get(TaskOption.EXPRESSIONS)
        ? new Resolver(
            scope,
            text -> Expression.parse(text, task).or(() -> Expression.plain(text)),
            true,
            task.get(TaskOption.READS))
        : plain(scope);
  }

  /** Creates a resolver that treats references with fields, defaults or filters as literal text. */
  public static Resolver plain(Scope scope) {
    return new Resolver(scope, Expression::plain, false, List.of());
  }

  /** Creates a resolver that replaces only references to variables. */
  static Resolver ofVariables(Values values) {
    return new Resolver(
        Scope.of(values),
        text -> Expression.plain(text).filter(each -> ValueNames.isVariable(each.path())),
        false,
        List.of());
  }

  public Values values() {
    return scope.values();
  }

  /** Returns a resolver in whose values each {@code target} is replaced. */
  public Resolver replacing(String target, String replacement) {
    Values changed =
        Values.of(
            TreeMaps.mapValues(values().encoded(), text -> text.replace(target, replacement)));
    return new Resolver(
        new Scope(changed, scope.declared(), scope.zone(), scope.rules()),
        grammar,
        expressions,
        sources);
  }

  /** Returns a resolver for the same task, after values have been loaded into it. */
  public Resolver with(TaskSpec task, Values loaded) {
    return of(task, new Scope(loaded, scope.declared(), scope.zone(), scope.rules()));
  }

  Scope scope() {
    return scope;
  }

  boolean hasExpressions() {
    return expressions;
  }

  /** Evaluates the text between a reference's braces. Empty if it is not a valid reference. */
  public Optional<TypedValue> value(String reference) throws ExpressionException {
    Optional<Expression> expression = grammar.apply(reference);
    return expression.isEmpty() ? Optional.empty() : Optional.of(evaluate(expression.get()));
  }

  /** Substitutes each {@code ${...}} reference in the text. */
  public String text(String text) throws ExpressionException {
    return new Pass(null).in(text);
  }

  public Map<String, String> texts(Map<String, String> texts) throws ExpressionException {
    return new Pass(null).in(change -> TreeMaps.mapValues(texts, change));
  }

  /** Substitutes the action's references, except those to secrets. */
  public Action action(Action action) throws ExpressionException {
    return new Pass(null).in(action::map);
  }

  /** The action with each reference replaced, including those to these secrets. */
  public Action action(Action action, Map<String, String> secrets) throws ExpressionException {
    return new Pass(secrets).in(action::map);
  }

  /** The task with each reference replaced, except those to secrets. */
  public TaskSpec task(TaskSpec task) throws ExpressionException {
    return new Pass(null).in(task::mapTexts);
  }

  /** The task's environment variables, with references and secrets substituted. */
  public Map<String, String> environment(TaskSpec task, Map<String, String> secrets)
      throws ExpressionException {
    return new Pass(secrets).in(change -> TreeMaps.mapValues(task.env(), change));
  }

  public boolean holds(String condition) throws ExpressionException {
    if (values().encoded().values().stream().anyMatch(text -> text.contains(SecretOutput.NAME))) {
      for (Expression each : Condition.references(condition, expressions)) {
        requireNoSecret(each.path(), scope.find(ValueNames.key(each.name(sources))));
      }
    }
    return Condition.parse(condition, expressions).holds(this);
  }

  /** Says why a comparison in the condition is probably not what its author meant. */
  public Optional<String> hazardOf(String condition) {
    try {
      return Condition.parse(condition, expressions).hazard(this);
    } catch (ExpressionException e) {
      // Evaluating the condition reports this.
      return Optional.empty();
    }
  }

  /** Like {@link #holds}, but a comparison or a test of a missing parameter is false. */
  public boolean holdsIfPresent(String condition) throws ExpressionException {
    return Condition.parse(condition, expressions).holdsIfPresent(this);
  }

  public TypedValue evaluate(Expression expression) throws ExpressionException {
    return evaluate(expression, false);
  }

  /** With {@code nullable}, a null field is a value instead of an error, as is the default null. */
  public TypedValue evaluate(Expression expression, boolean nullable) throws ExpressionException {
    String name = expression.name(sources);
    String key = ValueNames.key(name);
    String path = expression.path();
    Optional<TypedValue> found = scope.find(key);
    String fallback = expression.fallback();
    if (found.isEmpty() && fallback == null) {
      throw missing(key, nullable ? "null" : "0");
    }
    Optional<StoredValue> stored = stored(key, found);
    if (stored.isPresent()) {
      return lengthOf(stored.get(), expression);
    }
    List<String> fields =
        Stream.of(path.substring(name.length()).split("\\.", -1)).skip(1).toList();
    requireNoSecret(name, found.filter(_ -> !fields.isEmpty() || !expression.filters().isEmpty()));
    boolean keepsNull =
        nullable
            || (scope.rules().passesNullToJson()
                && expression.filters().equals(List.of(new Filter("json", ""))));
    found = found.flatMap(whole -> field(key, whole, fields, keepsNull));
    if (found.isEmpty() && fallback == null) {
      throw new ExpressionException(
          "%s is missing or null in %s; give it a default, as in ${%1$s:-none}"
              .formatted(expression.written(), Quoting.quote(scope.values().text(key).orElse(""))));
    }
    TypedValue value =
        fallback == null
            ? found.get()
            : found
                .filter(each -> !each.isNullOrEmpty())
                .orElse(
                    nullable && fallback.equalsIgnoreCase("null")
                        ? TypedValue.ofJson("null")
                        : TypedValue.untyped(fallback));
    value = scope.rules().withDeclaredType(scope, key, fields.size(), value);
    if (fields.isEmpty()
        && !expression.filters().isEmpty()
        && expression.filters().getFirst().needsList()) {
      value = rows(key, value);
    }
    for (Filter filter : expression.filters()) {
      value = filter.apply(value, scope);
    }
    if (expressions && value.text().indexOf('\0') >= 0) {
      throw new ExpressionException(path + " contains a NUL character");
    }
    return value;
  }

  /** Only a worker has the value, so the state machine can do no more than pass it on. */
  private static void requireNoSecret(String name, Optional<TypedValue> value)
      throws ExpressionException {
    if (value.filter(each -> !SecretOutput.in(each.text()).isEmpty()).isPresent()) {
      throw new ExpressionException(
          name + " is secret, so only a task's env, params, SQL or request can use it");
    }
  }

  private Optional<TypedValue> field(
      String key, TypedValue whole, List<String> fields, boolean keepsNull) {
    boolean isRow =
        !fields.isEmpty()
            && fields.getFirst().matches("[0-9]+")
            && whole.field(fields.getFirst()).isEmpty();
    TypedValue found = isRow ? rows(key, whole) : whole;
    String name = "";
    for (String field : fields) {
      name += field.startsWith("\"") ? TypedValue.ofJson(field).text() : field;
      Optional<TypedValue> next = found.field(name);
      if (next.isEmpty() ? !scope.rules().joinsFields() : (!keepsNull && next.get().isNull())) {
        return Optional.empty();
      }
      found = next.orElse(found);
      name = next.isEmpty() ? name + "." : "";
    }
    return name.isEmpty() ? Optional.of(found) : Optional.empty();
  }

  /** The task whose output the expression needs, if that is too large to be in the state. */
  public Optional<String> unreadableTask(Expression expression) {
    String key = ValueNames.key(expression.name(sources));
    return stored(key, scope.find(key))
        .filter(list -> !expression.counts(sources) || list.items() == 0)
        .map(_ -> ValueNames.taskOf(key));
  }

  private static Optional<StoredValue> stored(String key, Optional<TypedValue> found) {
    return found
        .filter(_ -> ValueNames.isOutput(key))
        .map(TypedValue::text)
        .flatMap(StoredValue::in);
  }

  /** Any other use can only come from a retry whose job has changed since the output was stored. */
  private TypedValue lengthOf(StoredValue list, Expression expression) throws ExpressionException {
    Optional<String> task = unreadableTask(expression);
    if (task.isPresent()) {
      throw new ExpressionException(
          "%s is large, and was not stored for this use; run task %s again"
              .formatted(expression.path(), task.get()));
    }
    return new TypedValue(Integer.toString(list.items()), ValueType.NUMBER);
  }

  /** Makes a list of a query's single row, since the query may usually return several. */
  private TypedValue rows(String key, TypedValue value) {
    return values().isColumn(key) && value.type() != ValueType.NULL && !value.json().startsWith("[")
        ? TypedValue.ofJson("[" + value.json() + "]")
        : value;
  }

  private ExpressionException missing(String name, String example) {
    String advice = "; give it a default, as in ${" + name + ":-" + example + "}";
    String message = howToSet(name);
    String explanation = message;
    if (ValueNames.isOutput(name)) {
      String state =
          scope
              .values()
              .text(ValueNames.outputsOf(ValueNames.taskOf(name)) + "state")
              .orElse("succeeded");
      if (!state.equals("succeeded")) {
        explanation = name + " has no value, because the state of its task is " + state + advice;
      }
    } else if (name.contains(".") && !ValueNames.isVariable(name)) {
      explanation = name + " has no value" + advice;
    }
    return new ExpressionException(expressions ? explanation : message, explanation);
  }

  private static String howToSet(String name) {
    if (ValueNames.isVariable(name)) {
      return "variable \"%s\" has no value; set it with: signalbox variable set %1$s VALUE"
          .formatted(ValueNames.nameOfVariable(name));
    }
    if (!ValueNames.isOutput(name)) {
      return "parameter \"%s\" has no value; give it in params, or with -p %1$s=…".formatted(name);
    }
    return ("task \"%s\" has no output \"%s\"; set it with: echo %2$s=… >>\"$SIGNALBOX_VALUES\","
            + " or in SQL with: SELECT … AS \"values.%2$s\"")
        .formatted(ValueNames.taskOf(name), name.substring(name.lastIndexOf('.') + 1));
  }

  /** Replaces references in several texts, and limits the total size of the inserted values. */
  private final class Pass {
    /** The secret values to substitute, by name; null to leave references to secrets unresolved. */
    private final @Nullable Map<String, String> secrets;

    private long inserted;

    Pass(@Nullable Map<String, String> secrets) {
      this.secrets = secrets;
    }

    <T> T in(Function<UnaryOperator<String>, T> map) throws ExpressionException {
      try {
        return map.apply(
            text -> {
              try {
                return in(text);
              } catch (ExpressionException e) {
                throw new ExpressionException.Unchecked(e);
              }
            });
      } catch (ExpressionException.Unchecked e) {
        throw e.checked;
      }
    }

    String in(String text) throws ExpressionException {
      if (!text.contains("${")) {
        return text;
      }
      Matcher braces = Expression.BRACES.matcher(text);
      StringBuilder resolved = new StringBuilder();
      while (braces.find()) {
        String value = replacement(braces);
        inserted += value.length();
        if (inserted > INSERTED_CHARS_MAX) {
          throw new ExpressionException(
              "with the value of "
                  + ValueNames.key(braces.group(1))
                  + " the task is larger than 4 MiB; pass long values as files");
        }
        braces.appendReplacement(resolved, Matcher.quoteReplacement(value));
      }
      return braces.appendTail(resolved).toString();
    }

    private String replacement(Matcher braces) throws ExpressionException {
      Optional<String> secret = SecretReferences.nameIn(braces.group());
      if (secrets == null || secret.isEmpty()) {
        return value(braces.group(1)).map(TypedValue::text).orElse(braces.group());
      }
      String value = secrets.get(secret.get());
      if (value == null) {
        throw new ExpressionException("secret \"" + secret.get() + "\" has no value");
      }
      return value;
    }
  }
}
