package dev.signalbox.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.sim.machine.Mismatch;
import dev.signalbox.sim.resources.ResourceSimulation;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(600)
class ResourceSimulationTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);

  private static Set<String> run(long from, long to) {
    Set<String> cases = new TreeSet<>();
    for (long seed = from; seed < to; seed++) {
      try {
        cases.addAll(new ResourceSimulation(seed, _ -> {}).run());
      } catch (Mismatch e) {
        throw new AssertionError("SEED=%d ./dev sim --resources --seed %1$d".formatted(seed), e);
      }
    }
    return cases;
  }

  @Test
  @Tag("slow")
  void noCapacityIsExceededAndNoTaskStarves() {
    assertThat(run(0, 100)).contains("full worker", "full quota", "more memory");
  }

  @Test
  @Tag("long")
  void capacityAndProgressHoldForManySeeds() {
    assertThat(run(SEED + 100, SEED + 2_000)).contains("full worker");
  }
}
