package dev.signalbox.server.raft.replica;

import dev.signalbox.server.raft.log.Group;
import dev.signalbox.worker.background.Uncaught;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The read barrier, by ReadIndex: ask the leader for its index, and wait until it is applied here.
 * One request is in flight at a time, and the reads that arrive meanwhile share the next one. The
 * clock only decides when to give up.
 */
final class ReadRounds implements ReadBarrier {
  private static final long CHECK_MS = 25;
  private static final long CUT_OFF_NS = 5_000_000_000L;
  private static final CompletableFuture<Boolean> PASSED = CompletableFuture.completedFuture(true);
  private static final CompletableFuture<Boolean> FAILED = CompletableFuture.completedFuture(false);

  /** Reads with the same timeout that arrived together. */
  private static final class Batch {
    private final CompletableFuture<Boolean> passed = new CompletableFuture<>();
    private final Duration timeout;
    private final long deadlineNs;
    private boolean open = true;
    private boolean hasIndex;

    Batch(Duration timeout, long deadlineNs) {
      this.timeout = timeout;
      this.deadlineNs = deadlineNs;
    }
  }

  /** A request for the read index. It serves only reads that arrived before it was sent. */
  private static final class Request {
    private final Optional<Group.Member> leader;
    private final List<Batch> batches;

    Request(Optional<Group.Member> leader, List<Batch> batches) {
      this.leader = leader;
      this.batches = batches;
    }
  }

  private final Group group;
  private final BooleanSupplier onlyServer;
  private final Supplier<CompletionStage<Long>> readIndex;
  private final AppliedIndex applied;
  private final Timers timers;
  private final List<Batch> waiting = new ArrayList<>();
  private @Nullable Request inFlight;
  private boolean timerSet;
  private volatile long leaderSeenNs;

  /**
   * @param onlyServer whether no other server can have or show a change that this one lacks
   * @param readIndex asks the current leader once
   */
  ReadRounds(
      Group group,
      BooleanSupplier onlyServer,
      Supplier<CompletionStage<Long>> readIndex,
      AppliedIndex applied,
      Timers timers) {
    this.group = group;
    this.onlyServer = onlyServer;
    this.readIndex = readIndex;
    this.applied = applied;
    this.timers = timers;
    this.leaderSeenNs = timers.nanos();
  }

  @Override
  public CompletableFuture<Boolean> pass(Duration timeout) {
    if (onlyServer.getAsBoolean()) {
      return PASSED;
    }
    Batch batch;
    synchronized (this) {
      for (Batch each : waiting.reversed()) {
        if (each.open && each.timeout.equals(timeout)) {
          return each.passed;
        }
      }
      long remainingNs = timeout.toNanos() - (timeout.equals(READ_TIMEOUT) ? leaderlessNs() : 0);
      if (remainingNs <= 0) {
        return FAILED;
      }
      batch = new Batch(timeout, timers.nanos() + remainingNs);
      waiting.add(batch);
      setTimer();
    }
    sendRequest();
    return batch.passed;
  }

  @Override
  public boolean cutOff() {
    return leaderlessNs() > CUT_OFF_NS;
  }

  /** Must also be called periodically, because only it records when a leader was last known. */
  long leaderlessNs() {
    long nowNs = timers.nanos();
    if (group.leader().isPresent()) {
      leaderSeenNs = nowNs;
    }
    return nowNs - leaderSeenNs;
  }

  private void sendRequest() {
    Request request;
    synchronized (this) {
      if (inFlight != null) {
        return;
      }
      List<Batch> batches = waiting.stream().filter(batch -> !batch.hasIndex).toList();
      if (batches.isEmpty()) {
        return;
      }
      batches.forEach(batch -> batch.open = false);
      request = new Request(group.leader(), batches);
      inFlight = request;
    }
    Uncaught.watch(readIndex.get().whenComplete((index, _) -> answered(request, index)));
  }

  /** The index is null if the request failed, in which case the timer sends another. */
  private void answered(Request request, @Nullable Long index) {
    synchronized (this) {
      if (request.equals(inFlight)) {
        inFlight = null;
      }
      if (index == null) {
        return;
      }
      request.batches.forEach(batch -> batch.hasIndex = true);
    }
    // Resume the reads on another thread, because this one belongs to Raft or the network.
    Uncaught.watch(applied.await(index).thenRun(() -> timers.later(() -> release(request), 0)));
    sendRequest();
  }

  private void release(Request request) {
    synchronized (this) {
      waiting.removeAll(request.batches);
    }
    request.batches.forEach(batch -> batch.passed.complete(true));
  }

  private void setTimer() {
    if (!timerSet && !waiting.isEmpty()) {
      timerSet = true;
      timers.later(this::onTimer, CHECK_MS);
    }
  }

  private void onTimer() {
    List<Batch> late;
    synchronized (this) {
      long nowNs = timers.nanos();
      late = waiting.stream().filter(batch -> nowNs - batch.deadlineNs >= 0).toList();
      waiting.removeAll(late);
      // A batch has one deadline, so a read that joined late would time out early.
      waiting.forEach(batch -> batch.open = false);
      Request request = inFlight;
      if (request != null && (!request.leader.equals(group.leader()) || !late.isEmpty())) {
        // Allows a new request, because a frozen former leader would never answer this one.
        inFlight = null;
      }
      timerSet = false;
      setTimer();
    }
    late.forEach(batch -> batch.passed.complete(false));
    sendRequest();
  }
}
