package dev.signalbox.cli.terminal;

import dev.signalbox.core.text.ControlCharacters;
import java.util.function.UnaryOperator;

/**
 * Text with no terminal control sequences except the colours added to it. All text on standard
 * error has this type, because errors quote file names, arguments and data.
 */
public final class SafeText {
  private final String text;

  private SafeText(String text) {
    this.text = text;
  }

  /** Shows control characters as {@code \x1b}. Tabs and line ends stay. */
  public static SafeText of(String text) {
    return new SafeText(ControlCharacters.escape(text));
  }

  /** Escapes the text, and colours it with a method of {@link Style}. */
  public static SafeText of(String text, UnaryOperator<String> colour) {
    return new SafeText(colour.apply(of(text).text));
  }

  public SafeText plus(SafeText more) {
    return new SafeText(text + more.text);
  }

  public SafeText plus(String more) {
    return plus(of(more));
  }

  @Override
  public String toString() {
    return text;
  }
}
