package dev.signalbox.sim;

import static dev.signalbox.sim.Seeds.SEED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(400)
class CheckpointSimulationTest {
  private static final String OPTIONS = "--checkpoints --retries --level 7";

  @Test
  void attemptsReadWhatWasAcknowledged() {
    Seeds.pass(OPTIONS + " --machine --lost-workers --steps 500", SEED);
  }

  @Test
  @Tag("long")
  void theyDoSoOnServersAndAcrossAnUpgrade() {
    Set<String> cases = Seeds.allPassOnServers(OPTIONS, SEED, 16);
    Seeds.allPassOnServers("--checkpoints --retries --upgrade --level 6", SEED, 4);
    assertThat(cases)
        .contains("checkpoint of an earlier attempt", "checkpoint of a replaced attempt");
  }
}
