package dev.signalbox.core.job;

/**
 * A job's limit on concurrent runs, and the times after which a run is late.
 *
 * @param key the concurrency key, which may refer to parameters such as {@code ${params.customer}}.
 *     The limit applies per resolved key; if empty, to the whole job
 * @param atMost the maximum number of concurrent runs; 0 is no limit
 * @param whenFull what happens to a new run at the limit
 * @param expectedMs the expected maximum duration from the run's start; 0 if unset
 * @param deadlineMs the deadline, from when the run was due or submitted; 0 is none
 */
public record RunLimits(
    String key, int atMost, WhenFull whenFull, long expectedMs, long deadlineMs) {
  public static final RunLimits NONE = new RunLimits("", 0, WhenFull.WAIT);

  public static final int KEY_BYTES_MAX = 1_024;

  /** Ordinals are part of the disk format: add at the end only. */
  public enum WhenFull {
    /** The new run waits until another one has ended. */
    WAIT,
    /** The oldest existing run is cancelled. */
    REPLACE,
    /** The new run is rejected. */
    REFUSE
  }

  /** Whether the key refers only to parameters. Other values are unknown until the run starts. */
  public static boolean isKey(String key) {
    return !key.replace("${params.", "").contains("${");
  }

  public RunLimits(String key, int atMost, WhenFull whenFull) {
    this(key, atMost, whenFull, 0, 0);
  }

  public RunLimits withTimes(long expected, long deadline) {
    return new RunLimits(key, atMost, whenFull, expected, deadline);
  }

  public boolean isNone() {
    return equals(NONE);
  }

  public boolean limitsConcurrency() {
    return atMost > 0;
  }
}
