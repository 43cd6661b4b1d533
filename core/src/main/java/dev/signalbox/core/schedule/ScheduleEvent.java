package dev.signalbox.core.schedule;

import dev.signalbox.core.machine.Event;
import dev.signalbox.core.value.TimeZoneRules;
import java.util.List;

public sealed interface ScheduleEvent extends Event {
  /** These are all of the job's next scheduled times up to {@code untilMs}. */
  record TicksFound(String job, List<Tick> ticks, long untilMs) implements ScheduleEvent {}

  /** The job's next scheduled time has started this run, or was skipped if {@code run} is 0. */
  record TickDecided(String job, long run) implements ScheduleEvent {}

  /** The job's next scheduled run is due, and waits for data or a quota. */
  record TickWaits(String job, long deadlineMs) implements ScheduleEvent {}

  /** Suspends a waiting schedule until its inputs change, or resumes it if not {@code held}. */
  record TickHeld(String job, boolean held) implements ScheduleEvent {}

  /** The job's next scheduled run has passed its deadline while waiting to start. */
  record TickLate(String job, String why) implements ScheduleEvent {}

  record TimeZoneSet(TimeZoneRules zone) implements ScheduleEvent {}

  record BackfillBegun(BackfillOrder order) implements ScheduleEvent {}

  record BackfillChanged(long backfill, Backfill.Action action) implements ScheduleEvent {}

  /** This run has started for the backfill's next scheduled time. */
  record BackfillRan(long backfill, long run) implements ScheduleEvent {}
}
