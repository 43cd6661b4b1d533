package dev.signalbox.core.value;

import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads numbers in the notations of SQL databases, Python and shell tools. */
public final class Numbers {
  private static final int CHARS_MAX = 1_000;
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([eE][+-]?[0-9]{1,4})?");
  private static final Pattern INFINITE = Pattern.compile("(?i)[+-]?inf(inity)?");
  private static final BigDecimal INFINITY = new BigDecimal("1e20000");

  private Numbers() {}

  public static boolean isNumber(String text) {
    return parse(text).isPresent();
  }

  /** Ignores surrounding spaces, because programs such as wc pad their numbers. */
  public static Optional<BigDecimal> parse(String padded) {
    String text = padded.strip();
    if (INFINITE.matcher(text).matches()) {
      return Optional.of(text.startsWith("-") ? INFINITY.negate() : INFINITY);
    }
    return text.length() <= CHARS_MAX && DECIMAL.matcher(text).matches()
        ? Optional.of(new BigDecimal(text))
        : Optional.empty();
  }
}
