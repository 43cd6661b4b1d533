package dev.signalbox.core.compat;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.schedule.Dependency;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleRules;
import dev.signalbox.core.schedule.Tick;
import java.util.List;
import java.util.Optional;

/** Schedules and backfills at older feature levels. */
final class OldSchedules {
  private OldSchedules() {}

  static class Level6 extends ScheduleRules {
    @Override
    public boolean reportsRepeatedTimes() {
      return false;
    }
  }

  static class Level5 extends Level6 {
    @Override
    public boolean defers(RegisteredJob job) {
      return false;
    }

    @Override
    public boolean sharesState(JobSpec job) {
      return false;
    }
  }

  static class Level4 extends Level5 {
    @Override
    public List<String> backfillInputs(Schedule schedule) {
      return schedule.datasets().after();
    }

    @Override
    public boolean serializesWindows() {
      return false;
    }
  }

  static class Level3 extends Level4 {
    @Override
    public Dependency dependency(Tick tick, Schedule schedule) {
      return new Dependency(tick, false);
    }

    @Override
    public Plan.Undone undone(Tick tick, long run) {
      return new Plan.Undone(tick.timeMs(), run, 0, 0);
    }

    @Override
    public Optional<String> lacksLast(Plan plan) {
      return plan.undone().isEmpty()
          ? Optional.empty()
          : Optional.of("r" + plan.undone().getLast().run() + ", the run before, to succeed");
    }
  }

  static final class Level2 extends Level3 {
    @Override
    public boolean recordsResume() {
      return false;
    }
  }
}
