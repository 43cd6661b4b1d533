package dev.signalbox.ml.optimize;

import com.google.ortools.linearsolver.MPConstraint;
import com.google.ortools.linearsolver.MPObjective;
import com.google.ortools.linearsolver.MPSolver;
import com.google.ortools.linearsolver.MPSolver.ResultStatus;
import com.google.ortools.linearsolver.MPSolverParameters;
import com.google.ortools.linearsolver.MPVariable;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.VariableType;
import java.math.BigDecimal;
import java.math.MathContext;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Solves a problem with GLOP, or with SCIP if its variables are integers. */
final class Solver {
  private static final long CANCELLATION_POLL_MS = 50;

  /** Doubles hold every integer up to this. */
  private static final double INTEGER_MAX = 0x1p53;

  /** The share of the time limit that counts as a timeout. A solver can stop slightly early. */
  private static final double TIME_LIMIT_SHARE = 0.9;

  @SuppressWarnings("ArrayRecordComponent") // equals is never called.
  private record Outcome(ResultStatus status, double[] values, double bound) {}

  private final double timeLimitSeconds;
  private final double relativeGap;
  private final BooleanSupplier cancelled;
  private double spentSeconds;

  Solver(double timeLimitSeconds, double relativeGap, BooleanSupplier cancelled) {
    this.timeLimitSeconds = timeLimitSeconds;
    this.relativeGap = relativeGap;
    this.cancelled = cancelled;
  }

  /**
   * Returns the variables' values at a proven optimum.
   *
   * @throws ExtendedException if there is none, or the solver cannot prove one
   * @throws SQLException if the statement is cancelled
   */
  double[] solve(Problem problem) throws SQLException {
    SolverLibrary.load();
    Outcome outcome = attempt(problem);
    return switch (outcome.status()) {
      case OPTIMAL -> verified(problem, outcome.values());
      case INFEASIBLE, UNBOUNDED -> throw withoutOptimum(problem);
      default -> throw unfinished(problem, outcome);
    };
  }

  /**
   * Distinguishes infeasible from unbounded, which presolve confuses. Only an unbounded problem is
   * solvable without its objective.
   */
  private ExtendedException withoutOptimum(Problem problem) throws SQLException {
    Outcome any = attempt(problem.withoutObjective());
    return switch (any.status()) {
      case INFEASIBLE ->
          new ExtendedException(
              ErrorCode.SOLVER_INFEASIBLE,
              "the problem is infeasible: no values of type "
                  + problem.type().label()
                  + " satisfy all constraints. Relax a constraint, or check the rows.");
      case OPTIMAL, FEASIBLE ->
          new ExtendedException(
              ErrorCode.SOLVER_UNBOUNDED,
              "the problem is unbounded: the objective can "
                  + (problem.maximize() ? "grow" : "fall")
                  + " without limit. Add a constraint, or use a narrower var_type.");
      default -> unfinished(problem, any);
    };
  }

  private ExtendedException unfinished(Problem problem, Outcome outcome) {
    if (spentSeconds < TIME_LIMIT_SHARE * timeLimitSeconds) {
      return inaccurate("it ended with the status " + outcome.status());
    }
    String progress =
        outcome.status() == ResultStatus.FEASIBLE && problem.type().isInteger()
            ? " Its best objective value was %s, and its bound was %s."
                .formatted(
                    format(problem.objective().valueAt(outcome.values())), format(outcome.bound()))
            : "";
    return new ExtendedException(
        ErrorCode.SOLVER_TIMEOUT,
        "the solver did not prove an optimum in %s seconds.%s Raise solver.time_limit_secs%s."
            .formatted(
                format(timeLimitSeconds),
                progress,
                problem.type().isInteger() ? " or solver.relative_gap" : ""));
  }

  private static ExtendedException inaccurate(String reason) {
    return new ExtendedException(
        ErrorCode.SOLVER_INACCURATE,
        "the solver found no accurate solution: %s. Choose units in which the numbers have similar sizes."
            .formatted(reason));
  }

