package dev.signalbox.core.registry;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A span on the calendar, such as {@code 1d}, {@code 3M} or {@code -1M24h}. */
public record CalendarSpan(int months, int days, long ms) {
  public static final CalendarSpan NONE = new CalendarSpan(0, 0, 0);

  private static final Pattern FORM = Pattern.compile("(-?)((?:[0-9]{1,5}[yMwdhms])+)");
  private static final Pattern PART = Pattern.compile("([0-9]+)([yMwdhms])");
  private static final long HOUR_MS = 3_600_000;

  /** Parses a span, or returns empty if it is invalid. A minus sign applies to all its parts. */
  public static Optional<CalendarSpan> parse(String text) {
    if (text.equals("0")) {
      return Optional.of(NONE);
    }
    Matcher form = FORM.matcher(text);
    if (!form.matches()) {
      return Optional.empty();
    }
    int sign = form.group(1).isEmpty() ? 1 : -1;
    int months = 0;
    int days = 0;
    long ms = 0;
    Matcher parts = PART.matcher(form.group(2));
    while (parts.find()) {
      int count = sign * Integer.parseInt(parts.group(1));
      switch (parts.group(2)) {
        case "y" -> months += 12 * count;
        case "M" -> months += count;
        case "w" -> days += 7 * count;
        case "d" -> days += count;
        case "h" -> ms += count * HOUR_MS;
        case "m" -> ms += count * 60_000L;
        default -> ms += count * 1_000L;
      }
    }
    return Optional.of(new CalendarSpan(months, days, ms));
  }

  /** Formats the span in a form that {@link #parse} accepts. */
  @Override
  public String toString() {
    boolean back = months < 0 || days < 0 || ms < 0;
    String text =
        part(Math.abs(months), "M") + part(Math.abs(days), "d") + part(Math.abs(ms) / 1_000, "s");
    return text.isEmpty() ? "0" : (back ? "-" : "") + text;
  }

  private static String part(long count, String unit) {
    return count == 0 ? "" : String.format(Locale.ROOT, "%d%s", count, unit);
  }
}
