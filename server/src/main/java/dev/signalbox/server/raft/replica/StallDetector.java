package dev.signalbox.server.raft.replica;

import dev.signalbox.server.raft.log.Group;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the state's lock is not released, or that committed entries are not applied. Raft's
 * heartbeats need neither, so they do not show it. Its methods never wait for that lock.
 *
 * <p>It counts checks instead of time, so that a pause of the whole process is not a stall.
 */
public final class StallDetector {
  private static final Logger LOG = LoggerFactory.getLogger(StallDetector.class);

  /** A server is stalled after this many consecutive checks without progress. */
  private static final int CHECKS = 4;

  private final Group group;
  private final LongSupplier applied;
  private final Runnable takeLock;
  private final Executor blocking;
  private final AtomicBoolean waitsForLock = new AtomicBoolean();
  private final AtomicLong stalls = new AtomicLong();
  private long lastCommitted;
  private volatile long lastApplied;
  private volatile int failedChecks;

  /** {@code applied} gives the last applied log index, including Raft's own entries. */
  public StallDetector(Group group, LongSupplier applied, Runnable takeLock, Executor blocking) {
    this.group = group;
    this.applied = applied;
    this.takeLock = takeLock;
    this.blocking = blocking;
  }

  /** The interval that detects a stall after a quarter of the lease, but after 1 to 4 s. */
  public static long intervalMs(Duration lease) {
    return Math.clamp(lease.toMillis() / 4 / CHECKS, 250, 1_000);
  }

  /** Called periodically, by one thread. */
  public void check() {
    long index = applied.getAsLong();
    boolean stuck = waitsForLock.get() || (index == lastApplied && index < lastCommitted);
    lastApplied = index;
    lastCommitted = group.position().commitIndex();
    int failed = stuck ? failedChecks + 1 : 0;
    if (failed == CHECKS) {
      stalls.incrementAndGet();
      LOG.warn("event=state-stalled applied_index={} commit_index={}", index, lastCommitted);
    } else if (!stuck && isStalled()) {
      LOG.info("event=state-resumed applied_index={}", index);
    }
    failedChecks = failed;
    group.setStalled(isStalled());
    if (waitsForLock.compareAndSet(false, true)) {
      blocking.execute(
          () -> {
            takeLock.run();
            waitsForLock.set(false);
          });
    }
  }

  public boolean isStalled() {
    return failedChecks >= CHECKS;
  }

  /** The number of stalls since this server started. */
  public long stalls() {
    return stalls.get();
  }

  /** The last applied index, or 0 if the latest check found no progress. */
  public long healthyIndex() {
    return failedChecks == 0 ? applied.getAsLong() : 0;
  }

  /** Whether this server is stalled, and one with this {@link #healthyIndex} is past the cause. */
  public boolean shouldYieldTo(long healthyIndex) {
    return isStalled()
        && healthyIndex >= Math.clamp(group.position().commitIndex(), 1, lastApplied + 1);
  }
}
