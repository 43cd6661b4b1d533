package dev.signalbox.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates three members with their workers, and leases on drifting clocks. */
@Tag("slow")
class ClusterSimulationTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);

  @BeforeAll
  static void silence() {
    Quiet.logs();
  }

  private static void allPass(long first, int count) throws IOException {
    for (long seed = first; seed < first + count; seed++) {
      var result = Simulation.run(Simulation.Settings.ofCluster(seed, Bug.NONE));
      assertThat(result.violation()).as(Repeat.line(result.settings(), "HEAD")).isEmpty();
    }
  }

  @Test
  void invariantsHoldInASample() throws IOException {
    allPass(SEED, 1);
  }

  @Test
  @Tag("exhaustive")
  void runsFinishWithoutDuplicatesDespiteElectionsCrashesAndPartitions() throws IOException {
    allPass(SEED, 8);
  }

  @Test
  @Tag("long")
  void invariantsHoldForManySeeds() throws IOException {
    allPass(SEED + 1_000, 25);
  }

  @Test
  void sameSeedGivesSameTrace() throws IOException {
    var settings = Simulation.Settings.ofCluster(SEED + 3, Bug.NONE);
    assertThat(Simulation.run(settings).traceHash())
        .isEqualTo(Simulation.run(settings).traceHash());
  }
}
