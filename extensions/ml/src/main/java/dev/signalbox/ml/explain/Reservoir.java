package dev.signalbox.ml.explain;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/** A uniform random sample of bounded size from a stream of rows. */
final class Reservoir<T> {
  private final List<T> rows = new ArrayList<>();
  private final int capacity;
  private final Random random;
  private long seen;

  Reservoir(int capacity, Random random) {
    this.capacity = capacity;
    this.random = random;
  }

  /** The row is built only if it is sampled. */
  void offer(Supplier<T> row) {
    seen++;
    if (rows.size() < capacity) {
      rows.add(row.get());
      return;
    }
    long slot = random.nextLong(seen);
    if (slot < capacity) {
      rows.set((int) slot, row.get());
    }
  }

  List<T> rows() {
    return rows;
  }

  long seen() {
    return seen;
  }
}
