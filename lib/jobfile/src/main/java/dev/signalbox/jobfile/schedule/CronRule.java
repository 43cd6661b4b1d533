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
 * A cron rule, and its times in a time zone. It must cost about a microsecond, because a new leader
 * may read a million schedules.
 *
 * <p>A rule with specific hours follows local time. A time in a DST gap runs right after the gap,
 * and a repeated time runs only the first time. A rule for every hour follows elapsed time, so it
 * neither pauses nor doubles. With {@link Dst#EXACT}, all rules follow elapsed time.
 */
public final class CronRule {
  /** The search limit. 29 February on a given weekday can take 40 years to recur. */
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
   * Parses five fields, six with seconds, or a name such as {@code @daily}.
   *
   * @throws IllegalArgumentException if the rule is invalid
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

  public Optional<Instant> after(Instant time, ZoneId zone) {
    return asAirflow
        ? new AirflowTimes(this, zone.getRules()).after(time)
        : after(time, zone.getRules());
  }

  /** The next matching time, without Airflow's handling of clock changes. */
  Optional<Instant> after(Instant time, ZoneRules rules) {
    return exact
        ? nearestByElapsedTime(time.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1), rules, 1)
        : nearest(wall(time, rules).plusSeconds(1), 1).map(wall -> instant(wall, rules));
  }

  Optional<Instant> before(Instant time, ZoneId zone) {
    return asAirflow
        ? new AirflowTimes(this, zone.getRules()).before(time)
        : before(time, zone.getRules());
  }

  /** The previous matching time, without Airflow's handling of clock changes. */
  Optional<Instant> before(Instant time, ZoneRules rules) {
    Instant last = time.minusNanos(1).truncatedTo(ChronoUnit.SECONDS);
    return exact
        ? nearestByElapsedTime(last, rules, -1)
        : nearest(wall(last, rules), -1).map(wall -> instant(wall, rules));
  }

  /** The next matching local time, ignoring clock changes. */
  Optional<LocalDateTime> after(LocalDateTime wall) {
    return nearest(wall.plusSeconds(1), 1);
  }

  boolean hasEveryHour() {
    return hours == ALL_HOURS;
  }

  /** The latest local time reached so far, so that a repeated DST hour does not match again. */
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

  private Optional<Instant> nearestByElapsedTime(Instant first, ZoneRules zone, int step) {
    Instant from = first;
    // Bounded, because a rule may match only times in DST gaps. Clocks change less than monthly.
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
      // A clock change comes first, so continue from there with the new offset.
      from = step > 0 ? change.getInstant() : change.getInstant().minusSeconds(1);
    }
    return Optional.empty();
  }

  /**
   * The nearest matching local time, ignoring clock changes.
   *
   * @param from inclusive; a whole second
   * @param step 1 to search forward, -1 backward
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
