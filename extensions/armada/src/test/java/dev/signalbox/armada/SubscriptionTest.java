package dev.signalbox.armada;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.armada.EventStreamMessage;
import dev.signalbox.armada.Subscription.Stale;
import dev.signalbox.armada.Subscription.Step;
import dev.signalbox.armada.Subscription.Timeouts;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SubscriptionTest {
  private static final long IDLE = 600_000;
  private static final long SILENCE = 60_000;
  private static final long FRESH = 5_000;
  private static final Timeouts TIMEOUTS = new Timeouts(IDLE, SILENCE, 250, 30_000, 10_000, FRESH);

  private final Subscription subscription = new Subscription(TIMEOUTS, 0);

  private void open(long nowMs) {
    subscription.asked(nowMs);
    assertThat(subscription.next(nowMs)).isEqualTo(Step.OPEN);
    subscription.opened(nowMs);
    subscription.caughtUp(nowMs, nowMs, 0);
  }

  private Stale stale() {
    return subscription.stale().orElseThrow();
  }

  @Test
  void opensNoStreamWithoutAQuery() {
    assertThat(subscription.next(0)).isEqualTo(Step.NOTHING);
    assertThat(subscription.stale()).isPresent();
  }

  @Test
  void becomesFreshOnlyAfterCatchUp() {
    subscription.asked(1_000);
    subscription.opened(1_000);
    subscription.onReceived(1_500);
    assertThat(stale().asOfMs()).isZero();
    subscription.caughtUp(1_000, 2_000, 0);
    assertThat(subscription.stale()).isEmpty();
    assertThat(subscription.knownMs()).isEqualTo(1_000);
    subscription.asked(2_001);
    assertThat(subscription.next(2_002)).isEqualTo(Step.NOTHING);
  }

  @Test
  void idleStreamClosesAndReopensOnDemand() {
    open(1_000);
    subscription.onReceived(1_000 + IDLE - 1);
    assertThat(subscription.next(1_000 + IDLE - 1)).isEqualTo(Step.NOTHING);
    assertThat(subscription.next(1_000 + IDLE)).isEqualTo(Step.PARK);
    subscription.parked(1_000 + IDLE);
    assertThat(subscription.next(2_000 + IDLE)).isEqualTo(Step.NOTHING);
    assertThat(stale().asOfMs()).isEqualTo(1_000 + IDLE - 1);
    open(3_000 + IDLE);
  }

  @Test
  void aSilentStreamIsRenewedAndGivenUpIfItStaysSilent() {
    open(0);
    subscription.onReceived(10_000);
    long renewed = 10_000 + SILENCE;
    assertThat(subscription.next(renewed - 1)).isEqualTo(Step.NOTHING);
    assertThat(subscription.next(renewed)).isEqualTo(Step.OPEN);
    subscription.opened(renewed);
    assertThat(subscription.next(renewed + FRESH - 1)).isEqualTo(Step.NOTHING);
    assertThat(subscription.stale()).isEmpty();
    assertThat(subscription.next(renewed + FRESH)).isEqualTo(Step.NOTHING);
    assertThat(stale()).isEqualTo(new Stale(10_000, renewed, "Armada is not responding"));
    assertThat(subscription.next(renewed + SILENCE)).isEqualTo(Step.GIVE_UP);
  }

  @Test
  void renewalsHaveJitter() {
    subscription.asked(0);
    subscription.opened(0);
    subscription.caughtUp(0, 0, 1);
    assertThat(subscription.next(2 * SILENCE - 1)).isEqualTo(Step.NOTHING);
    assertThat(subscription.next(2 * SILENCE)).isEqualTo(Step.OPEN);
  }

  @Test
  void waitsGrowWithFailuresUpToTheirLimit() {
    subscription.asked(0);
    long now = 0;
    for (long wait : new long[] {250, 500, 1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000}) {
      subscription.asked(now);
      subscription.opened(now);
      // Catching up succeeds, but watching fails.
      subscription.caughtUp(now, now, 0);
      subscription.failed(now, "cut", 1);
      assertThat(subscription.next(now + wait - 1)).isEqualTo(Step.NOTHING);
      assertThat(subscription.next(now + wait)).isEqualTo(Step.OPEN);
      now += wait;
    }
    // A received message resets the backoff.
    subscription.opened(now);
    subscription.caughtUp(now, now, 0);
    subscription.onReceived(now);
    subscription.failed(now, "cut", 1);
    assertThat(subscription.next(now + 250)).isEqualTo(Step.OPEN);
  }

  private static void breakAfterEvent(JobSet set, String eventId, long nowMs) {
    set.subscription().asked(nowMs);
    set.subscription().opened(nowMs);
    new JobCache(TIMEOUTS, 10)
        .onReceived(set, EventStreamMessage.newBuilder().setId(eventId).build(), nowMs);
    set.subscription().onReceived(nowMs);
    set.subscription().failed(nowMs, "cut", 1);
  }

  @Test
  void onlyNewEventsResetTheBackOffDuringCatchUp() {
    JobSet set = new JobSet(new JobSet.Key("q", "s"), subscription, new AtomicLong(), 0);
    for (long now = 0; now < 2_500; now += 250) {
      breakAfterEvent(set, "event-" + now, now);
      assertThat(subscription.next(now + 250)).isEqualTo(Step.OPEN);
    }
    breakAfterEvent(set, "event-2250", 2_500);
    assertThat(subscription.next(2_999)).isEqualTo(Step.NOTHING);
    assertThat(subscription.next(3_000)).isEqualTo(Step.OPEN);
  }

  @Test
  void retriesHaveJitter() {
    subscription.asked(0);
    subscription.opened(0);
    subscription.failed(0, "cut", 0);
    assertThat(subscription.next(125)).isEqualTo(Step.OPEN);
  }

  @Test
  void aClockThatIsSetBackHoldsUpNothing() {
    long ahead = 16L * 24 * 3_600_000;
    open(ahead);
    assertThat(subscription.next(0)).isEqualTo(Step.NOTHING);
    assertThat(subscription.next(2 * SILENCE)).isEqualTo(Step.OPEN);

    subscription.failed(ahead, "cut", 1);
    assertThat(subscription.fresh(0)).isFalse();
    assertThat(subscription.next(2 * SILENCE)).isEqualTo(Step.NOTHING);
    assertThat(subscription.next(3 * SILENCE)).isEqualTo(Step.OPEN);

    subscription.opened(3 * SILENCE);
    subscription.caughtUp(3 * SILENCE, 3 * SILENCE, 0);
    assertThat(subscription.knownMs()).isEqualTo(3 * SILENCE);
    assertThat(subscription.next(IDLE)).isEqualTo(Step.PARK);
  }

  /** During a short outage the cache still answers, and reports the true age of its data. */
  @Test
  void stalenessRecordsTheLastMessageAndTheFirstFailure() {
    open(0);
    subscription.onReceived(3_000);
    subscription.failed(50_000, "cut", 0);
    subscription.opened(51_000);
    subscription.failed(51_001, "no route", 0);
    assertThat(stale()).isEqualTo(new Stale(3_000, 50_000, "no route"));
    assertThat(subscription.fresh(50_000 + FRESH - 1)).isTrue();
    assertThat(subscription.fresh(50_000 + FRESH)).isFalse();
  }
}
