package dev.signalbox.server.platform.config;

import dev.signalbox.core.text.ByteSizes;
import java.util.Locale;

/** A non-negative number of bytes. */
public record ByteCount(long value) {
  private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB"};

  /** Parses a size such as {@code 64MiB}, or throws {@link IllegalArgumentException}. */
  public static ByteCount parse(String text) {
    return new ByteCount(
        ByteSizes.parse(text)
            .orElseThrow(() -> new IllegalArgumentException("is not " + ByteSizes.FORM)));
  }

  /** Formats the size in the largest unit that represents it exactly. */
  @Override
  public String toString() {
    long number = value;
    int unit = 0;
    while (number != 0 && number % 1_024 == 0 && unit < UNITS.length - 1) {
      number /= 1_024;
      unit++;
    }
    return String.format(Locale.ROOT, "%d%s", number, UNITS[unit]);
  }
}
