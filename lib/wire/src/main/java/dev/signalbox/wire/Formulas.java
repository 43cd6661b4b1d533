package dev.signalbox.wire;

import java.util.regex.Pattern;

/** Prevents spreadsheets from interpreting text as a formula (CSV injection). */
public final class Formulas {
  /** The characters that start a formula, including the full-width forms of East Asian locales. */
  private static final String STARTS = "=+-@＝＋－＠";

  /**
   * A spreadsheet that expects another separator than the comma does not see our quotes, and begins
   * a cell after each of these.
   */
  private static final String BREAKS = ";\t\r\n";

  private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][+-]?\\d+)?");

  private Formulas() {}

  static boolean isNumber(String text) {
    return NUMBER.matcher(text).matches();
  }

  /** The text with an apostrophe wherever a cell could begin with a formula. */
  public static String disarm(String text) {
    StringBuilder safe = new StringBuilder(text.length() + 1);
    // The index in the result of a possible cell start followed only by blanks and quotes, or -1.
    int cell = 0;
    if (!text.isEmpty() && Character.isISOControl(text.charAt(0))) {
      safe.append('\'');
      cell = -1;
    }
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (cell >= 0 && STARTS.indexOf(c) >= 0) {
        safe.insert(cell, '\'');
      }
      safe.append(c);
      if (BREAKS.indexOf(c) >= 0) {
        cell = safe.length();
      } else if (c != '"' && !Character.isSpaceChar(c) && !Character.isISOControl(c)) {
        cell = -1;
      }
    }
    return safe.toString();
  }
}
