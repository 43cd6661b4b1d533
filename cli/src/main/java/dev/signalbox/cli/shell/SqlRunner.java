package dev.signalbox.cli.shell;

import java.time.Duration;
import java.util.List;

/** Runs the prompt's statements, all on one connection. */
public interface SqlRunner {
  /** Runs and shows statements in order until one fails. Returns whether all succeeded. */
  boolean run(List<String> statements);

  /** Runs a query silently. Returns a limited number of rows, or none if it failed. */
  List<List<String>> query(String statement, Duration max);

  /**
   * Cancels the current {@link #run}, or the next one if it has not started. Another thread may
   * call this at any time between two inputs.
   */
  void cancel();

  /** Clears any pending {@link #cancel} before the next input is read. */
  void awaitsInput();

  /** Shows a message that is not part of a result. */
  void say(String line);
}
