package dev.signalbox.server.raft.log.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.server.raft.log.LeadershipChecks;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;

/** Tests when followers receive the commit index, and when they confirm the leader. */
final class FollowersTest {
  private static final RaftPeerId FOLLOWER = RaftPeerId.valueOf("n2");

  private final LeadershipChecks checks =
      new LeadershipChecks("n1", () -> List.of(List.of("n1", "n2")));
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final Followers followers = new Followers(checks, timers::add);
  private long lastIndex;
  private long commitIndex;
  private int notices;

  FollowersTest() {
    RaftLog log =
        fake(RaftLog.class, method -> method.equals("getNextIndex") ? lastIndex + 1 : commitIndex);
    followers.add(
        fake(
            LogAppender.class,
            method ->
                switch (method) {
                  case "getFollowerId" -> FOLLOWER;
                  case "getRaftLog" -> log;
                  case "triggerHeartbeat" -> ++notices;
                  default -> throw new UnsupportedOperationException(method);
                }));
    acknowledge(0, 0, 0);
  }

  private static <T> T fake(Class<T> type, Function<String, Object> results) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> results.apply(method.getName())));
  }

  private void acknowledge(long previous, int entries, long sentCommit) {
    followers.appended(
        FOLLOWER,
        AppendEntriesRequestProto.newBuilder()
            .setPreviousLog(TermIndexProto.newBuilder().setIndex(previous))
            .addAllEntries(Collections.nCopies(entries, LogEntryProto.getDefaultInstance()))
            .setLeaderCommit(sentCommit)
            .build(),
        AppendEntriesReplyProto.newBuilder()
            .setResult(AppendEntriesReplyProto.AppendResult.SUCCESS)
            .build());
  }

  private void commit(long index) {
    followers.urgent(index);
    commitQuietly(index);
  }

  private void commitQuietly(long index) {
    commitIndex = index;
    followers.applied(index);
  }

  @Test
  void followerThatHasTheEntryIsNotifiedAtTheCommit() {
    lastIndex = 1;
    acknowledge(0, 1, 0);
    assertThat(notices).isZero();
    commit(1);
    assertThat(notices).isOne();
  }

  @Test
  void slowerFollowerIsNotifiedWhenItAcknowledgesAndOnlyOnce() {
    lastIndex = 1;
    commit(1);
    assertThat(notices).isZero();
    acknowledge(0, 1, 0);
    assertThat(notices).isOne();
    acknowledge(1, 0, 1);
    assertThat(notices).isOne();
  }

  @Test
  void leadershipCheckTriggersOneHeartbeat() {
    checks.lead(1);
    var confirmed = followers.confirmLeadership(1, 0);
    assertThat(notices).isOne();
    followers.accepted(FOLLOWER, 1, followers.sending(FOLLOWER));
    acknowledge(0, 0, 0);
    assertThat(confirmed).isCompleted();
    assertThat(notices).isOne();
  }

  @Test
  void leadershipCheckDoesNotDisplaceWaitingEntries() {
    checks.lead(1);
    long inFlight = followers.sending(FOLLOWER);
    lastIndex = 1;
    var confirmed = followers.confirmLeadership(1, 0);
    assertThat(notices).isZero();
    followers.accepted(FOLLOWER, 1, inFlight);
    acknowledge(0, 1, 0);
    assertThat(confirmed).isNotDone();
    assertThat(notices).as("heartbeats once the entries are stored").isOne();
  }

  @Test
  void unawaitedCommitNotificationIsDelayedButNotLost() {
    lastIndex = 1;
    acknowledge(0, 1, 0);
    commitQuietly(1);
    lastIndex = 2;
    acknowledge(1, 1, 1);
    commitQuietly(2);

    timers.remove().run();
    assertThat(notices).as("the second entry has carried the first notice").isZero();
    timers.remove().run();
    assertThat(notices).isOne();
    assertThat(timers).isEmpty();
  }

  @Test
  void readDoesNotWaitForTheDelayOfAnEntryThatCommitsDuringItsCheck() {
    checks.lead(1);
    lastIndex = 1;
    var confirmed = followers.confirmLeadership(1, 0);
    long check = followers.sending(FOLLOWER);
    acknowledge(0, 1, 0);
    commitQuietly(1);
    assertThat(notices).isZero();

    followers.accepted(FOLLOWER, 1, check);

    assertThat(confirmed).isCompleted();
    assertThat(notices).isOne();
  }

  @Test
  void nextEntryCarriesTheCommitIndex() {
    lastIndex = 2;
    acknowledge(0, 1, 0);
    commit(1);
    assertThat(notices).isZero();
  }
}
