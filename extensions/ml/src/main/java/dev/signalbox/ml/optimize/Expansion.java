package dev.signalbox.ml.optimize;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.read.Select;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.extended.Expression;
import dev.signalbox.sql.extended.Expression.Binary;
import dev.signalbox.sql.extended.Expression.Call;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.Expression.Numeral;
import dev.signalbox.sql.extended.Expression.Unary;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.ExtendedStatement;
import dev.signalbox.sql.extended.Optimization;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Expands the checked formulas of a statement over its rows into a {@link Problem}. */
final class Expansion {
  /** A sentinel row index for the part of a formula that applies to the whole group. */
  private static final int WHOLE_GROUP = -1;

  /** SCIP treats larger numbers as too large to compute with. */
  private static final double MAGNITUDE_MAX = 1e15;

  private final Optimization declared;
  private final SelectedRows rows;
  private final Cancellation cancellation;
  private final IdentityHashMap<Expression, Boolean> hasVariable = new IdentityHashMap<>();
  private long terms;

  /** The rows that SUM ranges over, and a cache of the SUM calls that are constant for them. */
  private int[] group = new int[0];

  private IdentityHashMap<Call, Double> sums = new IdentityHashMap<>();

  /** The linear formula that is being built: the coefficient of each variable, by its index. */
  private final Map<Integer, Double> coefficients = new TreeMap<>();

  private double constant;

  Expansion(Optimization declared, SelectedRows rows, Cancellation cancellation) {
    this.declared = declared;
    this.rows = rows;
    this.cancellation = cancellation;
  }

  Problem expand(ExtendedStatement.Optimize statement) throws SQLException {
    enter(rows.all());
    Problem.Linear objective = linear(statement.objective(), WHOLE_GROUP);
    List<Problem.Constraint> constraints = new ArrayList<>();
    for (ExtendedStatement.Constraint constraint : statement.constraints()) {
      Binary comparison = (Binary) constraint.expression();
      Binary difference =
          new Binary(comparison.left(), "-", comparison.right(), comparison.offset());
      boolean perRow = declared.isPerRow(difference);
      for (int[] members :
          constraint.groupBy().map(rows::groups).orElseGet(() -> List.of(rows.all()))) {
        enter(members);
        for (int row : perRow ? members : new int[] {WHOLE_GROUP}) {
          constraints.add(new Problem.Constraint(linear(difference, row), comparison.operator()));
        }
      }
    }
    return new Problem(rows.count(), declared.type(), statement.maximize(), objective, constraints);
  }

  private void enter(int[] members) {
    group = members;
    sums = new IdentityHashMap<>();
  }

  private Problem.Linear linear(Expression formula, int row) throws SQLException {
    Select.checkCancelled(cancellation);
    coefficients.clear();
    constant = 0;
    add(formula, 1, row);
    terms += coefficients.size();
    if (terms > Problem.TERMS_MAX) {
      throw Problem.tooLarge(Problem.TERMS_MAX, "coefficients");
    }
    coefficients.values().removeIf(coefficient -> coefficient == 0);
    double[] values = coefficients.values().stream().mapToDouble(Double::doubleValue).toArray();
    if (!inRange(constant) || !Arrays.stream(values).allMatch(Expansion::inRange)) {
      throw new ExtendedException(
          ErrorCode.SOLVER_INVALID_ROWS,
          "the formula gives a number of 1e15 or more, which the solver cannot handle accurately. Use larger units.",
          formula.offset());
    }
    return new Problem.Linear(
        coefficients.keySet().stream().mapToInt(Integer::intValue).toArray(), values, constant);
  }

  private static boolean inRange(double number) {
    return Math.abs(number) < MAGNITUDE_MAX;
  }

  /** Adds {@code factor} times the formula to {@code coefficients} and {@code constant}. */
  private void add(Expression formula, double factor, int row) {
    if (isConstant(formula)) {
      constant += factor * value(formula, row);
      return;
    }
    switch (formula) {
      case Unary negation -> add(negation.operand(), -factor, row);
      case Call sum ->
          Arrays.stream(group).forEach(member -> add(sum.arguments().getFirst(), factor, member));
      case Binary binary -> addOperation(binary, factor, row);
      default -> coefficients.merge(row, factor, Double::sum);
    }
  }

  private void addOperation(Binary binary, double factor, int row) {
    switch (binary.operator()) {
      case "+", "-" -> {
        add(binary.left(), factor, row);
        add(binary.right(), binary.operator().equals("+") ? factor : -factor, row);
      }
      case "/" -> add(binary.left(), factor / divisor(binary, row), row);
      default -> {
        if (isConstant(binary.left())) {
          add(binary.right(), factor * value(binary.left(), row), row);
        } else {
          add(binary.left(), factor * value(binary.right(), row), row);
        }
      }
    }
  }

  private boolean isConstant(Expression formula) {
    return !hasVariable.computeIfAbsent(formula, declared::hasVariable);
  }

  /** Evaluates a formula that does not contain the decision variable. */
  private double value(Expression formula, int row) {
    return switch (formula) {
      case Numeral number -> number.value();
      case Name column -> row == WHOLE_GROUP ? commonValue(column) : rows.number(column, row);
      case Unary negation -> -value(negation.operand(), row);
      case Call sum ->
          sums.computeIfAbsent(
              sum,
              _ ->
                  Arrays.stream(group)
                      .mapToDouble(member -> value(sum.arguments().getFirst(), member))
                      .sum());
      case Binary binary ->
          switch (binary.operator()) {
            case "+" -> value(binary.left(), row) + value(binary.right(), row);
            case "-" -> value(binary.left(), row) - value(binary.right(), row);
            case "*" -> value(binary.left(), row) * value(binary.right(), row);
            default -> value(binary.left(), row) / divisor(binary, row);
          };
      default -> throw new IllegalArgumentException("the formula was not checked");
    };
  }

  private double divisor(Binary division, int row) {
    double divisor = value(division.right(), row);
    if (divisor == 0) {
      throw new ExtendedException(
          ErrorCode.SOLVER_INVALID_ROWS,
          "the formula divides by 0 in the row with "
              + rows.describe(row == WHOLE_GROUP ? group[0] : row)
              + ". Replace the value or filter the row in the SELECT.",
          division.offset());
    }
    return divisor;
  }

  /**
   * Requires the same value in all rows of the group. SQLFlow takes the first, which makes the
   * result depend on row order.
   */
  private double commonValue(Name column) {
    double value = rows.number(column, group[0]);
    for (int member : group) {
      if (rows.number(column, member) != value) {
        throw new ExtendedException(
            ErrorCode.SOLVER_INVALID_ROWS,
            "%s is outside SUM, so it must be the same in all rows that are summed, but it differs between %s and %s. Check the GROUP BY."
                .formatted(column.text(), rows.describe(group[0]), rows.describe(member)),
            column.offset());
      }
    }
    return value;
  }
}
