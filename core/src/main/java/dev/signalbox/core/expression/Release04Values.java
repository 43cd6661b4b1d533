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
   * In 0.4, only conditions use declared types, and null is empty text in tasks with expressions.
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

  /** Approvals store the type BOOLEAN, but it is ignored. */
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

  /** Only JSON values and task outputs keep their type. */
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

  /** Under the 0.4 rules, runs lack most parameter types, so any job version may supply them. */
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
