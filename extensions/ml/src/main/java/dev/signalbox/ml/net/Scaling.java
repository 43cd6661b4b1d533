package dev.signalbox.ml.net;

import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.learn.Moments;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Standardizes features and regression labels. A missing or infinite feature becomes 0 after
 * scaling. A column that had missing values in training has a second input that marks them.
 */
@SuppressWarnings("ArrayRecordComponent") // equals is never called.
record Scaling(
    float[] means, float[] deviations, int[] marked, float labelMean, float labelDeviation) {
  static Scaling fit(NetTrainer.Rows rows, boolean regression) {
    Matrix features = rows.features();
    int columns = features.columns();
    Moments[] moments = new Moments[columns];
    Arrays.setAll(moments, _ -> new Moments());
    boolean[] continuous = new boolean[columns];
    Moments labels = new Moments();
    for (int row = 0; row < features.rows(); row++) {
      labels.add(rows.labels()[row]);
      for (int column = 0; column < columns; column++) {
        float value = features.get(row, column);
        if (Float.isFinite(value)) {
          moments[column].add(value);
          continuous[column] |= value != 0 && value != 1;
        }
      }
    }
    float[] means = new float[columns];
    float[] deviations = new float[columns];
    for (int column = 0; column < columns; column++) {
      // Leaves 0/1 columns unscaled: scaling inflates rare categories, and zeros are fast.
      means[column] = continuous[column] ? (float) moments[column].mean() : 0;
      deviations[column] = continuous[column] ? deviation(moments[column]) : 1;
    }
    int[] marked =
        IntStream.range(0, columns).filter(c -> moments[c].count() < features.rows()).toArray();
    return regression
        ? new Scaling(means, deviations, marked, (float) labels.mean(), deviation(labels))
        : new Scaling(means, deviations, marked, 0, 1);
  }

  private static float deviation(Moments moments) {
    float deviation = (float) Math.sqrt(moments.variance());
    return deviation > 0 ? deviation : 1;
  }

  int inputs() {
    return means.length + marked.length;
  }

  void apply(Matrix features, int row, float[] inputs) {
    for (int column = 0; column < means.length; column++) {
      float value = features.get(row, column);
      inputs[column] = Float.isFinite(value) ? (value - means[column]) / deviations[column] : 0;
    }
    for (int i = 0; i < marked.length; i++) {
      inputs[means.length + i] = Float.isFinite(features.get(row, marked[i])) ? 0 : 1;
    }
  }
}
