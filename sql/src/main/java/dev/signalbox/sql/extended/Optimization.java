package dev.signalbox.sql.extended;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.extended.Expression.Binary;
import dev.signalbox.sql.extended.Expression.Call;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.Expression.Numeral;
import dev.signalbox.sql.extended.Expression.Unary;
import dev.signalbox.sql.extended.ExtendedStatement.Constraint;
import dev.signalbox.sql.extended.ExtendedStatement.Optimize;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The decision variable of a linear TO MAXIMIZE or TO MINIMIZE statement.
 *
 * @param variable its name in the formulas; it has one value for each selected row
 * @param keys the columns that identify a row
 */
public record Optimization(String variable, List<String> keys, VariableType type) {
  private static final Pattern VARIABLES = Pattern.compile("([^(),]++)(?:\\(([^()]++)\\))?");
  private static final Set<String> COMPARISONS = Set.of("<=", ">=", "=");

  public Optimization {
    keys = List.copyOf(keys);
  }

  /** Checks a statement without its rows. Throws {@link ExtendedException} for a problem. */
  public static Optimization of(Optimize statement) {
    Attributes attributes = Attributes.of(statement);
    if (!attributes.has("variables") || !attributes.has("var_type")) {
      throw error(
          "the statement needs both variables and var_type, as in WITH variables=\"amount(product)\", var_type=\"NonNegativeIntegers\".",
          statement.objective().offset());
    }
    Optional<Name> solver = statement.solver();
    if (solver.isPresent() && !solver.get().text().equalsIgnoreCase("glpk")) {
      throw error(
          "the solver "
              + Scanner.quoted(solver.get().text())
              + " is not supported. For a linear problem, write USING glpk or omit USING. Run any other solver with TO RUN.",
          solver.get().offset());
    }
    Optimization checked = declared(attributes);
    checked.checkObjective(statement.objective());
    statement.constraints().forEach(checked::checkConstraint);
    return checked;
  }

  private static Optimization declared(Attributes attributes) {
    Matcher match = VARIABLES.matcher(attributes.text("variables").strip());
    if (match.matches()) {
      String variable = match.group(1).strip();
      List<String> keys =
          Arrays.stream(Objects.requireNonNullElse(match.group(2), variable).split(",", -1))
              .map(String::strip)
              .toList();
      long distinct = keys.stream().map(key -> key.toLowerCase(Locale.ROOT)).distinct().count();
      if (!keys.contains("") && distinct == keys.size()) {
        return new Optimization(variable, keys, VariableType.of(attributes.text("var_type")));
      }
    }
    throw error(
        "variables must be one name followed by different columns, as in \"amount(plant, market)\".",
        attributes.offset("variables"));
  }

  /** The variable's result column. As in SQLFlow, a clash with a key column adds "_value". */
  public String valueColumn() {
    String name = variable;
    while (keys.stream().anyMatch(name::equalsIgnoreCase)) {
      name += "_value";
    }
    return name;
  }

  public boolean isVariable(Expression formula) {
    return formula instanceof Name name && name.text().equalsIgnoreCase(variable);
  }

  public boolean hasVariable(Expression formula) {
    return contains(formula, this::isVariable);
  }

  /** Whether the variable occurs outside SUM, so that the formula applies to each row. */
  public boolean isPerRow(Expression formula) {
    return isVariable(formula)
        || (!(formula instanceof Call) && operands(formula).stream().anyMatch(this::isPerRow));
  }

  /** The names in a formula other than the variable. */
  public List<Name> columns(Expression formula) {
    return formula instanceof Name name && !isVariable(name)
        ? List.of(name)
        : operands(formula).stream().flatMap(operand -> columns(operand).stream()).toList();
  }

  private static boolean contains(Expression formula, Predicate<Expression> wanted) {
    for (Expression operand : operands(formula)) {
      if (contains(operand, wanted)) {
        return true;
      }
    }
    return wanted.test(formula);
  }

  private static List<Expression> operands(Expression formula) {
    return switch (formula) {
      case Binary binary -> List.of(binary.left(), binary.right());
      case Unary unary -> List.of(unary.operand());
      case Call call -> call.arguments();
      default -> List.of();
    };
  }

  private void checkObjective(Expression objective) {
    checkLinear(objective, false);
    if (isPerRow(objective) || !hasVariable(objective)) {
      throw error(
          "the objective must use %s, and only inside SUM, as in SUM(price * %s)."
              .formatted(variable, variable),
          objective.offset());
    }
  }

  private void checkConstraint(Constraint constraint) {
    Expression formula = constraint.expression();
    if (!(formula instanceof Binary comparison && COMPARISONS.contains(comparison.operator()))) {
      throw error(
          "a constraint must be one comparison with <=, >= or =. Separate constraints with commas.",
          formula.offset());
    }
    checkLinear(comparison.left(), false);
    checkLinear(comparison.right(), false);
    if (!hasVariable(formula)) {
      throw error(
          "the constraint does not use the variable " + variable + ". To filter rows, use WHERE.",
          formula.offset());
    }
    if (constraint.groupBy().isPresent() && !contains(formula, Call.class::isInstance)) {
      throw error(
          "GROUP BY needs a SUM. A constraint without one applies to each row.",
          constraint.groupBy().get().offset());
    }
  }

  private void checkLinear(Expression formula, boolean inSum) {
    switch (formula) {
      case Numeral _, Name _ -> {}
      case Unary unary when unary.operator().equals("-") -> {}
      case Call call when call.function().equals("SUM") -> {
        if (inSum || call.arguments().size() != 1) {
          throw error("SUM takes one argument, which cannot contain another SUM.", call.offset());
        }
      }
      case Binary(Expression left, String operator, Expression right, int offset)
          when Set.of("+", "-", "*", "/").contains(operator) -> {
        boolean scales = operator.equals("/") || (operator.equals("*") && hasVariable(left));
        if (scales && hasVariable(right)) {
          throw error(
              "the formula is not linear: it cannot multiply "
                  + variable
                  + " by itself, or divide by it.",
              offset);
        }
      }
      case Binary(_, String operator, _, int offset) when Set.of("<=", ">=").contains(operator) ->
          throw error("a constraint has one comparison. Write a range as two constraints.", offset);
      case Expression.Text(_, int offset) ->
          throw error(
              "a formula cannot have text. If that is a column, put its name in backticks.",
              offset);
      default ->
          throw error(
              "a formula can only have numbers, columns, the variable, SUM and + - * /. Compute anything else in the SELECT.",
              formula.offset());
    }
    for (Expression operand : operands(formula)) {
      checkLinear(operand, inSum || formula instanceof Call);
    }
  }

  private static ExtendedException error(String message, int offset) {
    return new ExtendedException(ErrorCode.SOLVER_INVALID_PROBLEM, message, offset);
  }
}
