package dev.signalbox.ml.train;

import dev.signalbox.ml.feature.RowProperty;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.read.Batch;
import dev.signalbox.sql.extended.Attributes;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Chooses the validation rows by their values, so row and column order do not matter. */
final class Split {
  static final String TIME = "validation.time_column";
  private static final String FRACTION = "validation.fraction";
  private static final String SEED = "validation.seed";
  private static final String REFIT = "validation.refit";
  private static final double DEFAULT_FRACTION = 0.2;
  private static final double DEFAULT_HELD_ROWS_MAX = 10_000;
  private static final int REFIT_ROWS_MAX = 100_000;

  private final Attributes attributes;
  private final @Nullable RowProperty time;

  /** Each feature's factor in a row's hash. It depends on the feature's name, not its position. */
  private final long[] multipliers;

  /** For each row, a hash of its values or the bits of its time. */
  private final long[] keys;

  private int count;

  Split(Attributes attributes, Examples examples) {
    this.attributes = attributes;
    time = RowProperty.of(attributes, TIME, examples.rows().columns());
    multipliers = examples.features().names().stream().mapToLong(Split::multiplier).toArray();
    keys = new long[Math.toIntExact(examples.rows().rows())];
  }

  /** Hashes a feature name. The column is case-insensitive, but a category after "=" is not. */
  private static long multiplier(String feature) {
    int category = feature.indexOf('=');
    long salt = category < 0 ? 0 : mix(feature.substring(category).hashCode());
    return mix(salt + feature.toLowerCase(Locale.ROOT).hashCode()) | 1;
  }

  private static long mix(long value) {
    return new SplittableRandom(value).nextLong();
  }

  static boolean isOff(Attributes attributes) {
    return attributes.number(FRACTION, 1) == 0;
  }

  /** The first attribute that explicitly requests a validation split, if any. */
  static Optional<String> request(Attributes attributes) {
    return Stream.of(FRACTION, TIME, SEED, REFIT)
        .filter(name -> attributes.has(name) && !isOff(attributes))
        .findFirst();
  }

  void add(Batch batch, Matrix features, int row, float label, float weight) {
    if (time != null) {
      keys[count++] = Double.doubleToLongBits(time.time(batch, row));
      return;
    }
    long hash = mix(((long) Float.floatToIntBits(label) << 32) + Float.floatToIntBits(weight));
    float[] values = features.values();
    int start = row * multipliers.length;
    for (int i = 0; i < multipliers.length; i++) {
      hash += multipliers[i] * Float.floatToIntBits(values[start + i]);
    }
    keys[count++] = mix(hash);
  }

  /**
   * Whether the model is trained again on all rows after validation. That is the default for small
   * data, and for a split by time, which holds out the latest rows: a forecast needs those.
   */
  boolean refits() {
    return refits(attributes, count);
  }

  private static boolean refits(Attributes attributes, long rows) {
    return attributes.has(REFIT)
        ? attributes.bool(REFIT)
        : (attributes.has(TIME) || rows <= REFIT_ROWS_MAX);
  }

  private static double fraction(Attributes attributes, long rows) {
    return attributes.number(
        FRACTION,
        attributes.has(TIME)
            ? DEFAULT_FRACTION
            : Math.min(DEFAULT_FRACTION, DEFAULT_HELD_ROWS_MAX / (double) rows));
  }

  /** Estimates the memory needed to choose the validation rows and copy the split data. */
  static MemoryBudget.Need need(Attributes attributes, long rows, int width, boolean offHeap) {
    long copied =
        refits(attributes, rows) ? rows : (long) ((double) rows * fraction(attributes, rows));
    long heap = 24 * rows + 8 * copied;
    long bytes = heap + 4 * copied * width;
    return new MemoryBudget.Need(bytes, offHeap ? heap : bytes);
  }

  String describe() {
    return time == null
        ? "at random (validation.seed = " + attributes.integer(SEED) + ")"
        : "the latest by \"" + time.column() + "\"";
  }

  BitSet heldOut() {
    return time == null ? random() : latest();
  }

  /** Selects the most recent rows for validation. Rows with the same time stay together. */
  private BitSet latest() {
    double[] times =
        Arrays.stream(keys, 0, count).mapToDouble(Double::longBitsToDouble).sorted().toArray();
    int wanted = (int) Math.max(1, Math.round(count * fraction(attributes, count)));
    double first = Math.max(times[count - wanted], Math.nextUp(times[0]));
    BitSet held = new BitSet(count);
    for (int row = 0; row < count; row++) {
      held.set(row, Double.longBitsToDouble(keys[row]) >= first);
    }
    return held;
  }

  /** Samples duplicates independently, or data with few distinct rows would lose categories. */
  private BitSet random() {
    double fraction = fraction(attributes, count);
    long seed = mix(attributes.integer(SEED));
    // An open-addressing table from key to first row index + 1. A HashMap would box each key.
    int[] firstRows = new int[2 * count];
    int[] copies = new int[count];
    BitSet held = new BitSet(count);
    for (int row = 0; row < count; row++) {
      int slot = Math.floorMod((int) keys[row], firstRows.length);
      while (firstRows[slot] != 0 && keys[firstRows[slot] - 1] != keys[row]) {
        slot = (slot + 1) % firstRows.length;
      }
      if (firstRows[slot] == 0) {
        firstRows[slot] = row + 1;
      }
      int copy = copies[firstRows[slot] - 1]++;
      if (new SplittableRandom(keys[row] + seed + copy).nextDouble() < fraction) {
        held.set(row);
      }
    }
    return held;
  }
}