  /** Rounds integers, which the solver only computes to a tolerance, and checks the result. */
  private static double[] verified(Problem problem, double[] values) {
    VariableType type = problem.type();
    for (int i = 0; i < values.length; i++) {
      if (!Double.isFinite(values[i]) || (type.isInteger() && Math.abs(values[i]) > INTEGER_MAX)) {
        throw inaccurate("a value is too large");
      }
      double value = type.isInteger() ? Math.rint(values[i]) : values[i];
      // Adding 0 turns -0.0 into 0.0.
      values[i] = Math.clamp(value, type.lower(), type.upper()) + 0.0;
    }
    if (!problem.constraints().stream().allMatch(constraint -> constraint.holdsAt(values))) {
      throw inaccurate("its result violates a constraint");
    }
    return values;
  }

  private Outcome attempt(Problem problem) throws SQLException {
    boolean integer = problem.type().isInteger();
    MPSolver solver = MPSolver.createSolver(integer ? "SCIP" : "GLOP");
    MPSolverParameters parameters = new MPSolverParameters();
    try {
      MPVariable[] variables = define(solver, problem);
      if (integer) {
        parameters.setDoubleParam(MPSolverParameters.DoubleParam.RELATIVE_MIP_GAP, relativeGap);
        // SCIP must not replace the JVM's signal handler.
        solver.setSolverSpecificParametersAsString("misc/catchctrlc = FALSE");
      }
      solver.setTimeLimit((long) Math.clamp(1000 * (timeLimitSeconds - spentSeconds), 1, 1e12));
      ResultStatus status = run(solver, parameters);
      if (status != ResultStatus.OPTIMAL && status != ResultStatus.FEASIBLE) {
        return new Outcome(status, new double[0], Double.NaN);
      }
      return new Outcome(
          status,
          Arrays.stream(variables).mapToDouble(MPVariable::solutionValue).toArray(),
          integer ? solver.objective().bestBound() * objectiveUnit(problem) : Double.NaN);
    } finally {
      parameters.delete();
      solver.delete();
    }
  }

  private static MPVariable[] define(MPSolver solver, Problem problem) {
    VariableType type = problem.type();
    MPVariable[] variables = new MPVariable[problem.variables()];
    Arrays.setAll(variables, _ -> solver.makeVar(type.lower(), type.upper(), type.isInteger(), ""));
    for (Problem.Constraint constraint : problem.constraints()) {
      MPConstraint row = solver.makeConstraint(constraint.lower(), constraint.upper());
      Problem.Linear formula = constraint.formula();
      for (int i = 0; i < formula.variables().length; i++) {
        row.setCoefficient(variables[formula.variables()[i]], formula.coefficients()[i]);
      }
    }
    MPObjective objective = solver.objective();
    Problem.Linear formula = problem.objective();
    double unit = objectiveUnit(problem);
    for (int i = 0; i < formula.variables().length; i++) {
      objective.setCoefficient(variables[formula.variables()[i]], formula.coefficients()[i] / unit);
    }
    objective.setOffset(formula.constant() / unit);
    objective.setOptimizationDirection(problem.maximize());
    return variables;
  }

  /** The solvers treat tiny coefficients as 0, so an objective with only tiny ones is scaled up. */
  private static double objectiveUnit(Problem problem) {
    return Math.min(
        1, Arrays.stream(problem.objective().coefficients()).map(Math::abs).max().orElse(1));
  }

  private ResultStatus run(MPSolver solver, MPSolverParameters parameters) throws SQLException {
    long startNanos = System.nanoTime();
    ResultStatus status;
    // After a cancellation, the watcher thread interrupts the solver repeatedly, because a solver
    // that is still starting ignores it. Closing the executor waits for that thread, so it never
    // calls a native solver that has been freed.
    try (ScheduledExecutorService watcher =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("solver-cancel").daemon().factory())) {
      Runnable interrupt =
          () -> {
            if (cancelled.getAsBoolean()) {
              solver.interruptSolve();
            }
          };
      var _ =
          watcher.scheduleWithFixedDelay(
              interrupt, CANCELLATION_POLL_MS, CANCELLATION_POLL_MS, TimeUnit.MILLISECONDS);
      status = solver.solve(parameters);
    }
    spentSeconds += (System.nanoTime() - startNanos) / 1e9;
    if (cancelled.getAsBoolean()) {
      throw new SQLException("cancelled", "57014");
    }
    return status;
  }

  /** Formats twelve significant digits, which hides the rounding errors of a sum. */
  static String format(double number) {
    return Double.isFinite(number)
        ? new BigDecimal(number, new MathContext(12)).stripTrailingZeros().toPlainString()
        : Double.toString(number);
  }
}
