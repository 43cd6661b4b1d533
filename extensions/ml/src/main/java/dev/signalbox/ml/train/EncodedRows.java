package dev.signalbox.ml.train;

import dev.signalbox.ml.learn.Matrix;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Labeled rows as numbers. Closing frees the features, which are in row-major order. */
final class EncodedRows implements AutoCloseable {
  private final Arena arena = Arena.ofConfined();
  private final int width;
  private final MemorySegment features;
  private final float[] labels;
  private final float @Nullable [] weights;
  private int count;

  /** Allocates the features off the heap for XGBoost, or on the heap for neural networks. */
  EncodedRows(int capacity, int width, boolean offHeap, boolean weighted) {
    this.width = width;
    long cells = (long) capacity * width;
    features =
        offHeap
            ? arena.allocate(ValueLayout.JAVA_FLOAT, cells)
            : MemorySegment.ofArray(new float[Math.toIntExact(cells)]);
    labels = new float[capacity];
    weights = weighted ? new float[capacity] : null;
  }

  /** Appends a row of a matrix of the same width. */
  void add(MemorySegment matrix, int row, float label, float weight) {
    long bytes = (long) width * Float.BYTES;
    MemorySegment.copy(matrix, row * bytes, features, count * bytes, bytes);
    if (weights != null) {
      weights[count] = weight;
    }
    labels[count++] = label;
  }

  int count() {
    return count;
  }

  int width() {
    return width;
  }

  MemorySegment features() {
    return features;
  }

  float label(int row) {
    return labels[row];
  }

  float weight(int row) {
    return weights == null ? 1 : weights[row];
  }

  float[] labels() {
    return count == labels.length ? labels : Arrays.copyOf(labels, count);
  }

  /** Each row's weight times its class's weight; null if neither kind of weight is set. */
  float @Nullable [] weights(Map<Integer, Double> classWeights) {
    if (weights == null && classWeights.isEmpty()) {
      return null;
    }
    float[] products = new float[count];
    for (int row = 0; row < count; row++) {
      products[row] = weight(row) * classWeights.getOrDefault((int) labels[row], 1.0).floatValue();
    }
    return products;
  }

  /** A copy of the features of at most {@code limit} rows. */
  Matrix matrix(int from, int limit) {
    int rows = Math.min(limit, count - from);
    long bytes = (long) width * Float.BYTES;
    return new Matrix(
        rows, width, features.asSlice(from * bytes, rows * bytes).toArray(ValueLayout.JAVA_FLOAT));
  }

  EncodedRows copy(BitSet rows) {
    EncodedRows copy =
        new EncodedRows(rows.cardinality(), width, features.isNative(), weights != null);
    rows.stream().forEach(row -> copy.add(features, row, labels[row], weight(row)));
    return copy;
  }

  /** Keeps only the given rows, in place. */
  EncodedRows retain(BitSet rows) {
    count = 0;
    rows.stream().forEach(row -> add(features, row, labels[row], weight(row)));
    return this;
  }

  /** The constant scores with the lowest loss: the mean label, or the share of each class. */
  List<Double> baseline(int outputs) {
    double[] sums = new double[outputs];
    double total = 0;
    for (int row = 0; row < count; row++) {
      double weight = weight(row);
      total += weight;
      if (outputs == 1) {
        sums[0] += weight * labels[row];
      } else {
        sums[(int) labels[row]] += weight;
      }
    }
    double divisor = total;
    return Arrays.stream(sums).mapToObj(sum -> sum / divisor).toList();
  }

  @Override
  public void close() {
    if (arena.scope().isAlive()) {
      arena.close();
    }
  }
}
