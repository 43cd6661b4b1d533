package dev.signalbox.ml.optimize;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.sql.extended.VariableType;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
class SolverTest {
  private static Problem.Linear linear(double constant, double... coefficients) {
    return new Problem.Linear(
        IntStream.range(0, coefficients.length).toArray(), coefficients, constant);
  }

  @Test
  @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void cancellationInterruptsTheSolver() {
    // A market split problem of this size takes days.
    SplittableRandom random = new SplittableRandom(1);
    List<Problem.Constraint> constraints = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      double[] weights = random.ints(80, 1, 100).asDoubleStream().toArray();
      constraints.add(
          new Problem.Constraint(
              linear(-Math.floor(Arrays.stream(weights).sum() / 2), weights), "="));
    }
    Problem problem = new Problem(80, VariableType.BINARY, true, linear(0, 1), constraints);
    AtomicInteger polls = new AtomicInteger();

    assertThatThrownBy(() -> new Solver(3600, 0, () -> polls.incrementAndGet() > 3).solve(problem))
        .isInstanceOf(SQLException.class)
        .hasMessage("cancelled");
  }

  @Test
  void tinyObjectiveCoefficientsAreNotTakenForZero() throws SQLException {
    Problem problem =
        new Problem(
            3,
            VariableType.BINARY,
            true,
            linear(0, 1e-12, 3e-12, 2e-12),
            List.of(new Problem.Constraint(linear(-1, 1, 1, 1), "<=")));

    assertThat(new Solver(3600, 0, () -> false).solve(problem)).containsExactly(0, 1, 0);
  }

  @Test
  void anUnsupportedPlatformIsNamed() {
    assertThatThrownBy(() -> SolverLibrary.locate("Linux", "riscv64"))
        .hasMessageStartingWith("SB-SOLVER-503: this build has no solver for Linux on riscv64");
  }
}
