package dev.signalbox.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The short form of {@code ./dev chaos}. */
@Tag("slow")
@Tag("chaos")
@Timeout(1_500)
class ChaosTest {
  /** 936 adds servers early, when they have few runs to fetch, and partitions the five voters. */
  static final long SEED = Long.getLong("signalbox.seed", 936);

  @Test
  void invariantsHoldUnderEveryKindOfFault() throws Exception {
    assertThat(new Chaos(SEED, Duration.ZERO, Chaos.ALL_FAULTS, null).run().violations()).isEmpty();
  }
}
