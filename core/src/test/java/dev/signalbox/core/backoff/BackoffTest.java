package dev.signalbox.core.backoff;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class BackoffTest {
  private static long[] delays(Backoff backoff, int count) {
    return LongStream.generate(backoff::nextMs).limit(count).toArray();
  }

  @Test
  void theLongestDelaysDoubleUpToTheMaximum() {
    assertThat(delays(new Backoff(50, 300, () -> 1), 5)).containsExactly(50, 100, 200, 300, 300);
  }

  @Test
  void jitterTakesOffAtMostHalfAndNeverGivesZero() {
    assertThat(delays(new Backoff(50, 300, () -> 0), 5)).containsExactly(25, 50, 100, 150, 150);
    assertThat(delays(new Backoff(1, 1, () -> 0), 2)).containsExactly(1, 1);
  }

  @Test
  void aResetStartsFromTheFirstDelay() {
    Backoff backoff = new Backoff(50, 200, () -> 1);
    assertThat(delays(backoff, 2)).containsExactly(50, 100);
    assertThat(backoff.isAtMax()).isTrue();
    backoff.reset();
    assertThat(backoff.isAtMax()).isFalse();
    assertThat(backoff.nextMs()).isEqualTo(50);
  }

  @Test
  void manyFailuresDoNotOverflow() {
    assertThat(delays(new Backoff(50, Long.MAX_VALUE, () -> 0.5), 200)).isSorted();
  }
}
