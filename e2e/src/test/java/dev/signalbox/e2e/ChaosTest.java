package dev.signalbox.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The short form of {@code ./dev chaos}, and proof that it notices bugs. */
@Tag("slow")
@Tag("machines")
@Timeout(720)
class ChaosTest {
  /** Only an upper limit: the faults stop at the first violation. */
  private static final Duration UNTIL_FOUND = Duration.ofMinutes(3);

  /** Its first fault kills the leader for longer than the lease. */
  private static final long SEED_WITH_EARLY_KILL = 19;

  @Test
  void invariantsHoldUnderEveryKindOfFault() throws Exception {
    assertThat(new Chaos(28, Duration.ZERO, null).run().violations()).isEmpty();
  }

  @Test
  void ignoredLeasesAreCaught() throws Exception {
    Chaos chaos = new Chaos(SEED_WITH_EARLY_KILL, UNTIL_FOUND, PlantedBug.IGNORE_LEASES);
    assertThat(chaos.run().violations()).anyMatch(violation -> violation.startsWith("I3:"));
  }

  @Test
  void forgottenRequestIdsAreCaught() throws Exception {
    Chaos chaos = new Chaos(1, UNTIL_FOUND, PlantedBug.FORGET_REQUEST_IDS);
    assertThat(chaos.run().violations()).anyMatch(violation -> violation.startsWith("I2:"));
  }
}
