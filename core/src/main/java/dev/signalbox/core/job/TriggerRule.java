package dev.signalbox.core.job;

import java.util.Locale;

/**
 * When a task starts, by what has become of the tasks that it needs. Ordinals are part of the disk
 * format: add at the end only.
 */
public enum TriggerRule {
  /** All have succeeded. Is skipped as soon as one has not. */
  ALL_SUCCEEDED,
  /** All have ended, in whatever way. */
  ALL_DONE,
  /** All have ended, and one has failed, or was skipped for a failure before it. */
  ANY_FAILED,
  /** All have ended, and none has failed; some may have been skipped for other reasons. */
  NONE_FAILED,
  /** As {@link #ALL_DONE}, also when the run is cancelled or has timed out. */
  ALWAYS,
  /** All have failed, or were skipped because of a failure. */
  ALL_FAILED,
  /** All were skipped, and none because of a failure. */
  ALL_SKIPPED,
  /** All have ended, and one has succeeded. */
  ANY_SUCCEEDED,
  /** All have ended, and none was skipped, except because of a failure. */
  NONE_SKIPPED,
  /** One has succeeded. The others may still run. */
  FIRST_SUCCEEDED,
  /** One has failed, or was skipped because of a failure. The others may still run. */
  FIRST_FAILED,
  /** One has run to its end. The others may still run. */
  FIRST_DONE;

  public boolean startsEarly() {
    return compareTo(FIRST_SUCCEEDED) >= 0;
  }

  /** Whether it can be one of several rules of a task. */
  public boolean combines() {
    return this == ANY_FAILED
        || this == NONE_FAILED
        || this == ANY_SUCCEEDED
        || this == NONE_SKIPPED;
  }

  /** The word for it in job files. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
