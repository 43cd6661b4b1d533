package dev.signalbox.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.chaos.ChaosFaults.Kind;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Proof that {@code ./dev chaos} notices bugs. */
@Tag("slow")
@Tag("plants")
@Timeout(720)
class ChaosPlantsTest {
  /** Only an upper limit: the faults stop at the first violation. */
  private static final Duration UNTIL_FOUND = Duration.ofMinutes(4);

  @ParameterizedTest
  @CsvSource({
    "IGNORE_LEASES, I3",
    "FORGET_REQUEST_IDS, I2",
    "OLD_STATE_AFTER_RESTART, linearizability",
    "FORWARD_TWICE, linearizability",
    "LATE_RENEWAL, I3",
    "READ_LEASE, linearizability"
  })
  void bugIsCaught(PlantedBug bug, String rule) throws Exception {
    Chaos chaos = new Chaos(1, UNTIL_FOUND, List.of(bug.fault()), bug);
    assertThat(chaos.run().violations()).anyMatch(violation -> violation.startsWith(rule + ":"));
  }

  @ParameterizedTest
  @CsvSource({"RESTART_ALL", "DELAYED_RESPONSES", "STALLED_SUPERVISOR", "TRANSFERS"})
  void theSameFaultPassesWithoutTheBug(Kind fault) throws Exception {
    Chaos chaos = new Chaos(1, Duration.ofSeconds(30), List.of(fault), null);
    assertThat(chaos.run().violations()).isEmpty();
  }
}
