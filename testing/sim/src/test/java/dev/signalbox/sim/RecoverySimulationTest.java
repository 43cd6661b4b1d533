package dev.signalbox.sim;

import static dev.signalbox.sim.Seeds.SEED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(600)
class RecoverySimulationTest {
  /** Asserts that each seed passes, or fails only with the known defect below. */
  private static Set<String> run(long first, int count) {
    Set<String> cases = new TreeSet<>();
    for (long seed = first; seed < first + count; seed++) {
      Simulation.Result result = Seeds.run("--recovery", seed);
      if (result.failure() != null && !result.failure().toString().contains("unreleasable:")) {
        throw new AssertionError(
            Seeds.settings("--recovery").command(seed, "HEAD"), result.failure());
      }
      cases.addAll(result.world().cases());
    }
    return cases;
  }

  /**
   * A known defect of the retry planner. When it is fixed, replace {@link #run} with {@link
   * Seeds#allPass}.
   */
  @Test
  @Tag("slow")
  void aTeardownCannotBeRetriedIfTheRetrySkipsItsNestedJob() {
    assertThat(Seeds.run("--recovery", 29).failure()).hasMessageStartingWith("unreleasable:");
    assertThat(Seeds.run("--recovery", 57).failure()).hasMessageStartingWith("unreleasable:");
  }

  @Test
  @Tag("slow")
  void aRepairedRunHasDoneWhatACleanRunDoes() {
    assertThat(run(0, 220))
        .contains("repaired", "whole", "failed", "task", "done", "refused", "release")
        .contains(
            "changed work reused",
            "append repeated",
            "deliberate repair",
            "L5 raised under live attempts");
  }

  @Test
  @Tag("long")
  void recoveryMatchesCleanRunForThousandsOfSeeds() {
    assertThat(run(SEED + 300, 3_500)).contains("repaired");
  }

  @Test
  @Tag("slow")
  void theRulesOfLevel4DifferFromACleanRun() {
    Seeds.violate(
        "--recovery --only --level 4",
        2_000,
        "watermark",
        "approval",
        "append",
        "pages",
        "resource");
  }
}
