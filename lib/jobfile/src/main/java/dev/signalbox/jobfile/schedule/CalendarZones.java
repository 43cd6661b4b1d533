package dev.signalbox.jobfile.schedule;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts the UTC times of an iCalendar file to local times. A zone is an IANA name, a VTIMEZONE
 * of the file, which is how Outlook defines its Windows names, or an offset such as {@code
 * UTC+01:00}.
 */
final class CalendarZones {
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss");

  /** Limits the offset transitions held in memory. An Outlook VTIMEZONE has 1,000 of them. */
  private static final int CHANGES_MAX = 50_000;

  private final Map<String, CalendarComponent> defined = new HashMap<>();
  private final Map<String, Optional<UnaryOperator<LocalDateTime>>> resolved = new HashMap<>();
  private final Map<String, String> ianaNames =
      ZoneId.getAvailableZoneIds().stream()
          .collect(Collectors.toMap(id -> id.toUpperCase(Locale.ROOT), id -> id));
  private final RuleParts ruleParts = new RuleParts();
  private final String ofFile;
  private int changes;

  CalendarZones(List<CalendarComponent> calendars) {
    for (CalendarComponent calendar : calendars) {
      for (CalendarComponent zone : calendar.parts("VTIMEZONE")) {
        // Commas are escaped in the TZID property, but not in TZID parameters that refer to it.
        zone.values("TZID").forEach(id -> defined.put(id.replace("\\", ""), zone));
      }
    }
    List<String> named =
        calendars.stream()
            .flatMap(each -> each.values("X-WR-TIMEZONE").stream())
            .distinct()
            .toList();
    List<String> candidates = named.isEmpty() ? List.copyOf(defined.keySet()) : named;
    ofFile = candidates.size() == 1 ? candidates.getFirst() : "";
  }

  /** The zone that the file names for itself, or its only VTIMEZONE. Empty if it has neither. */
  String ofFile() {
    return ofFile;
  }

  /**
   * Converts a time such as {@code 20260105T230000Z} to {@code 20260106T000000}. Empty if the text
   * is not a UTC time, or the zone is unknown.
   */
  Optional<String> local(String text, String zone) {
    if (!text.endsWith("Z") || zone.isEmpty()) {
      return Optional.empty();
    }
    try {
      LocalDateTime utc = LocalDateTime.parse(text.substring(0, text.length() - 1), TIME);
      return resolved
          .computeIfAbsent(zone, this::resolve)
          .map(toLocal -> toLocal.apply(utc))
          // Calendars write "never" as 99991231T235959Z. Keep it in UTC if conversion would move it
          // into the year 10000, which the format cannot hold.
          .map(local -> TIME.format(local.getYear() > 9_999 ? utc : local));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }

  private Optional<UnaryOperator<LocalDateTime>> resolve(String name) {
    CalendarComponent definition = defined.get(name);
    try {
      if (definition != null && !ianaNames.containsKey(name)) {
        return Optional.of(follow(definition));
      }
      ZoneId zone = ZoneId.of(ianaNames.getOrDefault(name, name));
      return Optional.of(utc -> LocalDateTime.ofInstant(utc.toInstant(ZoneOffset.UTC), zone));
    } catch (IllegalArgumentException | DateTimeException e) {
      return Optional.empty();
    }
  }

  private UnaryOperator<LocalDateTime> follow(CalendarComponent zone) {
    TreeMap<LocalDateTime, ZoneOffset> offsets = new TreeMap<>();
    for (CalendarComponent change : zone.parts()) {
      LocalDateTime start = LocalDateTime.parse(change.require("DTSTART").value(), TIME);
      ZoneOffset before = ZoneOffset.of(change.require("TZOFFSETFROM").value());
      ZoneOffset after = ZoneOffset.of(change.require("TZOFFSETTO").value());
      days(change, start.toLocalDate())
          .map(day -> day.atTime(start.toLocalTime()).minusSeconds(before.getTotalSeconds()))
          .forEach(utc -> offsets.put(utc, after));
    }
    if (offsets.isEmpty()) {
      throw new IllegalArgumentException("it has no offsets");
    }
    return utc -> {
      var last = Objects.requireNonNullElse(offsets.floorEntry(utc), offsets.firstEntry());
      return utc.plusSeconds(last.getValue().getTotalSeconds());
    };
  }

  private Stream<LocalDate> days(CalendarComponent change, LocalDate start) {
    Stream.Builder<LocalDate> days = Stream.<LocalDate>builder().add(start);
    for (String text : change.values("RRULE")) {
      // The rule's end (UNTIL) is in UTC, so its date may be one day before the local date of the
      // last clock change. Adding a day includes that change and no other, as they are yearly.
      new DayRule(text, start, until -> HolidayFile.date(until).plusDays(1))
          .dates(ruleParts)
          .forEach(
              day -> {
                if (++changes > CHANGES_MAX) {
                  throw new IllegalArgumentException("it changes its offset too often");
                }
                days.add(day);
              });
    }
    change.values("RDATE").stream()
        .flatMap(list -> Stream.of(list.split(",", -1)))
        .map(HolidayFile::date)
        .forEach(days);
    return days.build();
  }
}
