package dev.signalbox.core.text;

import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats byte sizes: {@code 512MiB}, {@code 1.5Gi}, {@code 100MB}, {@code 4096}. */
public final class ByteSizes {
  public static final String FORM = "a size such as 512MiB, 2GiB or 4096";
  private static final Pattern SHAPE =
      Pattern.compile("(\\d{1,15})(?:\\.(\\d{1,6}))?\\s?([A-Za-z]*)");

  private ByteSizes() {}

  /** Parses a size of at most 2^60 bytes. */
  public static OptionalLong parse(String text) {
    Matcher matcher = SHAPE.matcher(text.strip());
    if (!matcher.matches()) {
      return OptionalLong.empty();
    }
    long unit = unit(matcher.group(3));
    String fraction = Objects.requireNonNullElse(matcher.group(2), "");
    long millionths = Long.parseLong((fraction + "000000").substring(0, 6));
    long number = Long.parseLong(matcher.group(1));
    return unit == 0
            || (unit == 1 && !fraction.isEmpty())
            || number + Long.signum(millionths) > (1L << 60) / unit
        ? OptionalLong.empty()
        : OptionalLong.of(number * unit + Math.ceilDiv(millionths * unit, 1_000_000));
  }

  /** The shortest text that {@link #parse} reads as exactly this size. */
  public static String exact(long bytes) {
    for (String name : List.of("TiB", "TB", "GiB", "GB", "MiB", "MB", "KiB", "KB")) {
      if (bytes > 0 && bytes % unit(name) == 0) {
        return bytes / unit(name) + name;
      }
    }
    return Long.toString(bytes);
  }

  /** Formats a size for display, rounded down: {@code 1.5 GiB}, {@code 300 MiB}. */
  public static String text(long bytes) {
    for (String name : List.of("TiB", "GiB", "MiB", "KiB")) {
      long whole = bytes / unit(name);
      long tenths = bytes % unit(name) * 10 / unit(name);
      if (whole > 0) {
        return whole + (whole < 100 && tenths > 0 ? "." + tenths : "") + " " + name;
      }
    }
    return bytes + " B";
  }

  /** The unit's size in bytes, or 0 if the unit is unknown. */
  private static long unit(String name) {
    return switch (name) {
      case "", "B" -> 1;
      case "KB", "k" -> 1_000;
      case "MB", "M" -> 1_000_000;
      case "GB", "G" -> 1_000_000_000;
      case "TB", "T" -> 1_000_000_000_000L;
      case "KiB", "Ki" -> 1L << 10;
      case "MiB", "Mi" -> 1L << 20;
      case "GiB", "Gi" -> 1L << 30;
      case "TiB", "Ti" -> 1L << 40;
      default -> 0;
    };
  }
}
