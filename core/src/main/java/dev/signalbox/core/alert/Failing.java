package dev.signalbox.core.alert;

/**
 * A series of failed runs of a job.
 *
 * @param group separates a job's failures by concurrency key or backfill; may be empty
 * @param sinceMs when the first run failed, wall time
 * @param runs how many have failed since
 * @param toldMs when the last alert was sent, wall time
 * @param tick the last run's scheduled time; empty if it had none
 */
public record Failing(String job, String group, long sinceMs, int runs, long toldMs, String tick) {
  /** A nightly job alerts on every failure, and a constantly failing job twice a day. */
  private static final long REMINDER_INTERVAL_MS = 12 * 3_600_000;

  /** Builds a map key under which all failure streaks of a job sort together. */
  static String name(String job, String group) {
    return group.isEmpty() ? job : job + "\n" + group;
  }

  String name() {
    return name(job, group);
  }

  Failing again(long clockMs, String lastTick) {
    long alertedMs = clockMs - toldMs >= REMINDER_INTERVAL_MS ? clockMs : toldMs;
    return new Failing(job, group, sinceMs, runs + 1, alertedMs, lastTick);
  }
}
