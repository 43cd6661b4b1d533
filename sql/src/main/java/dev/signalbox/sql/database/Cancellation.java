package dev.signalbox.sql.database;

import dev.signalbox.core.backoff.Backoff;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Ends the program when the system asks for it (SIGTERM): the running statement is cancelled, what
 * is written already is flushed, and the process ends with the signal's own code. Between two
 * programs it ends at once.
 */
public final class Cancellation {
  private static final int GRACE_MS = 5_000;
  private static final int REPEAT_MS = 50;
  private static final int REPEAT_MS_MAX = 1_000;

  private final Thread program;
  private CountDownLatch finished = new CountDownLatch(0);

  /** A copy runs statements on its target while its query runs. */
  private final Deque<Running> running = new ArrayDeque<>();

  private final CountDownLatch asked = new CountDownLatch(1);
  private volatile boolean ofStatement;

  private Cancellation(Thread program) {
    this.program = program;
  }

  /** Watches for the end of the process on behalf of the current thread. */
  public static Cancellation ofProcess() {
    Cancellation cancellation = new Cancellation(Thread.currentThread());
    Runtime.getRuntime()
        .addShutdownHook(Thread.ofPlatform().name("cancel").unstarted(cancellation::cancel));
    return cancellation;
  }

  /** Whether the program shall end. */
  public boolean ofProgram() {
    return asked.getCount() == 0;
  }

  /** Whether what runs shall end: the program, or its statement alone. */
  public boolean cancelled() {
    return ofStatement || ofProgram();
  }

  /** Waits until the program is cancelled or the time has passed; returns true if cancelled. */
  public boolean await(long timeoutMs) {
    try {
      return asked.await(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      // Only a cancellation interrupts this thread.
      return true;
    }
  }

  /** Ends the statement that runs or waits for its turn, and not the program. */
  public synchronized void cancelStatement() {
    ofStatement = true;
    cancelOnce();
  }

  /** The next statement is not cancelled: called by the program's own thread. */
  public synchronized void nextStatement() {
    ofStatement = false;
    if (!ofProgram()) {
      // It was for the wait of the one before.
      Thread.interrupted();
    }
  }

  /** What can be cancelled. */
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

  /** A program begins. */
  public synchronized void begin() {
    finished = new CountDownLatch(1);
  }

  /** Nothing is left to wait for. */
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
        // Again and again: a statement that is just about to start would not notice the first. Ever
        // later, for some databases take a connection for each.
        if (end.await(repeatMs, TimeUnit.MILLISECONDS)) {
          return;
        }
        waitedMs += repeatMs;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A statement that is just about to start does not notice. */
  private synchronized void cancelOnce() {
    if (running.isEmpty()) {
      program.interrupt(); // It may be waiting for its turn at the database.
      return;
    }
    running.forEach(Cancellation::cancelIfRunning);
  }

  private static void cancelIfRunning(Running statement) {
    try {
      statement.cancel();
    } catch (SQLException e) {
      // It has just ended by itself; the program sees `cancelled` before the next one.
    }
  }
}
