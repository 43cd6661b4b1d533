package dev.signalbox.jobfile.schedule;

import static dev.signalbox.jobfile.schedule.CronField.edge;

import dev.signalbox.core.registry.Schedule.Dst;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One rule in cron's syntax, with the times it means in a time zone. A million schedules are read
 * after a change of leader, so it costs a microsecond, not a hundred.
 *
 * <p>A rule that names hours means the clock on the wall: once a day, whatever the day does. An
 * hour that a day skips is made up for right after the gap, and of one that comes twice the first
 * counts. A rule for every hour means time as it passes: it neither pauses nor doubles. With {@link
 * Dst#EXACT} all rules do.
 */
public final class CronRule {
  /** Nothing is rarer than 29 February on a certain weekday: across 2100 that takes 40 years. */
  private static final int MONTHS_MAX = 12 * 41;

  private static final long ALL_HOURS = (1 << 24) - 1;

  static final Map<String, String> NAMES =
      Map.of(
          "@yearly", "0 0 1 1 *",
          "@annually", "0 0 1 1 *",
          "@monthly", "0 0 1 * *",
          "@weekly", "0 0 * * 0",
          "@daily", "0 0 * * *",
          "@midnight", "0 0 * * *",
          "@hourly", "0 * * * *");

  private final long seconds;
  private final long minutes;
  private final long hours;
  private final long months;
  private final CronDays days;
  private final boolean exact;
  private final boolean asAirflow;

  private CronRule(String[] fields, Dst dst) {
    int minute = fields.length - 5;
    seconds = minute == 0 ? 1 : CronField.SECOND.read(fields[0]);
    minutes = CronField.MINUTE.read(fields[minute]);
    hours = CronField.HOUR.read(fields[minute + 1]);
    days = CronDays.read(fields[minute + 2], fields[minute + 4]);
    months = CronField.MONTH.read(fields[minute + 3]);
    exact = dst == Dst.EXACT || hours == ALL_HOURS;
    asAirflow = dst == Dst.AIRFLOW;
  }

  /**
   * Reads five fields, six with seconds, or a name such as {@code @daily}.
   *
   * @throws IllegalArgumentException if it is none; the message says why
   */
  public static CronRule parse(String text) {
    return parse(text, Dst.ONCE);
  }

  static CronRule parse(String text, Dst dst) {
    String rule = text.strip();
    String[] fields = NAMES.getOrDefault(rule, rule).split("\\s+");
    if (fields.length != 5 && fields.length != 6) {
      throw new IllegalArgumentException(
          rule.startsWith("@")
              ? "unknown macro " + rule
              : "it has " + (rule.isEmpty() ? 0 : fields.length) + " fields, not 5 or 6");
    }
    return new CronRule(fields, dst);
  }

  /** The first time after another. */
  public Optional<Instant> after(Instant time, ZoneId zone) {
    return asAirflow
        ? new AirflowTimes(this, zone.getRules()).after(time)
        : after(time, zone.getRules());
  }

  /** The same without Airflow's rule for clock changes. */
  Optional<Instant> after(Instant time, ZoneRules rules) {
    return exact
        ? asItPasses(time.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1), rules, 1)
        : nearest(wall(time, rules).plusSeconds(1), 1).map(wall -> instant(wall, rules));
  }

  /** The last time before another. */
  Optional<Instant> before(Instant time, ZoneId zone) {
    return asAirflow
        ? new AirflowTimes(this, zone.getRules()).before(time)
        : before(time, zone.getRules());
  }

  /** The same without Airflow's rule for clock changes. */
  Optional<Instant> before(Instant time, ZoneRules rules) {
    Instant last = time.minusNanos(1).truncatedTo(ChronoUnit.SECONDS);
    return exact
        ? asItPasses(last, rules, -1)
        : nearest(wall(last, rules), -1).map(wall -> instant(wall, rules));
  }

  /** The next time on a clock that is never changed. */
  Optional<LocalDateTime> after(LocalDateTime wall) {
    return nearest(wall.plusSeconds(1), 1);
  }

  boolean hasEveryHour() {
    return hours == ALL_HOURS;
  }

  /** Up to where the hours of a time's day have been due: none is when it comes again. */
  private static LocalDateTime wall(Instant time, ZoneRules zone) {
    ZoneOffset offset = zone.getOffset(time);
    LocalDateTime wall = LocalDateTime.ofInstant(time, offset).truncatedTo(ChronoUnit.SECONDS);
    ZoneOffsetTransition change = zone.getTransition(wall);
    return change != null && change.isOverlap() && offset.equals(change.getOffsetAfter())
        ? change.getDateTimeBefore().minusSeconds(1)
        : wall;
  }

  private static Instant instant(LocalDateTime wall, ZoneRules zone) {
    ZoneOffsetTransition change = zone.getTransition(wall);
    return change != null && change.isGap()
        ? change.getInstant()
        : wall.toInstant(zone.getValidOffsets(wall).getFirst());
  }

  private Optional<Instant> asItPasses(Instant first, ZoneRules zone, int step) {
    Instant from = first;
    // A rule may name nothing but times that are skipped. No clock is changed each month.
    for (int changes = 0; changes < MONTHS_MAX; changes++) {
      ZoneOffset offset = zone.getOffset(from);
      Optional<Instant> found =
          nearest(LocalDateTime.ofInstant(from, offset), step).map(wall -> wall.toInstant(offset));
      ZoneOffsetTransition change =
          step > 0 ? zone.nextTransition(from) : zone.previousTransition(from.plusNanos(1));
      if (found.isEmpty()
          || change == null
          || found.get().isBefore(change.getInstant()) == (step > 0)) {
        return found;
      }
      // The clock is set in between: from there on it shows other hours.
      from = step > 0 ? change.getInstant() : change.getInstant().minusSeconds(1);
    }
    return Optional.empty();
  }

  /**
   * The nearest time that the rule has, on a clock that is never set, from a full second on.
   *
   * @param step 1 to look ahead, -1 to look back
   */
  private Optional<LocalDateTime> nearest(LocalDateTime from, int step) {
    YearMonth month = YearMonth.from(from);
    int day = from.getDayOfMonth();
    if (day(month, day, step) == day) {
      LocalTime time = timeOfDay(from.toLocalTime(), step);
      if (time != null) {
        return Optional.of(from.toLocalDate().atTime(time));
      }
    }
    day += step;
    for (int n = 0; n < MONTHS_MAX; n++) {
      int found = day(month, day, step);
      if (found > 0) {
        LocalTime time = LocalTime.of(edge(hours, step), edge(minutes, step), edge(seconds, step));
        return Optional.of(month.atDay(found).atTime(time));
      }
      month = month.plusMonths(step);
      day = step > 0 ? 1 : 31;
    }
    return Optional.empty();
  }

  private int day(YearMonth month, int from, int step) {
    boolean has = (months >>> month.getMonthValue() & 1) == 1;
    return has ? CronField.nearest(days.in(month), from, step) : -1;
  }

  private @Nullable LocalTime timeOfDay(LocalTime from, int step) {
    int hour = CronField.nearest(hours, from.getHour(), step);
    if (hour == from.getHour()) {
      int minute = CronField.nearest(minutes, from.getMinute(), step);
      if (minute == from.getMinute()) {
        int second = CronField.nearest(seconds, from.getSecond(), step);
        if (second >= 0) {
          return LocalTime.of(hour, minute, second);
        }
        minute = CronField.nearest(minutes, minute + step, step);
      }
      if (minute >= 0) {
        return LocalTime.of(hour, minute, edge(seconds, step));
      }
      hour = CronField.nearest(hours, hour + step, step);
    }
    return hour < 0 ? null : LocalTime.of(hour, edge(minutes, step), edge(seconds, step));
  }
}
