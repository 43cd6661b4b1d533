package dev.signalbox.sql.database;

import dev.signalbox.core.backoff.Backoff;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Handles SIGTERM: cancels the running statement, flushes the output, and exits with the signal's
 * exit code. Between programs, the process exits immediately.
 */
public final class Cancellation {
  private static final int GRACE_MS = 5_000;
  private static final int REPEAT_MS = 50;
  private static final int REPEAT_MS_MAX = 1_000;

  private final Thread program;
  private CountDownLatch finished = new CountDownLatch(0);

  /** Newest first. A copy runs statements on its target while the source query still runs. */
  private final Deque<Running> running = new ArrayDeque<>();

  private final CountDownLatch asked = new CountDownLatch(1);
  private volatile boolean ofStatement;

  private Cancellation(Thread program) {
    this.program = program;
  }

  /** Installs a shutdown hook that cancels the current thread's program. */
  public static Cancellation ofProcess() {
    Cancellation cancellation = new Cancellation(Thread.currentThread());
    Runtime.getRuntime()
        .addShutdownHook(Thread.ofPlatform().name("cancel").unstarted(cancellation::cancel));
    return cancellation;
  }

  /** Whether the whole program has been cancelled. */
  public boolean ofProgram() {
    return asked.getCount() == 0;
  }

  /** Whether the program or its current statement has been cancelled. */
  public boolean cancelled() {
    return ofStatement || ofProgram();
  }

  /** Waits until the program is cancelled or the time has passed; returns true if cancelled. */
  public boolean await(long timeoutMs) {
    try {
      return asked.await(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      // Only a cancellation interrupts this thread, so report the program as cancelled.
      return true;
    }
  }

  /** Cancels only the current statement, whether it is running or waiting for the database lock. */
  public synchronized void cancelStatement() {
    ofStatement = true;
    cancelOnce();
  }

  /** Clears the statement's cancellation. Called by the program's thread. */
  public synchronized void nextStatement() {
    ofStatement = false;
    if (!ofProgram()) {
      // Clear an interrupt that was meant for the previous statement.
      Thread.interrupted();
    }
  }

  @FunctionalInterface
  public interface Running {
    void cancel() throws SQLException;
  }

  public synchronized void started(Running statement) {
    running.push(statement);
  }

  public synchronized void ended() {
    running.pollFirst();
  }

  /** Marks the start of a program, which the shutdown hook then waits for. */
  public synchronized void begin() {
    finished = new CountDownLatch(1);
  }

  /** Marks the end of the program, and releases the shutdown hook. */
  public synchronized void end() {
    finished.countDown();
  }

  private synchronized CountDownLatch finished() {
    return finished;
  }

  private void cancel() {
    CountDownLatch end = finished();
    if (end.getCount() == 0) {
      return;
    }
    try {
      Backoff backoff = new Backoff(REPEAT_MS, REPEAT_MS_MAX, Math::random);
      for (long waitedMs = 0; waitedMs < GRACE_MS; ) {
        long repeatMs = backoff.nextMs();
        asked.countDown();
        cancelOnce();
        // Repeat, because a statement that is about to start misses the first cancellation. Back
        // off, because some databases open a connection for each one.
        if (end.await(repeatMs, TimeUnit.MILLISECONDS)) {
          return;
        }
        waitedMs += repeatMs;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Sends one cancellation, which a statement that is about to start can miss. */
  private synchronized void cancelOnce() {
    if (running.isEmpty()) {
      program.interrupt(); // The thread may be waiting for the database lock.
      return;
    }
    running.forEach(Cancellation::cancelIfRunning);
  }

  private static void cancelIfRunning(Running statement) {
    try {
      statement.cancel();
    } catch (SQLException e) {
      // The statement has just ended, and cancelled() is checked before the next one starts.
    }
  }
}
