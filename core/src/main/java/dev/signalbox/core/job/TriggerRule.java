package dev.signalbox.core.job;

import java.util.Locale;

/**
 * When a task starts, based on the outcomes of its dependencies. Ordinals are part of the disk
 * format: add at the end only.
 */
public enum TriggerRule {
  /** All dependencies succeeded. The task is skipped as soon as one ends otherwise. */
  ALL_SUCCEEDED,
  /** All dependencies ended, with any outcome. */
  ALL_DONE,
  /** All dependencies ended, and at least one failed or was skipped because of a failure. */
  ANY_FAILED,
  /** All dependencies ended, and none failed. Some may have been skipped for other reasons. */
  NONE_FAILED,
  /** As {@link #ALL_DONE}, also when the run is cancelled or has timed out. */
  ALWAYS,
  /** All dependencies failed, or were skipped because of a failure. */
  ALL_FAILED,
  /** All dependencies were skipped, and none because of a failure. */
  ALL_SKIPPED,
  /** All dependencies ended, and at least one succeeded. */
  ANY_SUCCEEDED,
  /** All dependencies ended, and none was skipped, except because of a failure. */
  NONE_SKIPPED,
  /** One dependency succeeded. The others may still run. */
  FIRST_SUCCEEDED,
  /** One dependency failed, or was skipped because of a failure. The others may still run. */
  FIRST_FAILED,
  /** One dependency ran to its end. The others may still run. */
  FIRST_DONE;

  public boolean startsEarly() {
    return compareTo(FIRST_SUCCEEDED) >= 0;
  }

  /** Whether this rule can be combined with other rules. */
  public boolean combines() {
    return this == ANY_FAILED
        || this == NONE_FAILED
        || this == ANY_SUCCEEDED
        || this == NONE_SKIPPED;
  }

  /** The spelling in job files. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
