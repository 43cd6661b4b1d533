package dev.signalbox.jobfile.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Computes cron times with Airflow's daylight saving behaviour ({@code dst: airflow}). Airflow
 * derives each time from the previous one, so near a clock change this class iterates from an
 * earlier, unaffected time.
 */
record AirflowTimes(CronRule rule, ZoneRules zone) {
  /** Longer than any shift of daylight saving time. */
  private static final Duration MARGIN = Duration.ofHours(3);

  Optional<Instant> after(Instant time) {
    Optional<Instant> usual = rule.after(time, zone);
    return startFor(time, usual.orElse(time))
        .map(start -> timesAfter(start).filter(time::isBefore).findFirst())
        .orElse(usual);
  }

  Optional<Instant> before(Instant time) {
    return startFor(time, time)
        .map(start -> timesAfter(start).takeWhile(time::isAfter).reduce((_, last) -> last))
        .orElseGet(() -> rule.before(time, zone));
  }

  /**
   * Where to start iterating so as to get a cron time before {@code from}. Empty if no clock change
   * affects the range.
   */
  private Optional<Instant> startFor(Instant from, Instant to) {
    if (zone.isFixedOffset()) {
      return Optional.empty();
    }
    Instant start = rule.before(from.minus(MARGIN), zone).orElse(from).minusSeconds(1);
    ZoneOffsetTransition change = zone.nextTransition(start.minus(MARGIN));
    if (change == null || change.getInstant().isAfter(to.plus(MARGIN))) {
      return Optional.empty();
    }
    Instant unaffected = change.getInstant().minus(MARGIN);
    return Optional.of((rule.hasEveryHour() || start.isBefore(unaffected)) ? start : unaffected);
  }

  private Stream<Instant> timesAfter(Instant start) {
    return Stream.iterate(next(start), Optional::isPresent, time -> time.flatMap(this::next))
        .map(Optional::orElseThrow);
  }

  /** A rule for every hour adds the local time difference as elapsed time, ignoring DST. */
  private Optional<Instant> next(Instant last) {
    LocalDateTime wall = LocalDateTime.ofInstant(last, zone.getOffset(last));
    return rule.after(wall)
        .map(next -> rule.hasEveryHour() ? last.plus(Duration.between(wall, next)) : later(next));
  }

  /** A time in a DST gap moves by the gap's length. In an overlap, the later instant wins. */
  private Instant later(LocalDateTime wall) {
    ZoneOffsetTransition change = zone.getTransition(wall);
    return wall.toInstant(
        (change != null && change.isOverlap()) ? change.getOffsetAfter() : zone.getOffset(wall));
  }
}
