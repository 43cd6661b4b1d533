package dev.signalbox.ml.optimize;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.VariableType;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** A linear program with one variable for each selected row, numbered from 0. */
record Problem(
    int variables,
    VariableType type,
    boolean maximize,
    Linear objective,
    List<Constraint> constraints) {
  static final int VARIABLES_MAX = 250_000;
  static final int TERMS_MAX = 2_000_000;

  /** A constraint's tolerance, relative to its largest term. The solvers' own are no larger. */
  private static final double TOLERANCE = 1e-6;

  /** A constant plus multiples of distinct variables. */
  @SuppressWarnings("ArrayRecordComponent") // equals is never called.
  record Linear(int[] variables, double[] coefficients, double constant) {
    double valueAt(double[] solution) {
      return constant + terms(solution).sum();
    }

    private DoubleStream terms(double[] solution) {
      return IntStream.range(0, variables.length)
          .mapToDouble(i -> coefficients[i] * solution[variables[i]]);
    }
  }

  /** Compares a formula with 0, by {@code <=}, {@code >=} or {@code =}. */
  record Constraint(Linear formula, String comparison) {
    /** The lower bound of the formula without its constant. */
    double lower() {
      return comparison.equals("<=") ? Double.NEGATIVE_INFINITY : -formula.constant();
    }

    double upper() {
      return comparison.equals(">=") ? Double.POSITIVE_INFINITY : -formula.constant();
    }

    boolean holdsAt(double[] solution) {
      double sum = formula.terms(solution).sum();
      double largest =
          formula.terms(solution).map(Math::abs).reduce(Math.abs(formula.constant()), Math::max);
      double slack = TOLERANCE * Math.max(1, largest);
      return sum >= lower() - slack && sum <= upper() + slack;
    }
  }

  /** Returns the feasibility problem: the same constraints with a zero objective. */
  Problem withoutObjective() {
    return new Problem(
        variables, type, maximize, new Linear(new int[0], new double[0], 0), constraints);
  }

  static ExtendedException tooLarge(int limit, String what) {
    return new ExtendedException(
        ErrorCode.SOLVER_TOO_LARGE,
        String.format(
            Locale.ROOT,
            "the problem has more than %,d %s. Select fewer rows, or run a solver with TO RUN.",
            limit,
            what));
  }
}
