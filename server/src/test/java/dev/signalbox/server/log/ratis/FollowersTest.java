package dev.signalbox.server.log.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;

/** When a follower is told the commit index, and when it confirms the leader. */
final class FollowersTest {
  private static final RaftPeerId FOLLOWER = RaftPeerId.valueOf("n2");

  private final Followers followers = new Followers();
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
  void followerCountsOnlyUntilItCouldHaveStartedAnElection() {
    assertThat(followers.stillFollows(FOLLOWER, 0)).isFalse();
    followers.recognized(FOLLOWER, 0);
    long timeoutNs = Settings.ELECTION_MIN.toLong(TimeUnit.NANOSECONDS);
    assertThat(followers.stillFollows(FOLLOWER, timeoutNs - 1)).isTrue();
    assertThat(followers.stillFollows(FOLLOWER, timeoutNs)).isFalse();
  }

  @Test
  void nextEntryCarriesTheNotice() {
    lastIndex = 2;
    acknowledge(0, 1, 0);
    commit(1);
    assertThat(notices).isZero();
  }
}
