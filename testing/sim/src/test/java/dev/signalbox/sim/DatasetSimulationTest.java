package dev.signalbox.sim;

import static dev.signalbox.sim.Seeds.SEED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(400)
@Tag("slow")
class DatasetSimulationTest {

  @Test
  void invariantsHoldAndASeedRepeats() {
    Seeds.pass("--datasets --cluster --steps 500", 4 * SEED);
    assertThat(Seeds.pass("--datasets --steps 500", 4 * SEED + 1).traceHash())
        .isEqualTo(Seeds.pass("--datasets --steps 500", 4 * SEED + 1).traceHash());
  }

  @Test
  @Tag("long")
  void invariantsHoldInEveryCase() {
    Set<String> cases = Seeds.allPassOnServers("--datasets", SEED, 30);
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
