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
   * Marks a parameter or list item as a duration or time of day, if it is declared as one. {@code
   * depth} is 0 for the parameter itself, and 1 for an item.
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

  /** Whether the filter {@code json} accepts a field that is null. */
  public boolean passesNullToJson() {
    return true;
  }

  /** The type of an approval's input. Text is plain, so it is never split into list items. */
  public ValueType typeOfInput(Parameter.Type type) {
    return type == Parameter.Type.TEXT ? type.basicValueType() : type.valueType();
  }

  /** The value that a loop iterates over. The rules of release 0.4 may drop its type. */
  public TypedValue loopList(String reference, TypedValue value) {
    return value;
  }

  public List<String> items(TypedValue list) throws Items.InvalidListException {
    return Items.of(list.text(), list.type());
  }

  /** Whether a parameter passed to a nested job is stored with this type. */
  public boolean storesType(Parameter.Type type) {
    return true;
  }

  /** Whether a job's current parameter types apply to the version that runs as a nested job. */
  public boolean sharesDeclarations(int registeredVersion, int nestedVersion) {
    return registeredVersion == nestedVersion;
  }

  /** Whether string loop items are marked as text, and references inside items are resolved. */
  public boolean refinesItems() {
    return true;
  }

  /** Whether {@code self} references ignore the outputs of a repeating task's failed attempts. */
  public boolean hidesFailedRepetitions() {
    return true;
  }

  /** Adds task outputs, which replace values of the same name. */
  public void addOutputs(Values.Builder all, String prefix, Values outputs) {
    all.putAll(prefix, outputs);
  }

  /** Whether the task can store values between runs. In a for-each, only the item tasks can. */
  public boolean hasState(TaskSpec task) {
    return !task.fanOut().isDue();
  }

  /** Whether a condition on a task's stored values is evaluated just before each attempt. */
  public boolean defersStateConditions() {
    return true;
  }

  /** Whether {@code run.time} shows the scheduled time in the schedule's time zone. */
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

  /** Whether the fields {@code a.b} read the key "a.b" if there is no key "a". */
  public boolean joinsFields() {
    return true;
  }

  /** Whether a nested job has the value {@code ran}, and a program {@code exit-code}. */
  public boolean describesTasks() {
    return true;
  }
}
