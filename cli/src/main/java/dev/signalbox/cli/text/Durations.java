package dev.signalbox.cli.text;

import dev.signalbox.core.text.Spans;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/** Durations as people write and read them: {@code 250ms}, {@code 1h30m}, {@code 7d}. */
public final class Durations {
  public static final String FORM = Spans.FORM;

  private Durations() {}

  /** Parses a duration of at most 365 days. */
  public static Optional<Duration> parse(String text) {
    OptionalLong ms = Spans.parse(text);
    return ms.isPresent() ? Optional.of(Duration.ofMillis(ms.getAsLong())) : Optional.empty();
  }

  /** Formats a duration, such as {@code 0.02 s}, {@code 1m 05s} or {@code 3d 04h}. */
  public static String show(Duration duration) {
    long ms = Math.max(0, duration.toMillis());
    if (ms < 100) {
      return String.format(Locale.ROOT, "%.2f s", ms / 1000.0);
    }
    if (ms < 59_950) {
      return String.format(Locale.ROOT, "%.1f s", ms / 1000.0);
    }
    long s = (ms + 500) / 1000;
    if (s < 3600) {
      return String.format(Locale.ROOT, "%dm %02ds", s / 60, s % 60);
    }
    if (s < 86_400) {
      return String.format(Locale.ROOT, "%dh %02dm", s / 3600, s % 3600 / 60);
    }
    return String.format(Locale.ROOT, "%dd %02dh", s / 86_400, s % 86_400 / 3600);
  }
}
