package dev.signalbox.core.schedule;

import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Window;
import java.util.List;
import java.util.Optional;

/** What scheduled times and backfills wait for. */
public class ScheduleRules {
  /**
   * Windows are compared only for a job that declares one. The default window ends at the
   * scheduled time, so it would overlap the next upstream run's, and delay the job by almost a
   * period.
   */
  public Dependency dependency(Tick tick, Schedule schedule) {
    return new Dependency(
        tick, schedule.window().model() == Window.Model.CALENDAR && Dependency.hasWindow(tick));
  }

  /** The record of a tick that has started this run. */
  public Plan.Undone undone(Tick tick, long run) {
    return new Plan.Undone(tick.timeMs(), run, tick.fromMs(), tick.toMs());
  }

  /** Describes the job's own earlier run that its next tick waits for. */
  public Optional<String> lacksLast(Plan plan) {
    return plan.lacksLast();
  }

  /** The datasets that a backfill of the job waits for. */
  public List<String> backfillInputs(Schedule schedule) {
    return schedule.isNone()
        ? schedule.datasets().trigger().datasets()
        : schedule.datasets().after();
  }

  /** Whether a backfill run and a triggered run of the same window wait for each other. */
  public boolean serializesWindows() {
    return true;
  }

  /** Whether the time of resuming a job is recorded, so that earlier ticks count as missed. */
  public boolean recordsResume() {
    return true;
  }
}
