package dev.signalbox.jobfile.schedule;

import java.math.BigDecimal;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads Go's durations, such as {@code 1.5h} or {@code 30s1m}. */
public final class GoDuration {
  private static final int CHARS_MAX = 40;
  private static final Pattern PART =
      Pattern.compile("\\G([0-9]{1,9}(?:\\.[0-9]*)?|\\.[0-9]+)(ms|h|m|s)");
  private static final Map<String, Long> UNIT_MS =
      Map.of("h", 3_600_000L, "m", 60_000L, "s", 1_000L, "ms", 1L);

  private GoDuration() {}

  /**
   * Parses robfig/cron's {@code @every} interval, rounded down to seconds and at least 1 s.
   *
   * @throws IllegalArgumentException if the text is not a duration
   */
  public static long everyMs(String text) {
    long ms =
        parseMs(text)
            .orElseThrow(
                () -> new IllegalArgumentException("@every needs a duration such as 1h30m"));
    return Math.max(1, ms / 1_000) * 1_000;
  }

  /** Parses a duration; empty if it is invalid, negative, or has a unit below milliseconds. */
  public static OptionalLong parseMs(String text) {
    if (text.equals("0")) {
      return OptionalLong.of(0);
    }
    Matcher part = PART.matcher(text);
    long totalMs = 0;
    int end = 0;
    while (text.length() <= CHARS_MAX && part.find()) {
      BigDecimal unitMs = BigDecimal.valueOf(UNIT_MS.getOrDefault(part.group(2), 0L));
      totalMs += new BigDecimal(part.group(1)).multiply(unitMs).longValue();
      end = part.end();
    }
    return end > 0 && end == text.length() ? OptionalLong.of(totalMs) : OptionalLong.empty();
  }
}
