package dev.signalbox.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.server.raft.log.Group;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The detector's clock is its checks, so the test drives time by calling them. */
class StallDetectorTest {
  private static final Duration LEASE = Duration.ofSeconds(10);

  private long committed = 7;
  private final Server leader = new Server();
  private final Server follower = new Server();

  private final class Server {
    private long applied = 7;
    private boolean locked;
    private final List<Runnable> waitingForLock = new ArrayList<>();
    private final StallDetector stall =
        new StallDetector(group(), () -> applied, () -> {}, waitingForLock::add);

    void check() {
      if (!locked) {
        waitingForLock.forEach(Runnable::run);
        waitingForLock.clear();
      }
      stall.check();
    }
  }

  private Group group() {
    return (Group)
        Proxy.newProxyInstance(
            Group.class.getClassLoader(),
            new Class<?>[] {Group.class},
            (_, method, _) ->
                method.getName().equals("position") ? new Group.Position(1, committed) : null);
  }

  /** Returns whether the leader would hand over at any check in this time. */
  private boolean handsOverWithin(Duration time) {
    boolean handsOver = false;
    for (long ms = 0; ms < time.toMillis(); ms += StallDetector.intervalMs(LEASE)) {
      follower.check();
      leader.check();
      handsOver |= leader.stall.shouldYieldTo(follower.stall.healthyIndex());
    }
    return handsOver;
  }

  @Test
  void anEntryThatStallsEveryServerMovesTheLeadershipOnlyOnceAnotherHasAppliedIt() {
    committed++;

    assertThat(handsOverWithin(LEASE.multipliedBy(3))).isFalse();
    assertThat(leader.stall.isStalled()).isTrue();
    assertThat(leader.stall.shouldYieldTo(7)).as("a follower that has not got the entry").isFalse();

    follower.applied++;
    assertThat(handsOverWithin(Duration.ofMillis(1))).isTrue();
  }

  @Test
  void aLockedLeaderHandsOverAfterAQuarterOfTheLeaseAndNotEarlier() {
    leader.locked = true;

    assertThat(handsOverWithin(LEASE.dividedBy(4))).isFalse();
    assertThat(handsOverWithin(Duration.ofMillis(1))).isTrue();

    leader.locked = false;
    assertThat(handsOverWithin(LEASE)).isFalse();
    assertThat(leader.stall.stalls()).isOne();
  }

  @Test
  void aLeaderThatIsBehindButMakesProgressStays() {
    for (int round = 0; round < 20; round++) {
      committed += 10;
      follower.applied = committed;
      leader.applied++;
      assertThat(handsOverWithin(Duration.ofSeconds(1))).isFalse();
    }
  }
}
