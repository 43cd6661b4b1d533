package dev.signalbox.jobfile.schedule;

import dev.signalbox.core.registry.Holidays;
import dev.signalbox.jobfile.yaml.Problems;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.Period;
import java.time.temporal.ChronoUnit;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the all-day events of an iCalendar file (RFC 5545) as holidays. */
public final class HolidayFile {
  /** With the earliest year, this bounds the time that a file takes to expand. */
  private static final int RULES_MAX = 200;

  private static final int YEAR_MIN = 1600;
  private static final long DAYS_MAX = LocalDate.of(Holidays.YEAR_MAX + 1, 1, 1).toEpochDay();
  private static final Pattern DATE = Pattern.compile("[0-9]{8}(T[0-9]{6}Z?)?");
  private static final Pattern END_OF_DAY = Pattern.compile(".*T2359(00|59)Z?");

  private final BitSet days = new BitSet();

  /** By UID, the occurrences that another event moves or cancels. */
  private final Map<List<String>, Set<LocalDate>> replaced = new HashMap<>();

  /** By summary, the years of the holidays that have no rule. */
  private final Map<List<String>, IntSummaryStatistics> listed = new HashMap<>();

  private int firstYear = Holidays.YEAR_MAX;
  private int lastYear;
  private int rules;
  private boolean endless;

  private HolidayFile() {}

  /**
   * Expands the events into dates.
   *
   * @throws IllegalArgumentException if the file is invalid or unsupported; the message is for
   *     users
   */
  public static Holidays read(byte[] content) {
    List<CalendarEvent> events = CalendarEvent.parse(content);
    HolidayFile file = new HolidayFile();
    forEach(events, file::noteReplacement);
    forEach(events, file::add);
    if (file.days.isEmpty()) {
      throw new IllegalArgumentException(
          "it has no events from " + Holidays.YEAR_MIN + " to " + Holidays.YEAR_MAX);
    }
    int first = Math.max(file.firstYear, Holidays.YEAR_MIN);
    return Holidays.of(
        file.days, first, Math.clamp(file.lastCoveredYear(), first, Holidays.YEAR_MAX));
  }

  /**
   * Even a file with endless rules runs out if it lists a holiday, such as Easter, year by year.
   */
  private int lastCoveredYear() {
    return !endless
        ? lastYear
        : listed.values().stream()
            .filter(years -> years.getMin() < years.getMax())
            .mapToInt(IntSummaryStatistics::getMax)
            .max()
            .orElse(Holidays.YEAR_MAX);
  }

  private static void forEach(List<CalendarEvent> events, Consumer<CalendarEvent> action) {
    for (CalendarEvent event : events) {
      try {
        action.accept(event);
      } catch (IllegalArgumentException | DateTimeException e) {
        throw new IllegalArgumentException(
            "the event in line " + event.line() + ": " + e.getMessage(), e);
      }
    }
  }

  private void noteReplacement(CalendarEvent event) {
    dates(event, "RECURRENCE-ID")
        .forEach(day -> replaced.computeIfAbsent(event.all("UID"), _ -> new HashSet<>()).add(day));
  }

  private void add(CalendarEvent event) {
    if (event.all("STATUS").contains("CANCELLED")) {
      return;
    }
    String startText =
        event.get("DTSTART").orElseThrow(() -> new IllegalArgumentException("it has no DTSTART"));
    LocalDate start = midnight(startText);
    long length = lengthDays(event, start);
    if (length < (startText.contains("T") ? 1 : 0)) {
      throw new IllegalArgumentException("it must end after it starts");
    }
    Set<LocalDate> starts = occurrences(event, start);
    boolean original = event.all("RECURRENCE-ID").isEmpty();
    if (original) {
      starts.removeAll(replaced.getOrDefault(event.all("UID"), Set.of()));
    }
    for (LocalDate day : starts) {
      // Many publishers give a one-day event the same start and end.
      long end = day.toEpochDay() + Math.max(1, length);
      days.set((int) Math.clamp(day.toEpochDay(), 0, DAYS_MAX), (int) Math.clamp(end, 0, DAYS_MAX));
      firstYear = Math.min(firstYear, day.getYear());
      // A year's file often ends with the next New Year, and does not cover that year.
      lastYear = Math.max(lastYear, day.minusWeeks(1).getYear());
      if (original && event.all("RRULE").isEmpty()) {
        listed
            .computeIfAbsent(event.all("SUMMARY"), _ -> new IntSummaryStatistics())
            .accept(day.getYear());
      }
    }
  }

  private Set<LocalDate> occurrences(CalendarEvent event, LocalDate start) {
    Set<LocalDate> starts = new HashSet<>(Set.of(start));
    for (String text : event.all("RRULE")) {
      if (++rules > RULES_MAX || start.getYear() < YEAR_MIN) {
        throw new IllegalArgumentException(
            "a file can have " + RULES_MAX + " RRULEs, which start in " + YEAR_MIN + " or later");
      }
      Recurrence rule = new Recurrence(text, start);
      endless |= rule.isEndless();
      rule.dates().forEach(starts::add);
    }
    dates(event, "RDATE").forEach(starts::add);
    dates(event, "EXDATE").forEach(starts::remove);
    return starts;
  }

  private static long lengthDays(CalendarEvent event, LocalDate start) {
    Optional<String> end = event.get("DTEND");
    if (end.isPresent()) {
      LocalDate after =
          END_OF_DAY.matcher(end.get()).matches()
              ? date(end.get()).plusDays(1)
              : midnight(end.get());
      return ChronoUnit.DAYS.between(start, after);
    }
    String duration = event.get("DURATION").orElse("P0D").replace("PT24H", "P1D");
    if (!duration.matches("\\+?P[0-9]{1,5}[DW]")) {
      throw new IllegalArgumentException("DURATION must be whole days or weeks, such as P1D");
    }
    return ChronoUnit.DAYS.between(start, start.plus(Period.parse(duration)));
  }

  private static Stream<LocalDate> dates(CalendarEvent event, String name) {
    return event.all(name).stream()
        .flatMap(list -> Stream.of(list.split(",", -1)))
        .map(text -> midnight(text.strip()));
  }

  /** Outlook writes all-day events as times from midnight to midnight. */
  private static LocalDate midnight(String text) {
    LocalDate day = date(text);
    if (text.contains("T") && !text.contains("T000000")) {
      throw new IllegalArgumentException(
          text + " has a time of day; make it an all-day event, or remove it");
    }
    return day;
  }

  static LocalDate date(String text) {
    if (!DATE.matcher(text).matches()) {
      throw new IllegalArgumentException(Problems.quote(text) + " is not a date such as 20261225");
    }
    int digits = Integer.parseInt(text.substring(0, 8));
    return LocalDate.of(digits / 10_000, digits / 100 % 100, digits % 100);
  }
}
