package dev.signalbox.jobfile.schedule;

import dev.signalbox.core.registry.Holidays;
import dev.signalbox.jobfile.yaml.Problems;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAdjusters;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.fortuna.ical4j.model.Month;
import net.fortuna.ical4j.model.Recur;
import net.fortuna.ical4j.model.WeekDay;
import net.fortuna.ical4j.transform.recurrence.BySetPosRule;

/**
 * An RRULE (RFC 5545, section 3.3.10) that selects whole days. ical4j parses it and expands each BY
 * part, and this class intersects the results. ical4j's expansion of a whole rule is wrong for some
 * combinations, such as WEEKLY with BYMONTH, and ends after 1,000 periods without a date.
 */
final class DayRule {
  private static final LocalDate LAST_DAY = LocalDate.of(Holidays.YEAR_MAX, 12, 31);
  private static final int INTERVAL_MAX = 10_000;
  private static final int WEEKS_OF_YEAR_MAX = 53;
  private static final Map<String, ChronoUnit> PERIODS =
      Map.of(
          "YEARLY", ChronoUnit.YEARS,
          "MONTHLY", ChronoUnit.MONTHS,
          "WEEKLY", ChronoUnit.WEEKS,
          "DAILY", ChronoUnit.DAYS);
  private static final Set<String> SUPPORTED =
      Set.of(
          "INTERVAL", "COUNT", "WKST", "BYMONTH", "BYMONTHDAY", "BYYEARDAY", "BYDAY", "BYSETPOS");

  private final LocalDate start;
  private final ChronoUnit period;
  private final LocalDate until;
  private final Recur<LocalDate> rule;

  /**
   * Parses a rule.
   *
   * @param lastDay reads the value of UNTIL
   * @throws IllegalArgumentException if a part is invalid or unsupported
   */
  DayRule(String text, LocalDate start, Function<String, LocalDate> lastDay) {
    this.start = start;
    Map<String, String> parts = split(text);
    String frequency = Objects.requireNonNullElse(parts.remove("FREQ"), "");
    ChronoUnit unit = PERIODS.get(frequency);
    if (unit == null) {
      throw new IllegalArgumentException("FREQ must be YEARLY, MONTHLY, WEEKLY or DAILY");
    }
    period = unit;
    until =
        Stream.ofNullable(parts.remove("UNTIL"))
            .map(lastDay)
            .filter(LAST_DAY::isAfter)
            .findFirst()
            .orElse(LAST_DAY);
    StringBuilder checked = new StringBuilder("FREQ=" + frequency);
    parts.forEach((name, value) -> checked.append(';').append(check(name, value, unit)));
    rule = new Recur<>(checked.toString(), false);
  }

  private static Map<String, String> split(String text) {
    Map<String, String> parts = new TreeMap<>();
    for (String part : text.split(";", -1)) {
      String[] pair = part.strip().split("=", -1);
      if (!part.isEmpty() && (pair.length != 2 || parts.put(pair[0], pair[1]) != null)) {
        throw invalid(part);
      }
    }
    return parts;
  }

  /** Parses one part, so that an error can name it. ical4j accepts some invalid values. */
  private static String check(String name, String value, ChronoUnit period) {
    if (!SUPPORTED.contains(name)) {
      throw new IllegalArgumentException(
          Problems.quote(name) + " is not supported in an RRULE; list the dates with RDATE");
    }
    String part =
        Stream.of(value.split(",", -1))
            .map(String::strip)
            .collect(Collectors.joining(",", name + "=", ""));
    Recur<LocalDate> alone;
    try {
      alone = new Recur<>("FREQ=YEARLY;" + part, false);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw invalid(part);
    }
    boolean hasWeeks = period == ChronoUnit.YEARS || period == ChronoUnit.MONTHS;
    int offsetMax = hasWeeks ? WEEKS_OF_YEAR_MAX : 0;
    boolean valid =
        switch (name) {
          case "INTERVAL" -> alone.getInterval() > 0 && alone.getInterval() <= INTERVAL_MAX;
          case "COUNT" -> alone.getCount() > 0;
          case "BYMONTH" -> alone.getMonthList().stream().noneMatch(Month::isLeapMonth);
          case "BYDAY" ->
              !alone.getDayList().isEmpty()
                  && alone.getDayList().stream()
                      .allMatch(day -> Math.abs((long) day.getOffset()) <= offsetMax);
          default -> true;
        };
    if (!valid) {
      throw invalid(part);
    }
    return part;
  }

