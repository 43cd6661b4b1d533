package dev.signalbox.core.expression;

import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;

/**
 * How values differ for a job with {@code rules: 0.4}. This class is outside {@code compat},
 * because a run evaluates the references of such a job without access to the state.
 */
public class Release04Values extends ValueRules {
  static final ValueRules PINNED = new Release04Values();

  @Override
  public boolean passesNullToJson() {
    return false;
  }

  @Override
  public boolean joinsFields() {
    return false;
  }

  @Override
  public boolean describesTasks() {
    return false;
  }

  @Override
  public ValueRules of(JobRules job) {
    return this;
  }

  /** Nulls, lists and objects are compared as their texts. */
  @Override
  public boolean compare(TypedValue left, Condition.Operator operator, TypedValue right)
      throws ExpressionException {
    return super.compare(withoutJson(left), operator, withoutJson(right));
  }

  private static TypedValue withoutJson(TypedValue value) {
    return value.type() == ValueType.JSON ? TypedValue.untyped(value.text()) : value;
  }

  /**
   * Evaluates an operand of a condition. In release 0.4 only conditions used a parameter's declared
   * type, so it is applied here. Null becomes empty text if the task uses the extended reference
   * syntax (fields, defaults and filters).
   */
  @Override
  TypedValue operand(Expression expression, Resolver names) throws ExpressionException {
    TypedValue value = names.evaluate(expression);
    return new TypedValue(
        value.isNull() && names.hasExpressions() ? "" : value.text(),
        names
            .scope()
            .declaration(ValueNames.key(expression.path()))
            .filter(_ -> expression.isPlain())
            .map(Parameter.Type::basicValueType)
            .orElse(value.type()));
  }

  /** Boolean inputs of approvals are stored with their type, but release 0.4 ignored it. */
  @Override
  ValueType typeOf(Scope scope, String name, ValueType stored) {
    return stored == ValueType.BOOLEAN ? ValueType.UNKNOWN : stored;
  }

  @Override
  TypedValue withDeclaredType(Scope scope, String name, int depth, TypedValue value) {
    return value;
  }

  @Override
  String json(TypedValue value) {
    return value.json();
  }

  @Override
  public ValueType typeOfInput(Parameter.Type type) {
    return type.basicValueType();
  }

  @Override
  public TypedValue loopList(String reference, TypedValue value) {
    return value.type() == ValueType.JSON || ValueNames.isOutput(reference)
        ? value
        : TypedValue.untyped(value.text());
  }

  @Override
  public boolean storesType(Parameter.Type type) {
    return type.isJson();
  }

  /**
   * Always takes a nested job's parameter types from its latest registered version, even if another
   * version is running. Under the 0.4 rules, the run itself does not store most of these types.
   */
  @Override
  public boolean sharesDeclarations(int registeredVersion, int nestedVersion) {
    return true;
  }

  @Override
  public boolean refinesItems() {
    return false;
  }

  @Override
  public boolean hidesFailedRepetitions() {
    return false;
  }
}
