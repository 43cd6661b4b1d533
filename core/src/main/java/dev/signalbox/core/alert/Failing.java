package dev.signalbox.core.alert;

/**
 * Runs of a job that have been failing.
 *
 * @param group tells apart the failures of one job, by concurrency key or backfill; may be empty
 * @param sinceMs when the first one failed, wall time
 * @param runs how many have failed since
 * @param toldMs when the last alert was sent, wall time
 * @param tick the scheduled time of the last one; empty if it had none
 */
public record Failing(String job, String group, long sinceMs, int runs, long toldMs, String tick) {
  /** A job that fails once a night alerts each time, and one that always fails twice a day. */
  private static final long TELL_AGAIN_MS = 12 * 3_600_000;

  /** Sorts the groups of a job next to each other. */
  static String name(String job, String group) {
    return group.isEmpty() ? job : job + "\n" + group;
  }

  String name() {
    return name(job, group);
  }

  Failing again(long clockMs, String lastTick) {
    long told = clockMs - toldMs >= TELL_AGAIN_MS ? clockMs : toldMs;
    return new Failing(job, group, sinceMs, runs + 1, told, lastTick);
  }
}
