package dev.signalbox.core.schedule;

import dev.signalbox.core.machine.Event;
import dev.signalbox.core.value.TimeZoneRules;
import java.util.List;

/** Changes of schedules and backfills. */
public sealed interface ScheduleEvent extends Event {
  /** These are all of the job's next scheduled times up to {@code untilMs}. */
  record TicksFound(String job, List<Tick> ticks, long untilMs) implements ScheduleEvent {}

  /** The job's next tick has started this run, or was skipped if {@code run} is 0. */
  record TickDecided(String job, long run) implements ScheduleEvent {}

  /** The job's next tick is due, and waits for data or a quota. */
  record TickWaits(String job, long deadlineMs) implements ScheduleEvent {}

  /** The waiting tick is set aside until its inputs change, or has to be checked again. */
  record TickHeld(String job, boolean held) implements ScheduleEvent {}

  /** The waiting tick has passed the deadline that its run would have. */
  record TickLate(String job, String why) implements ScheduleEvent {}

  record TimeZoneSet(TimeZoneRules zone) implements ScheduleEvent {}

  record BackfillBegun(BackfillOrder order) implements ScheduleEvent {}

  record BackfillChanged(long backfill, Backfill.Action action) implements ScheduleEvent {}

  /** The backfill's next tick has started this run. */
  record BackfillRan(long backfill, long run) implements ScheduleEvent {}
}
