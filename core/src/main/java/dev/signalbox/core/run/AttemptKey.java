package dev.signalbox.core.run;

import dev.signalbox.core.job.Bounds;

/**
 * Identifies one attempt permanently. Engines derive the names of processes and containers from it,
 * so that those can be found again.
 *
 * @param fence grows with every assignment in the cluster; a report with another fence is ignored
 */
public record AttemptKey(RunId run, String task, int number, long fence) {
  public AttemptKey {
    Bounds.requireName("task", task);
    if (number < 1 || fence < 1) {
      throw new IllegalArgumentException("attempt number and fence are 1 or more");
    }
  }

  /** A readable form, such as {@code r42/extract/1}. */
  @Override
  public String toString() {
    return run + "/" + task + "/" + number;
  }
}
