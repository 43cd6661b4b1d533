package dev.signalbox.rows.column;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;

/**
 * Parses dates and times as {@code java.time} does. Common formats have a fast path, because the
 * general parser would dominate the time needed to convert a page to Arrow.
 */
final class IsoText {
  private static final String DATE = "0000-00-00";
  private static final String TIME = "00:00:00.000000000";
  private static final String TIMESTAMP = DATE + "T" + TIME;
  private static final int SECONDS_END = "00:00:00".length();

  private IsoText() {}

  static LocalDate date(String text) {
    return text.length() == DATE.length() && startsAs(text, DATE)
        ? leadingDate(text)
        : LocalDate.parse(text);
  }

  static LocalTime time(String text) {
    return text.length() >= SECONDS_END && startsAs(text, TIME)
        ? timeAt(text, 0)
        : LocalTime.parse(text);
  }

  static LocalDateTime timestamp(String text) {
    int time = DATE.length() + 1;
    return text.length() >= time + SECONDS_END && startsAs(text, TIMESTAMP)
        ? LocalDateTime.of(leadingDate(text), timeAt(text, time))
        : LocalDateTime.parse(text);
  }

  /** Whether the text matches the beginning of a pattern in which 0 stands for any digit. */
  private static boolean startsAs(String text, String pattern) {
    boolean matches = text.length() <= pattern.length();
    for (int i = 0; matches && i < text.length(); i++) {
      char c = text.charAt(i);
      matches = pattern.charAt(i) == '0' ? c >= '0' && c <= '9' : c == pattern.charAt(i);
    }
    return matches;
  }

  private static LocalDate leadingDate(String text) {
    return LocalDate.of(digits(text, 0, 4), digits(text, 5, 2), digits(text, 8, 2));
  }

  private static LocalTime timeAt(String text, int at) {
    return LocalTime.of(
        digits(text, at, 2),
        digits(text, at + 3, 2),
        digits(text, at + 6, 2),
        digits(text, at + 9, 9));
  }

  /** Digits beyond the end of the text count as zeros. */
  private static int digits(String text, int from, int count) {
    int number = 0;
    for (int i = from; i < from + count; i++) {
      number = 10 * number + (i < text.length() ? text.charAt(i) - '0' : 0);
    }
    return number;
  }
}
