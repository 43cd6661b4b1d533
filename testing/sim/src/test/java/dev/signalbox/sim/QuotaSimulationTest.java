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
class QuotaSimulationTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);

  @BeforeAll
  static void silence() {
    Quiet.logs();
  }

  /** Every fourth seed simulates a cluster instead of one server. */
  private static Set<String> run(long first, int seeds) throws IOException {
    Set<String> cases = new TreeSet<>();
    for (long seed = first; seed < first + seeds; seed++) {
      var settings =
          new Simulation.Settings(
              seed,
              Simulation.Settings.STEPS_DEFAULT,
              Bug.NONE,
              false,
              seed % 4 == 0,
              Workload.QUOTAS);
      Simulation.Result result = Simulation.run(settings);
      assertThat(result.violation()).as(Repeat.line(settings, "HEAD")).isEmpty();
      cases.addAll(result.cases());
    }
    return cases;
  }

  @Test
  void invariantsHold() throws IOException {
    assertThat(run(0, 2)).isNotEmpty();
  }

  @Test
  @Tag("long")
  void invariantsHoldAtEveryLimit() throws IOException {
    Set<String> cases = run(SEED, 20);
    if (SEED != 0) {
      return; // Check scenario coverage only for the default seeds; others may miss some.
    }
    assertThat(cases).contains("tasks", "runs", "bytes");
  }
}
