package dev.signalbox.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.sim.machine.Mismatch;
import dev.signalbox.sim.readiness.ReadinessSimulation;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(1_800)
class ReadinessSimulationTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);

  private static Set<String> run(long from, long to) {
    Set<String> cases = new TreeSet<>();
    for (long seed = from; seed < to; seed++) {
      try {
        cases.addAll(new ReadinessSimulation(seed, FeatureLevel.CURRENT, _ -> {}).run());
      } catch (Mismatch e) {
        throw new AssertionError("SEED=%d ./dev sim --readiness --seed %1$d".formatted(seed), e);
      }
    }
    return cases;
  }

  @Test
  @Tag("slow")
  @Tag("exhaustive")
  void consumersReadOnlyCompleteDataAndEachReadyWindowRunsOnce() {
    assertThat(run(0, 60))
        .contains(
            "TRIGGERED by DATASET",
            "TRIGGERED by BACKFILL",
            "SCHEDULED by SCHEDULE",
            "SCHEDULED by BACKFILL")
        .contains(
            "SCHEDULED by SCHEDULE after a job",
            "wait-for",
            "correction",
            "retry",
            "behind a failure");
  }

  /** These seeds cover distant time zones, windows over a holiday, and retries during rewrites. */
  @ParameterizedTest
  @ValueSource(longs = {1_005, 1_030, 1_318, 1_708, 2_195, 3_300, 3_430, 3_688})
  @Tag("slow")
  void readinessHoldsInRareCases(long seed) {
    assertThat(run(seed, seed + 1)).contains("TRIGGERED by DATASET");
  }

  /** Split into ranges to stay well below the timeout, because a seed takes about a second. */
  @ParameterizedTest
  @CsvSource({"60, 200", "200, 400", "400, 600", "600, 800", "800, 1000"})
  @Tag("long")
  void readinessHoldsForMoreSeeds(long from, long to) {
    assertThat(run(SEED + from, SEED + to)).contains("correction");
  }

  @Test
  @Tag("slow")
  void theRulesOfLevel4DifferFromTheModel() {
    Set<String> wanted =
        new TreeSet<>(List.of("incomplete", "half-written", "mixed", "contiguous"));
    for (long seed = 0; seed < 500 && !wanted.isEmpty(); seed++) {
      try {
        new ReadinessSimulation(seed, FeatureLevel.L4, _ -> {}).run();
      } catch (Mismatch e) {
        wanted.remove(e.kind());
      }
    }
    assertThat(wanted).as("the faults that were not found").isEmpty();
  }
}
