package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryEvent;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The times that a job had run when it was deleted or lost its schedule. A schedule that catches up
 * from its start runs them again when it returns, which users may rely on to reset a job. Those
 * runs get a warning, and a strict job skips them.
 */
public record FormerSchedule(String name, long firstMs, long lastMs) implements DatasetRecord {
  static final int KIND = 21;

  /** Call this before the jobs change. */
  public static void record(Step<? extends DatasetView> step, RegistryEvent.JobsChanged change) {
    DatasetView state = step.state();
    if (!state.scheduleRules().reportsRepeatedTimes()) {
      return;
    }
    Set<String> renamed =
        change.jobs().stream()
            .filter(job -> state.jobs().get(job.name()).isEmpty())
            .map(job -> job.metadata().renamedFrom())
            .collect(Collectors.toCollection(TreeSet::new));
    change.gone().stream().filter(job -> !renamed.contains(job)).forEach(job -> record(step, job));
    change.jobs().stream()
        .filter(job -> job.schedule().isNone())
        .forEach(job -> record(step, job.name()));
  }

  private static void record(Step<? extends DatasetView> step, String job) {
    Plan plan = step.state().plans().get(job).orElse(null);
    if (plan == null || !plan.schedule().runsFromStart() || plan.lastRanMs() == 0) {
      return;
    }
    Optional<FormerSchedule> old = step.state().datasets().formerSchedule(job);
    DatasetsChanged.store(
        step,
        new FormerSchedule(
            job,
            Math.min(plan.ran().getFirst(), old.map(own -> own.firstMs).orElse(Long.MAX_VALUE)),
            Math.max(plan.lastRanMs(), old.map(own -> own.lastMs).orElse(0L))));
  }

  /** Lets a strict job continue after these times. Call this after the job has changed. */
  public static void resume(Step<? extends DatasetView> step, RegisteredJob job) {
    Optional<Plan> fresh =
        step.state().plans().get(job.name()).filter(plan -> plan.ran().isEmpty());
    step.state()
        .datasets()
        .formerSchedule(job.name())
        .filter(old -> fresh.filter(plan -> plan.knownMs() < old.lastMs).isPresent())
        .filter(old -> job.schedule().runsFromStart() && old.isSkippedBy(job.spec()))
        .ifPresent(old -> step.emit(new RegistryEvent.ScheduleMoved(job.name(), old.lastMs)));
  }

  public static void rename(Step<? extends DatasetView> step, String from, String to) {
    FormerSchedule old = step.state().datasets().formerSchedule(from).orElse(null);
    if (old != null) {
      DatasetsChanged.remove(step, old);
      DatasetsChanged.store(step, new FormerSchedule(to, old.firstMs, old.lastMs));
    }
  }

  /** Whether a new plan for this schedule begins among these times. */
  public boolean isRepeatedBy(Schedule schedule) {
    return schedule.runsFromStart() && schedule.startMs() <= lastMs;
  }

  /** Whether the job would fail each repeated run, because of its warning. */
  public boolean isSkippedBy(JobSpec job) {
    return job.tasks().getFirst().get(TaskOption.STRICT).violation(List.of(warning())).isPresent();
  }

  public boolean contains(long timeMs) {
    return firstMs <= timeMs && timeMs <= lastMs;
  }

  public Warning warning() {
    return WarningCode.RUN_REPEATED_TIME.of(
        "the job had already run " + times() + " when it was deleted or lost its schedule");
  }

  public String times() {
    return "its times from %s to %s"
        .formatted(Instant.ofEpochMilli(firstMs), Instant.ofEpochMilli(lastMs));
  }

  void write(ByteWriter out) {
    out.u8(KIND).string(name).varint(firstMs).varint(lastMs);
  }

  static FormerSchedule read(ByteReader in) {
    return new FormerSchedule(in.word(), in.varint(), in.varint());
  }
}
