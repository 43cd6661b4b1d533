package dev.signalbox.kubernetes.pod;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FollowTimeoutTest {
  private boolean ended;
  private final FollowTimeout timeout = new FollowTimeout(() -> ended);

  @Test
  void theStreamOfAQuietPodHasTimeToDeliverItsEnd() {
    assertThat(timeout.test(ofSeconds(13))).isFalse();
    ended = true;
    assertThat(timeout.test(ofSeconds(14))).isFalse();
    assertThat(timeout.test(ofSeconds(16))).isTrue();
  }

  @Test
  void dataAfterTheEndRestartsTheTimeout() {
    assertThat(timeout.test(ofSeconds(100))).isFalse();
    ended = true;
    assertThat(timeout.test(ofSeconds(1))).isFalse();
    assertThat(timeout.test(ofSeconds(3))).isTrue();
  }
}
