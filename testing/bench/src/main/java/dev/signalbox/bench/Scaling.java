package dev.signalbox.bench;

import java.util.function.IntToDoubleFunction;

/** Compares the time for one item of a large input with that for one item of a small input. */
final class Scaling {
  private static final int ROUNDS = 5;
  private static final int RATIO_MAX = 4;

  private Scaling() {}

  static Figure figure(String name, int small, int large, IntToDoubleFunction nsPerItem) {
    double smallNs = Double.MAX_VALUE;
    double largeNs = Double.MAX_VALUE;
    for (int round = 0; round < ROUNDS; round++) {
      largeNs = Math.min(largeNs, nsPerItem.applyAsDouble(large));
      smallNs = Math.min(smallNs, nsPerItem.applyAsDouble(small));
    }
    return new Figure(
        name,
        largeNs,
        "ns",
        smallNs,
        "size %d instead of %d".formatted(small, large),
        "ratio < " + RATIO_MAX,
        largeNs < RATIO_MAX * smallNs);
  }
}
