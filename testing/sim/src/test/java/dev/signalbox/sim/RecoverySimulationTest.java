package dev.signalbox.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.sim.machine.Mismatch;
import dev.signalbox.sim.recovery.RecoverySimulation;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(600)
class RecoverySimulationTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);

  private static Set<String> run(long from, long to) {
    Set<String> cases = new TreeSet<>();
    for (long seed = from; seed < to; seed++) {
      try {
        cases.addAll(new RecoverySimulation(seed, FeatureLevel.CURRENT, _ -> {}).run());
      } catch (Mismatch e) {
        throw new AssertionError("SEED=%d ./dev sim --recovery --seed %1$d".formatted(seed), e);
      }
    }
    return cases;
  }

  @Test
  @Tag("slow")
  void aRepairedRunHasDoneWhatACleanRunDoes() {
    assertThat(run(0, 300))
        .contains("repaired", "whole", "failed", "task", "done", "refused", "release")
        .contains("changed work reused", "append repeated");
  }

  @Test
  @Tag("long")
  void recoveryMatchesCleanRunForThousandsOfSeeds() {
    assertThat(run(SEED + 300, SEED + 5_000)).contains("repaired");
  }

  @Test
  @Tag("slow")
  void theRulesOfLevel4DifferFromACleanRun() {
    Set<String> wanted =
        new TreeSet<>(List.of("watermark", "approval", "append", "pages", "resource"));
    for (long seed = 0; seed < 2_000 && !wanted.isEmpty(); seed++) {
      try {
        new RecoverySimulation(seed, FeatureLevel.L4, _ -> {}).run();
      } catch (Mismatch e) {
        wanted.remove(e.kind());
      }
    }
    assertThat(wanted).as("the faults that were not found").isEmpty();
  }
}
