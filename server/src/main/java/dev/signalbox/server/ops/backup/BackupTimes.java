package dev.signalbox.server.ops.backup;

import dev.signalbox.api.v1.Check;
import dev.signalbox.core.backup.BackupPlan;
import dev.signalbox.core.backup.BackupProgress;
import dev.signalbox.core.setting.Settings;
import dev.signalbox.jobfile.schedule.CronRule;
import dev.signalbox.server.platform.metrics.Scrape;
import dev.signalbox.wire.doctor.Checks;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;

/** When the next scheduled backup is due, and whether an operator must look at the schedule. */
public record BackupTimes(BackupPlan plan, BackupProgress progress, long nowMs) {
  static final long NEVER = Long.MAX_VALUE;
  private static final long RETRY_MS_MIN = Duration.ofMinutes(5).toMillis();
  private static final long LATE_MS = Duration.ofHours(6).toMillis();
  private static final long CLOCK_SKEW_MS = Duration.ofHours(1).toMillis();

  public static BackupTimes of(Settings state, long nowMs) {
    return new BackupTimes(BackupPlan.of(state), BackupProgress.of(state), nowMs);
  }

  /** The first scheduled time that has no complete backup yet. */
  private long owedMs() {
    return after(Math.max(credible(plan.sinceMs()), credible(progress.storedMs())));
  }

  /** The time of the next backup. A failed or interrupted one has exponential backoff. */
  long nextMs() {
    long owedMs = plan.paused() ? NEVER : owedMs();
    long triedMs = credible(progress.triedMs());
    return triedMs < owedMs
        ? owedMs
        : Math.min(after(triedMs), triedMs + Math.max(RETRY_MS_MIN, triedMs - owedMs));
  }

  /** Ignores a timestamp far in the future, so that a wrong clock cannot stop the schedule. */
  private long credible(long timeMs) {
    return timeMs > nowMs + CLOCK_SKEW_MS ? 0 : timeMs;
  }

  private long after(long timeMs) {
    return plan.cron().isEmpty()
        ? NEVER
        : CronRule.parse(plan.cron())
            .after(Instant.ofEpochMilli(timeMs), ZoneId.of(plan.timezone()))
            .map(Instant::toEpochMilli)
            .orElse(NEVER);
  }

  /** Why the plan is not producing complete backups; empty if it is, or if there is none. */
  String problem() {
    if (plan.cron().isEmpty()) {
      return plan.location().isEmpty() ? "" : progress.error();
    }
    if (plan.paused()) {
      return "scheduled backups are paused, as after a restore; run: signalbox backup resume";
    }
    return (progress.error().isEmpty() && owedMs() < nowMs - LATE_MS)
        ? "the backup that was due at " + Instant.ofEpochMilli(owedMs()) + " has not finished"
        : progress.error();
  }

  /** For {@code signalbox doctor}; empty if there is neither a schedule nor a problem. */
  public Optional<Check> check() {
    String last =
        progress.lastMs() == 0
            ? "no complete backup yet"
            : "the last complete backup is " + Checks.span(ageMs()) + " old";
    return (plan.cron().isEmpty() && problem().isEmpty())
        ? Optional.empty()
        : Optional.of(
            problem().isEmpty()
                ? Checks.ok("backups", last)
                : Checks.warning(
                    "backups",
                    last + "; " + problem(),
                    plan.paused()
                        ? "Unless this cluster is a restore drill, run: signalbox backup resume"
                        : "Fix the cause, and run: signalbox backup start"));
  }

  private long ageMs() {
    return Math.max(0, nowMs - progress.lastMs());
  }

  public void metrics(Scrape scrape) {
    scrape.gauge(
        "signalbox_backup_age_seconds",
        "Time since the last complete backup began; +Inf without one.",
        progress.lastMs() == 0 ? Double.POSITIVE_INFINITY : ageMs() / 1_000.0);
    scrape.gauge(
        "signalbox_backup_failing",
        "1 if the configured backup has failed, or is incomplete, late or paused.",
        !problem().isEmpty());
  }
}
