package dev.signalbox.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(400)
class SimulationTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);
  private static final int BUG_SEEDS = 60;

  @BeforeAll
  static void silence() {
    Quiet.logs();
  }

  private static Simulation.Result run(long seed, Bug bug) throws IOException {
    return Simulation.run(Simulation.Settings.of(seed, bug));
  }

  /** Asserts that the seeds pass, and returns the number of nested jobs that ran. */
  private static int allPass(long first, int count) throws IOException {
    int nestedJobs = 0;
    for (long seed = first; seed < first + count; seed++) {
      Simulation.Result result = run(seed, Bug.NONE);
      assertThat(result.violation()).as(Repeat.line(result.settings(), "HEAD")).isEmpty();
      nestedJobs += result.nestedJobs();
    }
    return nestedJobs;
  }

  @Test
  void invariantsHoldInASample() throws IOException {
    allPass(SEED, 2);
  }

  @Test
  @Tag("slow")
  @Tag("exhaustive")
  void invariantsHoldUnderFaults() throws IOException {
    assertThat(allPass(SEED, 30)).as("jobs within runs").isPositive();
  }

  @Test
  @Tag("long")
  void invariantsHoldForManySeeds() throws IOException {
    assertThat(allPass(SEED + 1_000, 150)).as("jobs within runs").isPositive();
  }

  @Test
  @Tag("long")
  void invariantsHoldInLongSimulations() throws IOException {
    for (long seed = SEED; seed < SEED + 5; seed++) {
      Simulation.Result result =
          Simulation.run(new Simulation.Settings(seed, 10_000, Bug.NONE, false));
      assertThat(result.violation()).as(Repeat.line(result.settings(), "HEAD")).isEmpty();
    }
  }

  @ParameterizedTest
  @Tag("slow")
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  @Tag("exhaustive")
  void everyDeliberateBugIsCaught(Bug bug) throws IOException {
    long seed = 0;
    while (run(seed, bug).passed()) {
      seed++;
      assertThat(seed).as("seeds without a violation").isLessThan(BUG_SEEDS);
    }
    // The same seed must pass without the injected bug.
    var without =
        new Simulation.Settings(
            seed,
            Simulation.Settings.STEPS_DEFAULT,
            Bug.NONE,
            false,
            bug.ofCluster(),
            bug.workload());
    assertThat(Simulation.run(without).violation()).as(Repeat.line(without, "HEAD")).isEmpty();
    assertThat(Repeat.line(Simulation.Settings.of(seed, bug), "abc"))
        .isEqualTo(
            "SEED=%d COMMIT=abc ./dev sim --seed %d --bug %s".formatted(seed, seed, bug.word()));
  }

  @Test
  @Tag("slow")
  @Tag("exhaustive")
  void sameSeedGivesSameTrace() throws IOException {
    checkDeterminism(5);
  }

  @Test
  void sameSeedGivesSameTraceInASample() throws IOException {
    checkDeterminism(1);
  }

  private void checkDeterminism(int seeds) throws IOException {
    for (long seed = SEED; seed < SEED + seeds; seed++) {
      Simulation.Result first = run(seed, Bug.NONE);
      Simulation.Result again = Simulation.run(new Simulation.Settings(seed, 800, Bug.NONE, true));
      assertThat(again.traceHash()).isEqualTo(first.traceHash());
      assertThat(run(seed + 1, Bug.NONE).traceHash()).isNotEqualTo(first.traceHash());
      assertThat(again.lines()).isNotEmpty();
    }
  }

  @Test
  @Tag("slow")
  void simulationCoversAllEventKinds() throws IOException {
    String all = "";
    for (long seed = 0; seed < 10; seed++) {
      Simulation.Settings settings = new Simulation.Settings(seed, 3_000, Bug.NONE, true);
      all += String.join("\n", Simulation.run(settings).lines());
    }
    assertThat(all)
        .contains("node crashes", "reopen", "following", "disk full", "clock steps", "snapshot")
        .contains("keeper lost", "submission failed", "existing", "stop ", "refused ReportEnded")
        .contains("cause=NOT_FETCHED", "state=TIMED_OUT", "state=LOST", "state=CANCELLED");
  }
}
