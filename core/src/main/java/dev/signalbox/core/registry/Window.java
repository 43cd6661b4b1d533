package dev.signalbox.core.registry;

/**
 * The interval of data that a run processes, relative to its scheduled time.
 *
 * @param size the window's length
 * @param shift the offset applied to the window's end
 * @param truncate the unit to which the scheduled time is rounded down to get the unshifted end
 */
public record Window(Model model, CalendarSpan size, CalendarSpan shift, Unit truncate) {
  /** The window from the previous scheduled time to the current one. */
  public static final Window OF_TICKS =
      new Window(Model.TICKS, CalendarSpan.NONE, CalendarSpan.NONE, Unit.NONE);

  /** How the window is computed. Ordinals are part of the disk format. */
  public enum Model {
    TICKS,
    /** Computes the window with calendar arithmetic in the schedule's time zone. */
    CALENDAR,
    /** Matches version 1 job specs of the Optimus scheduler: a month has 30 days. */
    OPTIMUS_1,
    /** Matches version 2 job specs of the Optimus scheduler: UTC, with calendar months. */
    OPTIMUS_2
  }

  /** The unit to which a scheduled time is rounded down. Ordinals are part of the disk format. */
  public enum Unit {
    NONE,
    HOUR,
    DAY,
    /** Weeks begin on Monday. */
    WEEK,
    MONTH,
    YEAR
  }
}
