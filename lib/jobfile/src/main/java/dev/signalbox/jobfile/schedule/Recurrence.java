package dev.signalbox.jobfile.schedule;

import dev.signalbox.core.registry.Holidays;
import dev.signalbox.jobfile.yaml.Problems;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAdjusters;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An iCalendar RRULE (RFC 5545, section 3.3.10) that selects whole days. */
final class Recurrence {
  private static final List<String> WEEKDAYS = List.of("MO", "TU", "WE", "TH", "FR", "SA", "SU");
  private static final Pattern WEEKDAY = Pattern.compile("([-+]?[0-9]+)?([A-Z]{2})");
  private static final LocalDate LAST_DAY = LocalDate.of(Holidays.YEAR_MAX, 12, 31);

  /**
   * @param position within the month or year; 0 for every such weekday
   */
  private record Weekday(int position, DayOfWeek day) {}

  private final Map<String, String> unread = new TreeMap<>();
  private final LocalDate start;
  private final ChronoUnit period;
  private final int interval;
  private final int count;
  private final LocalDate until;
  private final DayOfWeek weekStart;
  private final Set<Integer> months;
  private final Set<Integer> monthDays;
  private final Set<Integer> yearDays;
  private final Set<Integer> positions;
  private final Set<Weekday> weekdays;

  /**
   * @throws IllegalArgumentException if a part is invalid or unsupported
   */
  Recurrence(String rule, LocalDate start) {
    this.start = start;
    for (String part : rule.split(";", -1)) {
      String[] pair = part.strip().split("=", 2);
      if (!part.isEmpty() && (pair.length < 2 || unread.put(pair[0], pair[1]) != null)) {
        throw invalid(part);
      }
    }
    period =
        switch (take("FREQ").orElse("")) {
          case "YEARLY" -> ChronoUnit.YEARS;
          case "MONTHLY" -> ChronoUnit.MONTHS;
          case "WEEKLY" -> ChronoUnit.WEEKS;
          case "DAILY" -> ChronoUnit.DAYS;
          default ->
              throw new IllegalArgumentException("FREQ must be YEARLY, MONTHLY, WEEKLY or DAILY");
        };
    interval = take("INTERVAL").map(text -> number(text, 1, 10_000)).orElse(1);
    count = take("COUNT").map(text -> number(text, 1, Integer.MAX_VALUE)).orElse(Integer.MAX_VALUE);
    until = take("UNTIL").map(HolidayFile::date).filter(LAST_DAY::isAfter).orElse(LAST_DAY);
    weekStart = take("WKST").map(Recurrence::dayOfWeek).orElse(DayOfWeek.MONDAY);
    months = takeAll("BYMONTH", text -> number(text, 1, 12));
    monthDays = takeAll("BYMONTHDAY", text -> number(text, -31, 31));
    yearDays = takeAll("BYYEARDAY", text -> number(text, -366, 366));
    positions = takeAll("BYSETPOS", text -> number(text, -366, 366));
    weekdays = takeAll("BYDAY", this::weekday);
    if (!unread.isEmpty()) {
      throw new IllegalArgumentException(
          Problems.quote(String.join(", ", unread.keySet()))
              + " is not supported in an RRULE; list the dates with RDATE");
    }
  }

  boolean isEndless() {
    return count == Integer.MAX_VALUE && until.equals(LAST_DAY);
  }

  /** The dates from the start on, in order, up to {@link Holidays#YEAR_MAX}. */
  Stream<LocalDate> dates() {
    LocalDate first =
        switch (period) {
          case YEARS -> start.withDayOfYear(1);
          case MONTHS -> start.withDayOfMonth(1);
          case WEEKS -> start.with(TemporalAdjusters.previousOrSame(weekStart));
          default -> start;
        };
    return Stream.iterate(first, day -> !day.isAfter(until), day -> day.plus(interval, period))
        .flatMap(this::inPeriod)
        .filter(day -> !day.isBefore(start) && !day.isAfter(until))
        .limit(count);
  }

  private Stream<LocalDate> inPeriod(LocalDate first) {
    List<LocalDate> days = first.datesUntil(first.plus(1, period)).filter(this::matches).toList();
    return IntStream.range(0, days.size())
        .filter(index -> selects(positions, index + 1, days.size()))
        .mapToObj(days::get);
  }

  private boolean matches(LocalDate day) {
    if (!selects(months, day.getMonthValue(), 12)) {
      return false;
    }
    if (monthDays.isEmpty() && yearDays.isEmpty() && weekdays.isEmpty()) {
      // The start supplies what the rule leaves open.
      boolean sameDay = day.getDayOfMonth() == start.getDayOfMonth();
      return switch (period) {
        case YEARS -> sameDay && (!months.isEmpty() || day.getMonth() == start.getMonth());
        case MONTHS -> sameDay;
        case WEEKS -> day.getDayOfWeek() == start.getDayOfWeek();
        default -> true;
      };
    }
    return selects(monthDays, day.getDayOfMonth(), day.lengthOfMonth())
        && selects(yearDays, day.getDayOfYear(), day.lengthOfYear())
        && (weekdays.isEmpty() || matchesWeekday(day));
  }

  private boolean matchesWeekday(LocalDate day) {
    boolean ofYear = period == ChronoUnit.YEARS && months.isEmpty();
    int number = ofYear ? day.getDayOfYear() : day.getDayOfMonth();
    int length = ofYear ? day.lengthOfYear() : day.lengthOfMonth();
    return IntStream.of(0, (number + 6) / 7, (number - length) / 7 - 1)
        .anyMatch(position -> weekdays.contains(new Weekday(position, day.getDayOfWeek())));
  }

  /** Negative numbers count from the end. */
  private static boolean selects(Set<Integer> wanted, int number, int length) {
    return wanted.isEmpty() || wanted.contains(number) || wanted.contains(number - length - 1);
  }

  private Optional<String> take(String name) {
    return Optional.ofNullable(unread.remove(name));
  }

  private <T> Set<T> takeAll(String name, Function<String, T> parse) {
    return take(name).stream()
        .flatMap(list -> Stream.of(list.split(",", -1)))
        .map(parse)
        .collect(Collectors.toSet());
  }

  private Weekday weekday(String text) {
    Matcher parts = WEEKDAY.matcher(text.strip());
    boolean hasPositions = period == ChronoUnit.YEARS || period == ChronoUnit.MONTHS;
    if (!parts.matches() || (parts.group(1) != null && !hasPositions)) {
      throw invalid(text);
    }
    String position = parts.group(1);
    return new Weekday(position == null ? 0 : number(position, -53, 53), dayOfWeek(parts.group(2)));
  }

  private static DayOfWeek dayOfWeek(String text) {
    if (!WEEKDAYS.contains(text)) {
      throw invalid(text);
    }
    return DayOfWeek.of(WEEKDAYS.indexOf(text) + 1);
  }

  private static int number(String text, int min, int max) {
    int number = text.matches("[-+]?[0-9]{1,9}") ? Integer.parseInt(text) : 0;
    if (number == 0 || number < min || number > max) {
      throw invalid(text);
    }
    return number;
  }

  private static IllegalArgumentException invalid(String text) {
    return new IllegalArgumentException(Problems.quote(text) + " is not valid in this RRULE");
  }
}
