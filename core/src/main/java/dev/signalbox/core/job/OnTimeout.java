package dev.signalbox.core.job;

/** How a task ends when its time is up. Ordinals are part of the disk format. */
public enum OnTimeout {
  FAIL,
  SKIP,
  /** Only for tasks that wait. An approval then outputs the default values of its form. */
  SUCCEED
}
