package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.LeadershipChecks;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;

/**
 * The leader's view of its followers. A follower learns of a commit with the next entry or
 * heartbeat, up to 200 ms later. The leader therefore sends an extra heartbeat as a commit notice:
 * at once if a task or read is waiting, and otherwise after a short delay, in which the next entry
 * can make it unnecessary.
 */
final class Followers {
  static final Executor AFTER_NOTICE_DELAY =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  /** How long after a snapshot chunk the leader retains later entries for the follower. */
  private static final long CATCH_UP_NS = TimeUnit.SECONDS.toNanos(30);

  private record Transfer(long snapshotIndex, long lastChunkNs) {}

  private final Map<RaftPeerId, Transfer> transfers = new ConcurrentHashMap<>();
  private final Map<RaftPeerId, LogAppender> appenders = new ConcurrentHashMap<>();

  /** What a follower has acknowledged: its last entry, and the commit index that it was sent. */
  private record Position(long last, long commit) {}

  private final Map<RaftPeerId, Position> positions = new ConcurrentHashMap<>();

  /** For each follower, the latest leadership check number at the time of its last request. */
  private final Map<RaftPeerId, Long> asked = new ConcurrentHashMap<>();

  private final LeadershipChecks checks;
  private volatile long applied = -1;

  /** The highest log index whose commit must be announced to followers without delay. */
  private final AtomicLong due = new AtomicLong(-1);

  private final Executor delayed;
  private final AtomicBoolean timerSet = new AtomicBoolean();

  Followers(LeadershipChecks checks, Executor delayed) {
    this.delayed = delayed;
    this.checks = checks;
  }

  /** Replaces the follower's appender. Ratis creates new ones for each leadership. */
  LogAppender add(LogAppender appender) {
    positions.remove(appender.getFollowerId());
    appenders.put(appender.getFollowerId(), appender);
    return appender;
  }

  void chunkSent(RaftPeerId follower, long snapshotIndex) {
    transfers.put(follower, new Transfer(snapshotIndex, System.nanoTime()));
  }

  /**
   * The last log index that may be purged. Entries after a snapshot that is being sent are
   * retained. Otherwise, under load, the follower would need a new snapshot each time it finished
   * receiving one.
   */
  long purgeLimit() {
    transfers.values().removeIf(each -> System.nanoTime() - each.lastChunkNs > CATCH_UP_NS);
    // The snapshot's own last entry stays too: the next append refers to its term.
    return transfers.values().stream()
        .mapToLong(each -> each.snapshotIndex - 1)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * Resumes replication to members that Ratis has dropped. When a join times out, Ratis stops
   * sending not only to the joiner but also to every learner that was added in this term.
   *
   * @param silentMsMax members that have not answered for longer are skipped
   */
  void restartStopped(RaftServer.Division server, long silentMsMax) {
    synchronized (server) {
      if (!server.getInfo().isLeader()) {
        return;
      }
      for (LogAppender appender : List.copyOf(appenders.values())) {
        RaftPeerId id = appender.getFollowerId();
        if (!appender.isRunning()
            && server.getRaftConf().getPeer(id, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                != null
            && appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() <= silentMsMax) {
          appender.getLeaderState().restart(appender);
        }
      }
    }
  }

  /** See {@link Group#confirmLeadership}. */
  CompletionStage<Void> confirmLeadership(long term, long commitIndex) {
    CompletionStage<Void> confirmed = checks.start(term, commitIndex);
    announce(commitIndex);
    // Once leadership is confirmed, sends the commit index to the followers at once, because a read
    // on a follower waits until it has applied as much as the leader.
    return confirmed.thenRun(() -> appenders.values().forEach(this::announceCommitted));
  }

  private void announceCommitted(LogAppender appender) {
    urgent(appender.getRaftLog().getLastCommittedIndex());
    heartbeatIfDue(appender);
  }

  private void announce(long index) {
    urgent(index);
    appenders.values().forEach(this::heartbeatIfDue);
  }

  /** Announces this entry's commit to the followers as soon as it has been {@link #applied}. */
  void urgent(long index) {
    due.accumulateAndGet(index, Math::max);
  }

  /** Called before sending a request. Returns the leadership check number for {@link #accepted}. */
  long sending(RaftPeerId follower) {
    long number = checks.latest();
    asked.put(follower, number);
    return number;
  }

  void accepted(RaftPeerId follower, long term, long number) {
    checks.accepted(follower.toString(), term, number);
  }

  void applied(long index) {
    applied = index;
    for (LogAppender appender : appenders.values()) {
      if (index == appender.getRaftLog().getLastCommittedIndex()) {
        heartbeatIfDue(appender);
      }
    }
    setTimer();
  }

  private void setTimer() {
    long index = applied;
    if (due.get() < index && !appenders.isEmpty() && timerSet.compareAndSet(false, true)) {
      delayed.execute(
          () -> {
            timerSet.set(false);
            announce(index);
            setTimer();
          });
    }
  }

  /** Handles an append reply, and announces any commit that happened while it was in flight. */
  void appended(
      RaftPeerId follower, AppendEntriesRequestProto sent, AppendEntriesReplyProto reply) {
    LogAppender appender = appenders.get(follower);
    if (appender != null && reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS) {
      long has = sent.getPreviousLog().getIndex() + sent.getEntriesCount();
      positions.put(follower, new Position(has, Math.min(has, sent.getLeaderCommit())));
      heartbeatIfDue(appender);
    }
  }

  /**
   * Sends a heartbeat if one is needed to announce a commit or confirm leadership. Skips it if
   * entries are waiting for the follower, because sending them does both. Ratis would send the
   * heartbeat instead of the entries, so constant reads would starve writes.
   */
  private void heartbeatIfDue(LogAppender appender) {
    RaftPeerId follower = appender.getFollowerId();
    Position known = positions.get(follower);
    boolean checkDue =
        checks.startedAfter(asked.getOrDefault(follower, 0L))
            && checks.isInQuorum(follower.toString());
    if (known != null
        && (known.commit < Math.min(applied, due.get()) || checkDue)
        && known.last + 1 >= appender.getRaftLog().getNextIndex()) {
      appender.triggerHeartbeat();
    }
  }
}
