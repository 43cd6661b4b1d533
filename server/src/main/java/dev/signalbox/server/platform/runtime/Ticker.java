package dev.signalbox.server.platform.runtime;

import dev.signalbox.worker.background.Scheduler;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread for short periodic or delayed tasks. An exception does not cancel later rounds, but an
 * {@link Error} stops the program ({@link FatalErrors}).
 */
public final class Ticker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Ticker.class);

  /** One execution of a periodic task. After a failure, the next one still runs. */
  @FunctionalInterface
  public interface Round {
    void run() throws Exception;
  }

  private final ScheduledExecutorService thread;

  public Ticker(String name) {
    thread = new Scheduler(name);
  }

  public void every(long periodMs, Round round) {
    every(periodMs, periodMs, round);
  }

  /** Runs a task immediately, and then periodically. */
  public void nowAndEvery(long periodMs, Round round) {
    every(0, periodMs, round);
  }

  private void every(long firstMs, long periodMs, Round round) {
    later(
        () -> {
          try {
            safely(round);
          } finally {
            every(aligned(periodMs), periodMs, round);
          }
        },
        firstMs);
  }

  /**
   * A delay of about one period that ends at a multiple of it. Periodic tasks then coincide, and an
   * idle server wakes up less often.
   */
  public static long aligned(long periodMs) {
    long pastMs = Math.floorMod(System.nanoTime() / 1_000_000, periodMs);
    return (pastMs <= periodMs / 2 ? periodMs : 2 * periodMs) - pastMs;
  }

  /** Repeats a task that returns its next delay in ms. A failure waits for {@code periodMs}. */
  public void again(Callable<Long> round, long periodMs) {
    again(round, periodMs, periodMs);
  }

  private void again(Callable<Long> round, long nextMs, long periodMs) {
    later(
        () -> {
          long afterMs = periodMs;
          try {
            afterMs = round.call();
          } catch (Exception e) {
            report(e);
          } finally {
            again(round, afterMs, periodMs);
          }
        },
        nextMs);
  }

  public void later(Runnable what, long delayMs) {
    try {
      var _ = thread.schedule(() -> safely(what::run), delayMs, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException closed) {
      LOG.debug("event=closed action=drop");
    }
  }

  private static void report(Exception failure) {
    // A failure to listen is not logged here, because startup reports it.
    if (!(failure.getCause() instanceof CannotListenException)) {
      LOG.warn("event=round-failed", failure);
    }
  }

  private static void safely(Round round) {
    try {
      round.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Exception e) {
      report(e);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
