package dev.signalbox.core.schedule;

import dev.signalbox.core.registry.CalendarSpan;
import dev.signalbox.core.registry.Window;
import dev.signalbox.core.registry.Window.Unit;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAdjusters;

/**
 * Computes the data interval of a scheduled time. Only the leader calls this, when it computes
 * ticks, because servers may have different time zone rules.
 */
public final class Windows {
  private static final long MONTH_MS = 30L * 24 * 3_600_000;

  private Windows() {}

  /** A data interval. The end is exclusive. */
  public record Interval(ZonedDateTime from, ZonedDateTime to) {}

  /** The data interval for the scheduled time {@code due}, in the schedule's time zone. */
  public static Interval of(Window window, ZonedDateTime due) {
    return switch (window.model()) {
      case TICKS -> throw new IllegalArgumentException("a window between ticks");
      case CALENDAR -> between(window, due);
      case OPTIMUS_2 -> between(window, due.withZoneSameInstant(ZoneOffset.UTC));
      case OPTIMUS_1 -> ofOptimus1(window, due.withZoneSameInstant(ZoneOffset.UTC));
    };
  }

  private static Interval between(Window window, ZonedDateTime due) {
    ZonedDateTime to = moved(truncated(due, window.truncate()), window.shift(), 1);
    return new Interval(moved(to, window.size(), -1), to);
  }

  /** Adds fixed-length units before months, whose length depends on the date. */
  private static ZonedDateTime moved(ZonedDateTime time, CalendarSpan span, int sign) {
    return time.plus(Duration.ofMillis(sign * span.ms()))
        .plusDays((long) sign * span.days())
        .plusMonths((long) sign * span.months());
  }

  private static ZonedDateTime truncated(ZonedDateTime time, Unit unit) {
    ZonedDateTime day = time.truncatedTo(ChronoUnit.DAYS);
    return switch (unit) {
      case NONE -> time;
      case HOUR -> time.truncatedTo(ChronoUnit.HOURS);
      case DAY -> day;
      case WEEK -> day.with(TemporalAdjusters.previousOrSame(DayOfWeek.MONDAY));
      case MONTH -> day.withDayOfMonth(1);
      case YEAR -> day.withDayOfYear(1);
    };
  }

  /**
   * Computes a window of Optimus's version 1. A weekly window ends on the next Sunday. A monthly
   * window spans the first to the last day.
   */
  private static Interval ofOptimus1(Window window, ZonedDateTime due) {
    if (window.truncate() != Unit.MONTH) {
      ZonedDateTime end =
          window.truncate() == Unit.WEEK
              ? due.truncatedTo(ChronoUnit.DAYS).with(TemporalAdjusters.next(DayOfWeek.SUNDAY))
              : truncated(due, window.truncate());
      ZonedDateTime to = moved(end, window.shift(), 1);
      return new Interval(moved(to, window.size(), -1), to);
    }
    ZonedDateTime month = truncated(due, Unit.MONTH).plusMonths(months(window.shift()));
    long before = Math.max(0, months(window.size()) - 1);
    return new Interval(month.minusMonths(before), month.plusMonths(1).minusDays(1));
  }

  private static long months(CalendarSpan span) {
    return span.months() + (span.ms() + span.days() * 24L * 3_600_000) / MONTH_MS;
  }
}
