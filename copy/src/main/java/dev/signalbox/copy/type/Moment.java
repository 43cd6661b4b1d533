package dev.signalbox.copy.type;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/**
 * A date or a timestamp. It has its own fast ISO 8601 parser, because a copy reads millions.
 *
 * @param offset null for a local time
 */
record Moment(LocalDateTime local, @Nullable ZoneOffset offset) {
  private static final String MALFORMED =
      "is not in ISO 8601, such as 2026-01-31 or 2026-01-31 14:30:00";

  /** Parses ISO 8601, or throws {@link Unfit}. */
  static Moment parse(String text) {
    int start = (text.startsWith("-") || text.startsWith("+")) ? 1 : 0;
    int dash = text.indexOf('-', start);
    Unfit.unless(dash >= start + 4 && dash <= start + 9, MALFORMED);
    int year = number(text, start, dash) * (text.charAt(0) == '-' ? -1 : 1);
    int month = field(text, dash, '-');
    int day = field(text, dash + 3, '-');
    try {
      LocalDate date = LocalDate.of(year, month, day);
      return text.length() == dash + 6
          ? new Moment(date.atStartOfDay(), null)
          : withTime(date, text, dash + 6);
    } catch (DateTimeException e) {
      throw new Unfit("is not a valid date or time");
    }
  }

  private static Moment withTime(LocalDate date, String text, int from) {
    int hour = field(text, from, text.charAt(from) == 'T' ? 'T' : ' ');
    int minute = field(text, from + 3, ':');
    int at = from + 6;
    int second = 0;
    int nanos = 0;
    if (text.startsWith(":", at)) {
      second = field(text, at, ':');
      at += 3;
      if (text.startsWith(".", at)) {
        int unit = 100_000_000;
        for (at++; at < text.length() && isDigit(text.charAt(at)); at++, unit /= 10) {
          Unfit.unless(unit > 0 || text.charAt(at) == '0', Unfit.ROUNDED);
          nanos += unit * (text.charAt(at) - '0');
        }
      }
    }
    ZoneOffset offset =
        at == text.length()
            ? null
            : (at == text.length() - 1 && text.charAt(at) == 'Z')
                ? ZoneOffset.UTC
                : ZoneOffset.of(text.substring(at));
    return new Moment(date.atTime(hour, minute, second, nanos), offset);
  }

  /** The two digits after a separator. */
  private static int field(String text, int at, char separator) {
    Unfit.unless(text.length() >= at + 3 && text.charAt(at) == separator, MALFORMED);
    return number(text, at + 1, at + 3);
  }

  private static int number(String text, int from, int to) {
    int number = 0;
    for (int at = from; at < to; at++) {
      Unfit.unless(isDigit(text.charAt(at)), MALFORMED);
      number = 10 * number + text.charAt(at) - '0';
    }
    return number;
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  /** Converts to UTC. A time without an offset is unchanged. */
  LocalDateTime utc() {
    return (offset == null || offset.getTotalSeconds() == 0)
        ? local
        : local.minusSeconds(offset.getTotalSeconds());
  }
}
