package dev.signalbox.jobfile.schedule;

import dev.signalbox.core.registry.Holidays;
import dev.signalbox.jobfile.schedule.CalendarComponent.Property;
import dev.signalbox.jobfile.yaml.Problems;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.Period;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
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
  /** How to treat events that Google's calendars mark as observances, such as Valentine's Day. */
  public enum Observances {
    HOLIDAYS,
    BUSINESS_DAYS,
    /** Treat observances as holidays, and emit a hint. */
    UNDECIDED
  }

  private static final int RULES_MAX = 200;
  private static final int RULE_YEAR_MIN = 1600;
  private static final long DAYS_MAX = LocalDate.of(Holidays.YEAR_MAX + 1, 1, 1).toEpochDay();
  private static final Pattern DATE = Pattern.compile("[0-9]{8}(T[0-9]{6}Z?)?");
  private static final Pattern END_OF_DAY = Pattern.compile(".*T2359(00|59)Z?");

  /** Excludes "Observance of ...", as in "Observance of Christmas Day", which is a day off. */
  private static final Pattern OBSERVANCE = Pattern.compile("OBSERVANCE\\b(?! OF\\b)");

  private final BitSet days = new BitSet();

  /** Maps an event's UID to its occurrences that another event moves or cancels. */
  private final Map<List<String>, Set<LocalDate>> replaced = new HashMap<>();

  /** Maps a holiday's SUMMARY to the years in which it is listed by date, without an RRULE. */
  private final Map<List<String>, IntSummaryStatistics> listed = new HashMap<>();

  private final RuleParts ruleParts = new RuleParts();
  private final CalendarZones zones;
  private final Observances observances;
  private final List<LocalDate> observed = new ArrayList<>();
  private String zoneHint = "";
  private int firstYear = Holidays.YEAR_MAX;
  private int lastYear;
  private int rules;
  private boolean endless;

  private HolidayFile(List<CalendarComponent> calendars, Observances observances) {
    this.zones = new CalendarZones(calendars);
    this.observances = observances;
  }

  /**
   * Expands the events into dates.
   *
   * @param hints receives what is probably not intended, without the file's name
   * @throws IllegalArgumentException if the file is invalid or unsupported; the message is for
   *     users
   */
  public static Holidays read(byte[] content, Observances observances, Consumer<String> hints) {
    List<CalendarComponent> calendars = CalendarReader.read(content);
    List<CalendarComponent> events =
        calendars.stream().flatMap(calendar -> calendar.parts("VEVENT").stream()).toList();
    HolidayFile file = new HolidayFile(calendars, observances);
    forEach(events, file::noteReplacement);
    forEach(events, file::add);
    file.report(hints);
    if (file.days.isEmpty()) {
      throw new IllegalArgumentException(
          "it has no events from " + Holidays.YEAR_MIN + " to " + Holidays.YEAR_MAX);
    }
    int first = Math.max(file.firstYear, Holidays.YEAR_MIN);
    return Holidays.of(
        file.days, first, Math.clamp(file.lastCoveredYear(), first, Holidays.YEAR_MAX));
  }

  private void report(Consumer<String> hints) {
    if (observances == Observances.UNDECIDED && !observed.isEmpty()) {
      hints.accept(
          "observances count as holidays ("
              + observed.size()
              + " in this file, such as "
              + observed.getFirst()
              + "); in \"calendar\", set \"observances: business-days\" to run on them,"
              + " or \"observances: holidays\" to skip them");
    }
    if (!zoneHint.isEmpty()) {
      hints.accept(zoneHint);
    }
  }

  /**
   * The last year for which the file has all holidays. Even if some recur forever, coverage ends
   * with the last date of those that are listed year by year, such as Easter.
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

  private static void forEach(List<CalendarComponent> events, Consumer<CalendarComponent> action) {
    for (CalendarComponent event : events) {
      try {
        action.accept(event);
      } catch (IllegalArgumentException | DateTimeException e) {
        throw new IllegalArgumentException(
            "the event in line " + event.line() + ": " + e.getMessage(), e);
      }
    }
  }

  private void noteReplacement(CalendarComponent event) {
    dates(event, "RECURRENCE-ID")
        .forEach(
            day -> replaced.computeIfAbsent(event.values("UID"), _ -> new HashSet<>()).add(day));
  }

  private void add(CalendarComponent event) {
    boolean observance =
        event.values("DESCRIPTION").stream().anyMatch(text -> OBSERVANCE.matcher(text).lookingAt());
    if (event.values("STATUS").contains("CANCELLED")
        || (observance && observances == Observances.BUSINESS_DAYS)) {
      return;
    }
    // An RRULE counts days in DTSTART's zone, so a recurring event's UTC start is not converted.
    String startZone = event.all("RRULE").isEmpty() ? zoneOf(event) : "";
    String startText = local(event.require("DTSTART").value(), startZone);
    LocalDate start = midnight(startText);
    if (observance) {
      observed.add(start);
    }
    long length = lengthDays(event, start);
    if (length < (startText.contains("T") ? 1 : 0)) {
      throw new IllegalArgumentException("it must end after it starts");
    }
    Set<LocalDate> starts = occurrences(event, start);
    boolean original = event.all("RECURRENCE-ID").isEmpty();
    if (original) {
      starts.removeAll(replaced.getOrDefault(event.values("UID"), Set.of()));
    }
    boolean listsDates = original && event.all("RRULE").isEmpty();
    List<String> summary = event.values("SUMMARY");
    for (LocalDate day : starts) {
      // Many publishers give a one-day event the same start and end date.
      long end = day.toEpochDay() + Math.max(1, length);
      days.set((int) Math.clamp(day.toEpochDay(), 0, DAYS_MAX), (int) Math.clamp(end, 0, DAYS_MAX));
      firstYear = Math.min(firstYear, day.getYear());
      // A calendar often ends with the next New Year's Day, but does not cover that year.
      lastYear = Math.max(lastYear, day.minusWeeks(1).getYear());
      if (listsDates) {
        listed.computeIfAbsent(summary, _ -> new IntSummaryStatistics()).accept(day.getYear());
      }
    }
  }

  private Set<LocalDate> occurrences(CalendarComponent event, LocalDate start) {
    Set<LocalDate> starts = new HashSet<>(Set.of(start));
    for (String text : event.values("RRULE")) {
      if (++rules > RULES_MAX || start.getYear() < RULE_YEAR_MIN) {
        throw new IllegalArgumentException(
            "a file can have %d RRULEs, which start in %d or later"
                .formatted(RULES_MAX, RULE_YEAR_MIN));
      }
      DayRule rule = new DayRule(text, start, until -> lastDay(event, until));
      endless |= rule.isEndless();
      rule.dates(ruleParts).forEach(starts::add);
    }
    dates(event, "RDATE").forEach(starts::add);
    dates(event, "EXDATE").forEach(starts::remove);
    return starts;
  }

  /** The zone of the event's start, or else of the file. Empty if neither has one. */
  private String zoneOf(CalendarComponent event) {
    return ownZone(event).orElse(zones.ofFile());
  }

  private static Optional<String> ownZone(CalendarComponent event) {
    return event.all("DTSTART").stream()
        .map(Property::zone)
        .filter(zone -> !zone.isEmpty())
        .findFirst();
  }

  /** The date of UNTIL. RFC 5545 requires it to be in UTC if the event has a time zone. */
  private LocalDate lastDay(CalendarComponent event, String until) {
    Optional<String> zone = ownZone(event);
    if (zone.isEmpty() || !until.endsWith("Z")) {
      return date(local(until, zones.ofFile()));
    }
    Optional<String> local = zones.local(until, zone.get());
    if (local.isEmpty() && zoneHint.isEmpty()) {
      zoneHint =
          "the event in line %d may end a day early or late, because its time zone %s is unknown; use a name such as Europe/Berlin"
              .formatted(event.line(), Problems.quote(zone.get()));
    }
    return date(local.orElse(until));
  }

  /**
   * Converts a UTC time to the zone's local time, but only if the result is the start or end of a
   * day. Other values stay as written, because many publishers append {@code T000000Z} or {@code
   * T235959Z} to a date that is already local.
   */
  private String local(String text, String zone) {
    return zones
        .local(text, zone)
        .filter(time -> time.endsWith("T000000") || END_OF_DAY.matcher(time).matches())
        .orElse(text);
  }

  private long lengthDays(CalendarComponent event, LocalDate start) {
    Optional<String> end = event.find("DTEND").map(time -> local(time.value(), zoneOf(event)));
    if (end.isPresent()) {
      LocalDate after =
          END_OF_DAY.matcher(end.get()).matches()
              ? date(end.get()).plusDays(1)
              : midnight(end.get());
      return ChronoUnit.DAYS.between(start, after);
    }
    String duration =
        event.find("DURATION").map(Property::value).orElse("P0D").replace("PT24H", "P1D");
    if (!duration.matches("\\+?P[0-9]{1,5}[DW]")) {
      throw new IllegalArgumentException("DURATION must be whole days or weeks, such as P1D");
    }
    return ChronoUnit.DAYS.between(start, start.plus(Period.parse(duration)));
  }

  private Stream<LocalDate> dates(CalendarComponent event, String name) {
    String zone = zoneOf(event);
    return event.values(name).stream()
        .flatMap(list -> Stream.of(list.split(",", -1)))
        .map(text -> midnight(local(text.strip(), zone)));
  }

  /** Accepts a date, or a timestamp at midnight, which is how Outlook writes all-day events. */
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