  private static IllegalArgumentException invalid(String text) {
    return new IllegalArgumentException(Problems.quote(text) + " is not valid in this RRULE");
  }

  boolean isEndless() {
    return rule.getCount() < 0 && until.equals(LAST_DAY);
  }

  /** The dates from the start on, in order, up to {@link Holidays#YEAR_MAX}. */
  Stream<LocalDate> dates(RuleParts parts) {
    RuleParts.Selection selected = parts.select(simpleRules());
    int interval = Math.max(1, rule.getInterval());
    return Stream.iterate(
            firstPeriod(), day -> !day.isAfter(until), day -> day.plus(interval, period))
        .map(first -> selected.between(first, first.plus(1, period).minusDays(1)))
        .flatMap(positions())
        .filter(day -> !day.isBefore(start) && !day.isAfter(until))
        .limit(rule.getCount() < 0 ? Long.MAX_VALUE : rule.getCount());
  }

  private LocalDate firstPeriod() {
    DayOfWeek weekStart =
        Objects.requireNonNullElse(WeekDay.getDayOfWeek(rule.getWeekStartDay()), DayOfWeek.MONDAY);
    return switch (period) {
      case YEARS -> start.withDayOfYear(1);
      case MONTHS -> start.withDayOfMonth(1);
      case WEEKS -> start.with(TemporalAdjusters.previousOrSame(weekStart));
      default -> start;
    };
  }

  /** Applies BYSETPOS to the days of a period. Positions beyond its length would only cost time. */
  private Function<List<LocalDate>, Stream<LocalDate>> positions() {
    if (rule.getSetPosList().isEmpty()) {
      return List::stream;
    }
    long lengthMax = period.getDuration().toDays() + 1;
    List<Integer> possible =
        rule.getSetPosList().stream().filter(n -> Math.abs(n) <= lengthMax).distinct().toList();
    BySetPosRule<LocalDate> select = new BySetPosRule<>(possible);
    return days ->
        possible.isEmpty() ? Stream.empty() : select.apply(days).stream().sorted().distinct();
  }

  /** Splits the RRULE into single-value rules, with one list for each BY part that limits days. */
  private List<List<String>> simpleRules() {
    List<Month> months = rule.getMonthList();
    List<Integer> monthDays = rule.getMonthDayList();
    List<WeekDay> weekdays = rule.getDayList();
    if (monthDays.isEmpty() && weekdays.isEmpty() && rule.getYearDayList().isEmpty()) {
      // Parts that the rule omits default to those of the start date.
      if (period == ChronoUnit.WEEKS) {
        weekdays = List.of(WeekDay.getWeekDay(start.getDayOfWeek()));
      } else if (period != ChronoUnit.DAYS) {
        monthDays = List.of(start.getDayOfMonth());
      }
      if (period == ChronoUnit.YEARS && months.isEmpty()) {
        months = List.of(Month.from(start.getMonth()));
      }
    }
    String weekdaysOf = period == ChronoUnit.YEARS && months.isEmpty() ? "YEARLY" : "MONTHLY";
    return Stream.of(
            rules("FREQ=DAILY;BYMONTH=", months),
            rules("FREQ=MONTHLY;BYMONTHDAY=", monthDays),
            rules("FREQ=YEARLY;BYYEARDAY=", rule.getYearDayList()),
            rules("FREQ=" + weekdaysOf + ";BYDAY=", weekdays))
        .filter(rules -> !rules.isEmpty())
        .toList();
  }

  private static List<String> rules(String prefix, List<?> values) {
    return values.stream().map(value -> prefix + value).distinct().toList();
  }
}
