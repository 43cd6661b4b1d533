package dev.signalbox.server.worker.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RenewalPaceTest {
  private final RenewalPace pace = new RenewalPace(0);

  private static long ms(long count) {
    return count * 1_000_000;
  }

  private void renewAtZero(long intervalMs, long leaseMs) {
    pace.asking(0);
    pace.setServerInterval(intervalMs);
    pace.leased(ms(leaseMs), 0);
  }

  @Test
  void aServerOfAnEarlierReleaseIsAskedTwiceASecond() {
    renewAtZero(0, 30_000);

    assertThat(pace.retry()).hasMillis(500);
    assertThat(pace.remaining(ms(500), 1)).isZero();
    assertThat(pace.timedOut(ms(2_999))).isFalse();
    assertThat(pace.timedOut(ms(3_000))).isTrue();
  }

  @Test
  void aLongIntervalHasJitterAndALongerTimeout() {
    renewAtZero(5_000, 30_000);

    assertThat(pace.remaining(ms(1_000), 0)).hasMillis(4_000);
    assertThat(pace.remaining(ms(1_000), 1)).hasMillis(3_100);
    assertThat(pace.timedOut(ms(11_999))).isFalse();
    assertThat(pace.timedOut(ms(12_000))).isTrue();
  }

  @Test
  void aRequestWithoutALeaseIsRepeatedSooner() {
    renewAtZero(5_000, 30_000);

    pace.asking(ms(5_000));

    assertThat(pace.retry()).hasMillis(1_000);
    assertThat(pace.remaining(ms(6_000), 0)).isZero();
  }

  @Test
  void aSessionDoesNotTimeOutWhileItsAttemptsArrive() {
    renewAtZero(500, 30_000);

    pace.receiving(ms(2_900));

    assertThat(pace.timedOut(ms(5_899))).isFalse();
    assertThat(pace.timedOut(ms(5_900))).isTrue();
  }

  @Test
  void manyWorkersReconnectSlowly() {
    pace.asking(0);
    pace.setServerInterval(5_000);

    assertThat(pace.retry()).hasMillis(500);
    assertThat(pace.timedOut(ms(11_999))).isFalse();
  }

  @Test
  void requestsForTheFirstLeaseBackOff() {
    pace.asking(0);
    assertThat(pace.retry()).hasMillis(50);

    pace.asking(ms(50));
    assertThat(pace.retry()).hasMillis(100);
  }

  @Test
  void aShortLeaseOverridesTheServersInterval() {
    renewAtZero(5_000, 6_000);

    assertThat(pace.remaining(0, 0)).hasMillis(1_000);
    assertThat(pace.timedOut(ms(3_000))).isTrue();
  }
}
