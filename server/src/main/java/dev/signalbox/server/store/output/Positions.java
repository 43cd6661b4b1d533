package dev.signalbox.server.store.output;

import java.util.regex.Pattern;

/**
 * The text form of log positions, result ids and page tokens: a file offset, and optionally a
 * second number. Every copy of an output has the same offsets.
 */
public final class Positions {
  public static final String START = "start";

  private static final Pattern FORM = Pattern.compile("[0-9a-f]{1,15}(-[0-9a-f]{1,8})?");
  private static final int RADIX = 16;

  private Positions() {}

  public static boolean isValid(String text) {
    return text.equals(START) || FORM.matcher(text).matches();
  }

  public static String of(long offset) {
    return Long.toHexString(offset);
  }

  public static String of(long offset, int detail) {
    return detail == 0 ? of(offset) : of(offset) + "-" + Integer.toHexString(detail);
  }

  /** The offset of a valid position; 0 for an empty one. */
  public static long offset(String text) {
    int dash = text.indexOf('-');
    return text.isEmpty() || text.equals(START)
        ? 0
        : Long.parseLong(dash < 0 ? text : text.substring(0, dash), RADIX);
  }

  /** The optional number after the dash in a valid position, or 0. */
  public static int detail(String text) {
    int dash = text.indexOf('-');
    return dash < 0 ? 0 : Integer.parseUnsignedInt(text.substring(dash + 1), RADIX);
  }
}
