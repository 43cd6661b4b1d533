package dev.signalbox.core.text;

import java.util.List;
import java.util.OptionalLong;

/** Parses and formats durations: {@code 250ms}, {@code 30s}, {@code 1h30m}. */
public final class Spans {
  public static final String FORM = "a duration such as 30s, 5m, 1h30m or 250ms";

  public static final long MS_MAX = 365L * 24 * 3_600 * 1_000;

  private static final List<String> UNITS = List.of("d", "h", "m", "s", "ms");
  private static final long[] UNIT_MS = {86_400_000, 3_600_000, 60_000, 1_000, 1};
  private static final int DIGITS_MAX = 10;

  private Spans() {}

  /** Parses a duration to milliseconds. Units go from large to small, each at most once. */
  public static OptionalLong parse(String text) {
    return parse(text, MS_MAX);
  }

  public static OptionalLong parse(String text, long msMax) {
    String rest = text.strip();
    if (rest.isEmpty()) {
      return OptionalLong.empty();
    }
    long totalMs = 0;
    int unit = -1;
    while (!rest.isEmpty()) {
      int digits = span(rest, 0, true);
      int end = span(rest, digits, false);
      int found = UNITS.indexOf(rest.substring(digits, end));
      if (digits == 0 || digits > DIGITS_MAX || found <= unit) {
        return OptionalLong.empty();
      }
      unit = found;
      totalMs += Long.parseLong(rest.substring(0, digits)) * UNIT_MS[found];
      if (totalMs < 0 || totalMs > msMax) {
        return OptionalLong.empty();
      }
      rest = rest.substring(end);
    }
    return OptionalLong.of(totalMs);
  }

  /** Formats a duration in the largest unit that needs no fraction: {@code 90s}, {@code 24h}. */
  public static String text(long ms) {
    if (ms == 0 || ms % 1_000 != 0) {
      return ms + "ms";
    }
    if (ms % 60_000 != 0) {
      return ms / 1_000 + "s";
    }
    return ms % 3_600_000 == 0 ? ms / 3_600_000 + "h" : ms / 60_000 + "m";
  }

  private static int span(String text, int from, boolean digits) {
    int i = from;
    while (i < text.length() && isDigit(text.charAt(i)) == digits) {
      i++;
    }
    return i;
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }
}
