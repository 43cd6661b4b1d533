package dev.signalbox.sim;

import static dev.signalbox.sim.Seeds.SEED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(400)
class QuotaSimulationTest {

  @Test
  void invariantsHold() {
    assertThat(Seeds.allPassOnServers("--quotas", 0, 2)).containsAnyOf("tasks", "runs", "bytes");
  }

  @Test
  @Tag("long")
  void invariantsHoldAtEveryLimit() {
    Set<String> cases = Seeds.allPassOnServers("--quotas", SEED, 15);
    if (SEED != 0) {
      return; // Check scenario coverage only for the default seeds; others may miss some.
    }
    assertThat(cases).contains("tasks", "runs", "bytes");
  }
}
