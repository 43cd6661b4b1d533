package dev.signalbox.sqlflow;

import dev.signalbox.core.run.RunId;
import dev.signalbox.server.rpc.Caller;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * Tracks SQLFlow clients between fetches. It cancels the run of a client that disconnected, and
 * renews the run's lease while a client decodes many rows. A new fetch resets both.
 */
final class ClientActivity {
  /** A low estimate of the decoding speed of SQLFlow clients, which use pure-Python protobuf. */
  private static final long ROWS_PER_SECOND = 1_000;

  private final SqlFlowLimits limits;
  private final BiConsumer<Caller, RunId> renew;
  private final BiConsumer<Caller, RunId> cancel;
  private final Executor blocking;

  /** For each run whose client is between fetches, an id of that gap, to detect stale timers. */
  private final ConcurrentHashMap<RunId, Long> absent = new ConcurrentHashMap<>();

  private final AtomicLong numbers = new AtomicLong();

  ClientActivity(
      SqlFlowLimits limits,
      BiConsumer<Caller, RunId> renew,
      BiConsumer<Caller, RunId> cancel,
      Executor blocking) {
    this.limits = limits;
    this.renew = renew;
    this.cancel = cancel;
    this.blocking = blocking;
  }

  /** Invalidates the run's pending cancellation or renewal, because a new fetch arrived. */
  void end(RunId run) {
    absent.remove(run);
  }

  /** Cancels the run after a grace period, unless the disconnected client fetches again. */
  void hungUp(Caller client, RunId run) {
    Long absence = begin(run);
    later(
        limits.hangUpGrace(),
        () -> {
          if (absent.remove(run, absence)) {
            cancel.accept(client, run);
          }
        });
  }

  /** Keeps the run's lease alive for as long as the client needs to decode the rows. */
  void busy(Caller client, RunId run, long rows) {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(rows / ROWS_PER_SECOND);
    renewUntil(client, run, begin(run), until);
  }

  private Long begin(RunId run) {
    Long absence = numbers.incrementAndGet();
    absent.put(run, absence);
    return absence;
  }

  private void renewUntil(Caller client, RunId run, Long absence, long untilNs) {
    if (untilNs - System.nanoTime() <= 0) {
      absent.remove(run, absence);
    } else if (absence.equals(absent.get(run))) {
      renew.accept(client, run);
      later(limits.lease().dividedBy(4), () -> renewUntil(client, run, absence, untilNs));
    }
  }

  private void later(Duration delay, Runnable work) {
    CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, blocking)
        .execute(work);
  }
}
