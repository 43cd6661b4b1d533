package dev.signalbox.server.platform.runtime;

import dev.signalbox.worker.background.Scheduler;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread for what is done again and again, or after a while, and never takes long. A failure of
 * one round does not end the rounds, but an {@link Error} stops the program ({@link FatalErrors}).
 */
public final class Ticker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Ticker.class);

  /** Something that may fail and is tried again with the next round. */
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

  /** The same, with the first round at once. */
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
   * A delay of about one period that ends at a multiple of it. Rounds then fall together, and an
   * idle server wakes up less often.
   */
  public static long aligned(long periodMs) {
    long pastMs = Math.floorMod(System.nanoTime() / 1_000_000, periodMs);
    return (pastMs <= periodMs / 2 ? periodMs : 2 * periodMs) - pastMs;
  }

  /** Each round says after how many milliseconds the next one is; after a failure it is this. */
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
    // The start fails with that message anyway.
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
