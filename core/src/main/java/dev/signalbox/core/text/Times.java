package dev.signalbox.core.text;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.OptionalLong;

/** Parses a date such as 2026-01-31, or a timestamp such as 2026-01-31T12:00:00Z. */
public final class Times {
  private static final int DAY_CHARS = 10;

  private Times() {}

  /** Returns epoch milliseconds, or empty if invalid. A date means its start in the zone. */
  public static OptionalLong parse(String text, ZoneId zone) {
    return parse(text, zone, 0);
  }

  /** Parses the inclusive end of a range. A date means its last millisecond. */
  public static OptionalLong parseLast(String text, ZoneId zone) {
    OptionalLong next = parse(text, zone, 1);
    return isDay(text) && next.isPresent() ? OptionalLong.of(next.getAsLong() - 1) : next;
  }

  public static boolean isDay(String text) {
    return text.length() == DAY_CHARS;
  }

  private static OptionalLong parse(String text, ZoneId zone, int daysLater) {
    try {
      return OptionalLong.of(
          isDay(text)
              ? LocalDate.parse(text)
                  .plusDays(daysLater)
                  .atStartOfDay(zone)
                  .toInstant()
                  .toEpochMilli()
              : OffsetDateTime.parse(text).toInstant().toEpochMilli());
    } catch (DateTimeException | ArithmeticException e) {
      return OptionalLong.empty();
    }
  }
}
