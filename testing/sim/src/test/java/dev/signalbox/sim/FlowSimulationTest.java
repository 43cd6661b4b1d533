package dev.signalbox.sim;

import static dev.signalbox.sim.Seeds.SEED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.TriggerRule;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(400)
class FlowSimulationTest {

  @Test
  void invariantsHoldAndASeedRepeats() {
    Seeds.pass("--flow --pools --cluster --steps 500", 4 * SEED);
    assertThat(Seeds.pass("--flow --pools --steps 500", 4 * SEED + 1).traceHash())
        .isEqualTo(Seeds.pass("--flow --pools --steps 500", 4 * SEED + 1).traceHash());
  }

  @Test
  @Tag("long")
  void invariantsHoldInEveryCase() {
    Set<String> cases = Seeds.allPassOnServers("--flow --pools", SEED, 38);
    cases.addAll(Seeds.allPass("--flow --pools --machine --lost-workers", SEED, 8));
    if (SEED != 0) {
      return; // Check scenario coverage only for the default seeds; others may miss some.
    }
    assertThat(cases)
        .containsAll(Stream.of(TriggerRule.values()).map(TriggerRule::word).toList())
        .contains("full pool", "pool shrunk below its use", "full job", "full loop of jobs")
        .contains("approved", "rejected", "mark refused", "started after an approval")
        .contains("answered after a lost worker", "state updated", "lost with state", "started job")
        .contains("skip code", "no-retry code", "optional failure", "repeat", "delay", "teardown");
  }
}
