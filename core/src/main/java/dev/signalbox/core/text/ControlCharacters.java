package dev.signalbox.core.text;

import java.util.HexFormat;

/** Escapes control characters, so that quoted user input cannot manipulate a terminal. */
public final class ControlCharacters {
  private ControlCharacters() {}

  /** Writes control characters as {@code \x1b}. Tabs and line ends stay. */
  public static String escape(String text) {
    StringBuilder shown = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (!Character.isISOControl(c) || c == '\n' || c == '\t' || text.startsWith("\r\n", i)) {
        shown.append(c);
      } else {
        shown.append("\\x").append(HexFormat.of().toHexDigits((byte) c));
      }
    }
    return shown.toString();
  }
}
