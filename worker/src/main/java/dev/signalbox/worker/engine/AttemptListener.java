package dev.signalbox.worker.engine;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Outcome;

/**
 * Receives an engine's attempt events. Calls for one attempt are ordered and never concurrent, but
 * may be repeated after a reconnection or restart. Implementations must not block or throw. Times
 * are wall time in epoch milliseconds.
 */
public interface AttemptListener {
  /** Tells users why the attempt has not started. Each call is logged: report only changes. */
  default void waiting(AttemptKey key, String why) {}

  void started(AttemptKey key, long startedMs);

  /** Reports that the attempt's output file has at least this many bytes of complete records. */
  void output(AttemptKey key, long bytes);

  /**
   * Reports that the attempt and all its processes have ended, and its output file is complete.
   * {@code outputBytes} is the file's length, or 0 if there is no file.
   */
  void ended(AttemptKey key, Outcome outcome, long outputBytes, long endedMs);

  /** Reports that an attempt has just ended, without an output file. */
  default void ended(AttemptKey key, Outcome outcome) {
    ended(key, outcome, 0, System.currentTimeMillis());
  }
}
