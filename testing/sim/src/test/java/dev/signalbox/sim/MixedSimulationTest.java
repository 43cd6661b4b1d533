package dev.signalbox.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.sim.world.Scenario;
import dev.signalbox.sim.world.Trait;
import dev.signalbox.sim.world.World;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(400)
@Tag("slow")
class MixedSimulationTest {
  private static final String ALL_FEATURES =
      "--flow --pools --datasets --quotas --resources --schedules --retries";

  @Test
  void everyPairOfFeaturesMeetsInOneAttempt() {
    Set<String> cases = Seeds.allPass(ALL_FEATURES + " --stale-plans", 5, 2);
    List<String> features =
        List.of("rule", "pool", "dataset", "quota", "resources", "tick", "retry");
    for (String one : features) {
      for (String other : features) {
        assertThat(cases)
            .as(one + " and " + other)
            .anyMatch(
                each ->
                    each.startsWith("attempt with") && each.contains(one) && each.contains(other));
      }
    }
    assertThat(cases).contains("stale plan");
  }

  @ParameterizedTest
  @CsvSource({
    "--machine, 4",
    "--server, 4",
    "--server, 5",
    "--cluster, 5",
    "--recovery --readiness, 5"
  })
  void theLevelIsRaisedUnderLiveAttempts(String target, int level) {
    assertThat(Seeds.pass(target + " --only --flow --pools --upgrade --level " + level, 1).cases())
        .contains("L" + level + " raised under live attempts");
  }

  @Test
  void seedsChooseLevelsAndFeatures() {
    List<Scenario> drawn =
        LongStream.range(0, 40)
            .mapToObj(seed -> Seeds.settings("--server").draw(new World(seed, false)))
            .toList();
    assertThat(drawn)
        .extracting(Scenario::level)
        .contains(FeatureLevel.L4, FeatureLevel.L5, FeatureLevel.CURRENT);
    for (Trait trait : Trait.values()) {
      assertThat(drawn).extracting(each -> each.has(trait)).contains(true, false);
    }
  }
}
