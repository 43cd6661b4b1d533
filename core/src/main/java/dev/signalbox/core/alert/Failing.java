package dev.signalbox.core.alert;

/**
 * A series of a job's runs that have failed, or have had the same warning.
 *
 * @param group separates a job's series by key, parameters, backfill or warning; may be empty
 * @param sinceMs when the first run failed, wall time
 * @param runs how many have failed since
 * @param toldMs when the last alert was sent, or the warning last occurred; wall time
 * @param tick the last run's scheduled time; empty if it had none, and from feature level 7 on
 * @param lastRun 0 below feature level 7
 * @param untold how many other pieces of work have failed since the last alert
 * @param dueMs when an alert counts those, in log entry time
 */
public record Failing(
    String job,
    String group,
    long sinceMs,
    int runs,
    long toldMs,
    String tick,
    long lastRun,
    int untold,
    long dueMs) {
  /** A nightly job alerts on every failure, and a constantly failing job twice a day. */
  public static final long REMINDER_INTERVAL_MS = 12 * 3_600_000;

  public Failing(String job, String group, long sinceMs, int runs, long toldMs, String tick) {
    this(job, group, sinceMs, runs, toldMs, tick, 0, 0, 0);
  }

  /** Builds a map key under which all failure streaks of a job sort together. */
  static String name(String job, String group) {
    return group.isEmpty() ? job : job + "\n" + group;
  }

  String name() {
    return name(job, group);
  }

  /** A map key that sorts by {@link #dueMs}. */
  String dueName() {
    return Long.toString(Long.MAX_VALUE / 2 + dueMs) + name();
  }

  Failing again(long clockMs, String lastTick) {
    long alertedMs = clockMs - toldMs >= REMINDER_INTERVAL_MS ? clockMs : toldMs;
    return new Failing(job, group, sinceMs, runs + 1, alertedMs, lastTick);
  }

  public Failing told(long clockMs) {
    return new Failing(job, group, sinceMs, runs, clockMs, "", lastRun, 0, 0);
  }
}
