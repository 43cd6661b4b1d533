package dev.signalbox.sim.readiness;

import java.time.LocalDate;
import java.util.Map;
import java.time.OffsetDateTime;
import java.util.stream.Stream;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/** A window in the model. Windows of whole days are compared by their dates, and others exactly. */
record Span(OffsetDateTime from, OffsetDateTime to) {
  static Span of(Map<String, String> params) {
    return new Span(OffsetDateTime.parse(params.get("window_start")), OffsetDateTime.parse(params.get("window_end")));
  }

  boolean isDays() {
    return Duration.between(from, to).toHours() >= 23;
  }

  boolean has(LocalDate day) {
    return isDays() && !day.isBefore(from.toLocalDate()) && day.isBefore(to.toLocalDate());
  }

  boolean has(OffsetDateTime time) {
    return !time.isBefore(from) && time.isBefore(to);
  }

  Stream<LocalDate> days() {
    return from.toLocalDate().datesUntil(to.toLocalDate());
  }

  Stream<OffsetDateTime> hours() {
    return Stream.iterate(from, hour -> hour.isBefore(to), hour -> hour.plus(1, ChronoUnit.HOURS));
  }

  boolean overlaps(Span other) {
    return isDays() && other.isDays() ? days().anyMatch(other::has) : (from.isBefore(other.to) && other.from.isBefore(to));
  }

  boolean isSame(Span other) {
    return isDays() && other.isDays() ? days().toList().equals(other.days().toList()) : (from.isEqual(other.from) && to.isEqual(other.to));
  }

  /** Whether a run for this window processes the other, which may reach beyond its end. */
  boolean takes(Span other) {
    return isDays() && other.isDays() ? has(other.from.toLocalDate()) : has(other.from);
  }
}
