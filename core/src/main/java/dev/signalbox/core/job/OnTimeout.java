package dev.signalbox.core.job;

/** How a task ends when its time is up. Ordinals are part of the disk format. */
public enum OnTimeout {
  FAIL,
  SKIP,
  /**
   * The task succeeds. Only allowed for tasks that wait. An approval task then outputs the default
   * values of its form.
   */
  SUCCEED
}
