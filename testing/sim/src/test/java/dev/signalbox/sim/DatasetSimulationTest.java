package dev.signalbox.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(400)
@Tag("slow")
class DatasetSimulationTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);

  @BeforeAll
  static void silence() {
    Quiet.logs();
  }

  /** Every fourth seed simulates a cluster instead of one server. */
  private static Simulation.Result run(long seed) throws IOException {
    var settings =
        new Simulation.Settings(
            seed,
            Simulation.Settings.STEPS_DEFAULT,
            Bug.NONE,
            false,
            seed % 4 == 0,
            Workload.DATASETS);
    Simulation.Result result = Simulation.run(settings);
    assertThat(result.violation()).as(Repeat.line(settings, "HEAD")).isEmpty();
    return result;
  }

  @Test
  void invariantsHoldAndASeedRepeats() throws IOException {
    run(4 * SEED);
    assertThat(run(4 * SEED + 1).traceHash()).isEqualTo(run(4 * SEED + 1).traceHash());
  }

  @Test
  @Tag("long")
  void invariantsHoldInEveryCase() throws IOException {
    Set<String> cases = new TreeSet<>();
    for (long seed = SEED; seed < SEED + 40; seed++) {
      cases.addAll(run(seed).cases());
    }
    if (SEED != 0) {
      return; // Check scenario coverage only for the default seeds; others may miss some.
    }
    assertThat(cases)
        .contains("all", "any", "all by window", "any by window", "merged", "repeated request")
        .contains("update by loop", "update by announce", "update by wait", "update by a mark")
        .contains("resumed with updates", "changed with updates", "discarded", "waiting task")
        .contains("plain backfill", "downstream backfill", "parallel runs", "released");
  }
}
