package dev.signalbox.tabular;

import java.math.BigDecimal;
import java.math.RoundingMode;

/** Converts between doubles and decimal numbers. */
public final class Doubles {
  private Doubles() {}

  /** Whether converting the number to a double preserves all of its digits. */
  public static boolean hasSameDigits(BigDecimal number) {
    if (number.precision() <= 15 && Math.abs(number.scale()) < 290) {
      return true;
    }
    double real = number.doubleValue();
    return Double.isFinite(real)
        && (BigDecimal.valueOf(real).compareTo(number) == 0
            || (number.scale() > 0
                && real != 0
                && new BigDecimal(real)
                        .setScale(number.scale(), RoundingMode.HALF_EVEN)
                        .compareTo(number)
                    == 0));
  }

  /** The shortest text that parses to this double, with an exponent only for extreme values. */
  public static String text(double number) {
    double size = Math.abs(number);
    return (size == 0 || (size >= 1e-20 && size < 1e21))
        ? BigDecimal.valueOf(number).stripTrailingZeros().toPlainString()
        : Double.toString(number);
  }
}
