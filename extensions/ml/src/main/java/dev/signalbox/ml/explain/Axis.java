package dev.signalbox.ml.explain;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.DoubleSummaryStatistics;
import java.util.Locale;

/** A linear axis that includes zero, with ticks at round numbers. */
record Axis(double step, long firstTick, long lastTick) {
  private static final int TICKS = 6;

  static Axis covering(DoubleSummaryStatistics values) {
    double min = Math.min(0, values.getMin());
    double max = Math.max(0, values.getMax());
    if (max - min < 1e-30) {
      return new Axis(0.2, 0, 5);
    }
    double rough = (max - min) / TICKS;
    double power = Math.pow(10, Math.floor(Math.log10(rough)));
    double ratio = rough / power;
    double step = power * (ratio <= 1 ? 1 : ratio <= 2 ? 2 : ratio <= 5 ? 5 : 10);
    return new Axis(step, (long) Math.floor(min / step), (long) Math.ceil(max / step));
  }

  /** The value's position on the axis, from 0 at the first tick to 1 at the last. */
  double fraction(double value) {
    return (value / step - firstTick) / (lastTick - firstTick);
  }

  /** Formats a tick label with three significant digits. */
  static String label(double value) {
    BigDecimal rounded = new BigDecimal(value, new MathContext(3)).stripTrailingZeros();
    boolean plain = value == 0 || (Math.abs(value) >= 1e-4 && Math.abs(value) < 1e7);
    return plain ? rounded.toPlainString() : String.format(Locale.ROOT, "%.2e", value);
  }
}
