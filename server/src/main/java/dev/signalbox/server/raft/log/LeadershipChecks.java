package dev.signalbox.server.raft.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The leader's side of ReadIndex (Raft dissertation, section 6.4); see {@link
 * Group#confirmLeadership}. Checks are numbered. A request to a follower answers all checks that
 * had started when it was sent, so concurrent checks share one round of heartbeats. Thread-safe.
 */
public final class LeadershipChecks {
  private static final long NOT_LEADING = -1;

  /** Every Nth check asks all followers instead of the last quorum, to find the fastest. */
  private static final int ASK_ALL_EVERY = 16;

  private record Check(long number, long commitIndex, CompletableFuture<Void> confirmed) {}

  private final String self;
  private final Supplier<List<List<String>>> voterSets;
  private final ArrayDeque<Check> pending = new ArrayDeque<>();

  /** The number of the latest leadership check that each follower has answered in this term. */
  private final Map<String, Long> answered = new HashMap<>();

  private long lastConfirmed;
  private long term = NOT_LEADING;
  private long appliedIndex;
  private volatile long latest;

  /**
   * @param voterSets the ids of the voters; during a membership change, the old and the new set.
   *     Must not block.
   */
  public LeadershipChecks(String self, Supplier<List<List<String>>> voterSets) {
    this.self = self;
    this.voterSets = voterSets;
  }

  /** Called when this member is the leader and has applied the first entry of its term. */
  public void lead(long newTerm) {
    reset(newTerm);
  }

  /** Fails the pending checks. */
  public void stepDown() {
    reset(NOT_LEADING);
  }

  private void reset(long newTerm) {
    List<Check> failed;
    synchronized (this) {
      term = newTerm;
      answered.clear();
      lastConfirmed = 0;
      failed = List.copyOf(pending);
      pending.clear();
    }
    failed.forEach(check -> check.confirmed.completeExceptionally(notLeader()));
  }

  /**
   * Starts a leadership check. The caller must ensure that each follower is sent a request.
   *
   * @param currentTerm this member's term; the check fails unless it is the leader in that term
   */
  public CompletionStage<Void> start(long currentTerm, long commitIndex) {
    CompletableFuture<Void> confirmed = new CompletableFuture<>();
    synchronized (this) {
      if (currentTerm != term) {
        return CompletableFuture.failedStage(notLeader());
      }
      long number = latest + 1;
      latest = number;
      pending.add(new Check(number, commitIndex, confirmed));
    }
    completeConfirmed();
    return confirmed;
  }

  /** The latest check number. Read it before sending a request, for {@link #accepted}. */
  public long latest() {
    return latest;
  }

  /** Whether a pending check is newer than the given check number. */
  public synchronized boolean startedAfter(long number) {
    return !pending.isEmpty() && latest > number;
  }

  /**
   * Whether to send this follower an extra heartbeat to confirm leadership. Usually only the
   * followers that confirmed the last check get one. If one of those has failed, the regular
   * heartbeats to the others confirm the check.
   */
  public synchronized boolean isInQuorum(String follower) {
    return latest % ASK_ALL_EVERY == 0 || answered.getOrDefault(follower, 0L) >= lastConfirmed;
  }

  /** Records that a follower accepted this leader's request, sent at the given check number. */
  public void accepted(String follower, long requestTerm, long number) {
    synchronized (this) {
      if (requestTerm != term) {
        return;
      }
      answered.merge(follower, number, Math::max);
    }
    completeConfirmed();
  }

  /** This member has applied the log up to the index, including Raft's own entries. */
  public void applied(long index) {
    synchronized (this) {
      appliedIndex = index;
    }
    completeConfirmed();
  }

  private void completeConfirmed() {
    List<Check> confirmed;
    synchronized (this) {
      if (pending.isEmpty()) {
        return;
      }
      confirmed = new ArrayList<>();
      List<List<String>> sets = voterSets.get();
      while (!pending.isEmpty() && isConfirmed(pending.element(), sets)) {
        lastConfirmed = pending.element().number;
        confirmed.add(pending.remove());
      }
    }
    confirmed.forEach(check -> check.confirmed.complete(null));
  }

  private boolean isConfirmed(Check check, List<List<String>> sets) {
    for (List<String> voters : sets) {
      int votes = 0;
      for (String voter : voters) {
        votes += voter.equals(self) || answered.getOrDefault(voter, 0L) >= check.number ? 1 : 0;
      }
      if (2 * votes <= voters.size()) {
        return false;
      }
    }
    return check.commitIndex <= appliedIndex;
  }

  private static LogException notLeader() {
    return new LogException(LogException.Kind.NOT_LEADER, "this server is not the leader");
  }
}
