package dev.signalbox.core.schedule;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Window;
import java.util.List;
import java.util.Optional;

/** Decides which runs and datasets a scheduled run or a backfill waits for. */
public class ScheduleRules {
  /**
   * Selects the upstream runs to wait for. Data intervals are compared only if the job declares
   * one. The default interval ends at the scheduled time, so it would overlap the interval of the
   * next upstream run, and delay the job by almost a period.
   */
  public Dependency dependency(Tick tick, Schedule schedule) {
    return new Dependency(
        tick, schedule.window().model() == Window.Model.CALENDAR && Dependency.hasWindow(tick));
  }

  public Plan.Undone undone(Tick tick, long run) {
    return new Plan.Undone(tick.timeMs(), run, tick.fromMs(), tick.toMs());
  }

  /** Describes the job's own earlier run that its next scheduled run waits for. */
  public Optional<String> lacksLast(Plan plan) {
    return plan.lacksLast();
  }

  /** The datasets that a backfill of the job waits for. */
  public List<String> backfillInputs(Schedule schedule) {
    return schedule.isNone()
        ? schedule.datasets().trigger().datasets()
        : schedule.datasets().after();
  }

  /** Whether a backfill run and a dataset-triggered run for one interval wait for each other. */
  public boolean serializesWindows() {
    return true;
  }

  /** Whether resuming a job records the time, so that earlier scheduled runs count as missed. */
  public boolean recordsResume() {
    return true;
  }

  /**
   * Whether times that come again, with a returning schedule or a corrected clock, are reported.
   */
  public boolean reportsRepeatedTimes() {
    return true;
  }

  /** Whether a time that waits for its inputs lets the job's later times go first. */
  public boolean defers(RegisteredJob job) {
    return job.rules() != JobRules.V0_4 && !job.keepsRelease05() && !job.dependsOnPast();
  }

  /**
   * Whether a backfill's runs advance the job's task state. With a copy of a watermark, a job that
   * appends rows would load them twice. A job from release 0.5 keeps its copy, and gets a warning.
   */
  public boolean sharesState(JobSpec job) {
    List<TaskSpec> tasks = job.allTasks();
    return tasks.stream().anyMatch(task -> !task.get(TaskOption.STATE).isEmpty())
        && tasks.stream()
            .anyMatch(
                task ->
                    task.get(TaskOption.BACKFILL_STATE)
                        || (task.action() instanceof Action.Database copy
                            && !JobOrigin.isKept(task)
                            && !copy.target().targetTable().isEmpty()
                            && copy.target().mode() == CopySpec.Mode.APPEND));
  }
}
