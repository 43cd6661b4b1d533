package dev.signalbox.core.expression;

import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.value.Items;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import java.util.List;
import java.util.Optional;

/** How values are typed, compared and looked up. */
public class ValueRules {
  public static final ValueRules CURRENT = new ValueRules();

  private static final List<String> RUN_TIMES =
      List.of("run.time", "tick", "window_start", "window_end");

  /** The rules for a job, which may be pinned to release 0.4. */
  public ValueRules of(JobRules job) {
    return job == JobRules.V0_4 ? Release04Values.PINNED : this;
  }

  public final ValueRules of(TaskSpec task) {
    return of(JobRules.of(task));
  }

  public boolean compare(TypedValue left, Condition.Operator operator, TypedValue right)
      throws ExpressionException {
    return new Comparison(left, right).holds(operator);
  }

  /** Parses a boolean operand. */
  public Optional<Boolean> truth(String text) {
    return Comparison.truth(text);
  }

  TypedValue operand(Expression expression, Resolver names) throws ExpressionException {
    return names.evaluate(expression);
  }

  ValueType typeOf(Scope scope, String name, ValueType stored) {
    return scope.zone() != null && RUN_TIMES.contains(name)
        ? ValueType.RUN_TIME
        : scope.declaration(name).map(Parameter.Type::valueType).orElse(stored);
  }

  /**
   * Gives a default, or an item of a list, its declared type where its text does not show it. The
   * reference selects {@code depth} fields of the named value.
   */
  TypedValue withDeclaredType(Scope scope, String name, int depth, TypedValue value) {
    return scope.declared().stream()
        .filter(each -> each.name().equals(name) && depth <= 1)
        .map(each -> (depth == 0 ? each.type() : each.constraints().items()).valueType())
        .filter(type -> type == ValueType.DURATION || type == ValueType.TIME_OF_DAY)
        .findFirst()
        .map(type -> new TypedValue(value.text(), type))
        .orElse(value);
  }

  String json(TypedValue value) {
    return value.exactJson();
  }

  /** The type of an approval's input. Entered text is a single item, whatever it contains. */
  public ValueType typeOfInput(Parameter.Type type) {
    return type == Parameter.Type.TEXT ? type.basicValueType() : type.valueType();
  }

  /** The list of a loop over a plain reference. */
  public TypedValue loopList(String reference, TypedValue value) {
    return value;
  }

  public List<String> items(TypedValue list) throws Items.InvalidListException {
    return Items.of(list.text(), list.type());
  }

  /** Whether a nested job stores this type with a parameter. */
  public boolean storesType(Parameter.Type type) {
    return true;
  }

  /** Whether a job's registered declarations apply to the version that a run has nested. */
  public boolean sharesDeclarations(int registeredVersion, int nestedVersion) {
    return registeredVersion == nestedVersion;
  }

  /** Whether string items are marked as text, and references inside items are resolved. */
  public boolean refinesItems() {
    return true;
  }

  /** Whether {@code self} omits the outputs of failed repetitions. */
  public boolean hidesFailedRepetitions() {
    return true;
  }

  /** Adds task outputs, which replace values of the same name. */
  public void addOutputs(Values.Builder all, String prefix, Values outputs) {
    all.putAll(prefix, outputs);
  }

  /** Each item has its own state, so a loop as a whole has none. */
  public boolean hasState(TaskSpec task) {
    return !task.fanOut().isDue();
  }

  /** Whether a condition on task state is evaluated when the task claims that state. */
  public boolean defersStateConditions() {
    return true;
  }

  /** Whether {@code run.time} shows a tick with the offset of the job's schedule. */
  public boolean localizesTicks() {
    return true;
  }

  /** The variables in the literal items of loops that are expanded at run time. */
  public List<String> variablesInItems(JobSpec job) {
    return job.tasks().stream()
        .flatMap(task -> References.inItems(task).stream())
        .map(each -> each.name(List.of()))
        .filter(ValueNames::isVariable)
        .map(ValueNames::nameOfVariable)
        .toList();
  }

  /** Whether data sources, images and defaults are bound to the namespace and its variables. */
  public boolean bindsToNamespace() {
    return true;
  }

  /** Whether SQL strings such as 'vars.csv' are exempt from the check for missing variables. */
  public boolean exemptsSqlStrings() {
    return true;
  }

  /** Whether a new run looks up the variables that it refers to. */
  public boolean resolvesVariables() {
    return true;
  }
}
