package dev.signalbox.server.service.output;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.raft.replica.Wakeups;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Waits for changes and output of one run. The reader alternates between reading and waiting. The
 * first wait only subscribes and returns, so that nothing is missed between a read and a wait. Used
 * by one thread.
 */
final class RunWatch implements AutoCloseable {
  private static final long RENEWAL_MS_MIN = 20;

  /** Bounds the number of readers that wait at the same time. */
  record Limit(Semaphore free, int max) {
    Limit(int max) {
      this(new Semaphore(max), max);
    }
  }

  private final ReplicatedState replica;
  private final RunId run;
  private final Presence client;
  private final @Nullable Limit limit;
  private Wakeups.@Nullable Waiter waiter;

  RunWatch(ReplicatedState replica, RunId run, Presence client, @Nullable Limit limit) {
    this.replica = replica;
    this.run = run;
    this.client = client;
    this.limit = limit;
  }

  /** Whether the client has left, or the server is stopping. */
  boolean isOver() {
    return client.left() || replica.wakeups().closed();
  }

  /** Waits, unless the deadline has passed or {@link #isOver}. Returns whether to read again. */
  boolean awaitUntil(long deadlineNs) throws InterruptedException {
    long leftNs = deadlineNs - System.nanoTime();
    if (leftNs <= 0 || isOver()) {
      return false;
    }
    await(Duration.ofNanos(leftNs));
    return true;
  }

  /**
   * Waits for a change, or throws if too many readers wait. Returns early enough for the next read
   * to renew the run's fetch lease, which shows that a client is attached.
   */
  void await(Duration timeout) throws InterruptedException {
    if (waiter == null) {
      if (limit != null && !limit.free().tryAcquire()) {
        throw new ServiceException(
            ErrorCode.TOO_MANY_FETCHES,
            "the limit of %s waiting fetches is reached; fetch without `wait`, or retry later"
                .formatted(limit.max()));
      }
      waiter = replica.wakeups().listen(run);
      client.wakeOnDisconnect(waiter);
      return;
    }
    long leaseMs = replica.live(run).map(live -> live.submission().fetchTimeoutMs()).orElse(0L);
    Duration renewal = Duration.ofMillis(Math.max(RENEWAL_MS_MIN, leaseMs / 4));
    waiter.await(leaseMs > 0 && renewal.compareTo(timeout) < 0 ? renewal : timeout);
  }

  @Override
  public void close() {
    if (waiter != null) {
      waiter.close();
      if (limit != null) {
        limit.free().release();
      }
    }
  }
}
