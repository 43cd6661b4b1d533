package dev.signalbox.sim.readiness;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * A time window of data. Whole-day windows are compared by local dates, and others by hours. Days
 * and hours count from 1970.
 */
record Span(long fromHour, long toHour, long fromDay, long toDay) {
  static Span of(Map<String, String> params) {
    OffsetDateTime from = OffsetDateTime.parse(params.get("window_start"));
    OffsetDateTime to = OffsetDateTime.parse(params.get("window_end"));
    return new Span(
        from.toEpochSecond() / 3_600,
        to.toEpochSecond() / 3_600,
        from.toLocalDate().toEpochDay(),
        to.toLocalDate().toEpochDay());
  }

  boolean isDays() {
    return toHour - fromHour >= 23;
  }

  boolean hasDay(long day) {
    return isDays() && fromDay <= day && day < toDay;
  }

  boolean hasHour(long hour) {
    return fromHour <= hour && hour < toHour;
  }

  LongStream days() {
    return LongStream.range(fromDay, toDay);
  }

  LongStream hours() {
    return LongStream.range(fromHour, toHour);
  }

  /** Identifies the window: by its dates if it has whole days, and otherwise by its hours. */
  List<Long> key() {
    return isDays() ? List.of(fromDay, toDay) : List.of(fromHour, toHour);
  }

  boolean overlaps(Span other) {
    return (isDays() && other.isDays())
        ? (fromDay < other.toDay && other.fromDay < toDay)
        : (fromHour < other.toHour && other.fromHour < toHour);
  }

  /** Whether {@code other} starts within this window, so that this window's run processes it. */
  boolean takes(Span other) {
    return (isDays() && other.isDays()) ? hasDay(other.fromDay) : hasHour(other.fromHour);
  }

  Span widened(int days) {
    return new Span(fromHour - 24L * days, toHour + 24L * days, fromDay - days, toDay + days);
  }

  @Override
  public String toString() {
    return Instant.ofEpochSecond(3_600 * fromHour) + "/" + Instant.ofEpochSecond(3_600 * toHour);
  }
}
