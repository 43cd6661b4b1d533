package dev.signalbox.ml.explain;

import dev.signalbox.ml.explain.Explanation.Dot;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.tree.Booster;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Accumulates the SHAP values of an XGBoost model, batch by batch. */
final class Shap {
  private static final int SAMPLE_ROWS = 400;
  private static final int BATCH_FLOATS = 1 << 20;

  /** Limits rows times trees per batch, because XGBoost cannot cancel a running batch. */
  private static final int BATCH_TREES = 200_000;

  private static final int BATCH_ROWS_MIN = 32;

  /** Receives the SHAP values of one row and class: one for each source column, then the bias. */
  @FunctionalInterface
  interface Sink {
    void add(float[] values) throws SQLException;
  }

  private record Sampled(float[] shap, float[] features) {}

  private final Booster booster;
  private final Sources sources;
  private final double[] absoluteSums;
  private final Reservoir<Sampled> sample;

  /** For each query column, the index of its feature matrix column; -1 if it has several. */
  private final int[] onlyColumns;

  Shap(Booster booster, Sources sources, Random random) {
    this.booster = booster;
    this.sources = sources;
    this.absoluteSums = new double[sources.size()];
    this.sample = new Reservoir<>(SAMPLE_ROWS, random);
    this.onlyColumns =
        IntStream.range(0, sources.size())
            .mapToObj(sources::columnsOf)
            .mapToInt(columns -> columns.length == 1 ? columns[0] : -1)
            .toArray();
  }

  int batchRows() {
    long floatsPerRow = booster.groups() * (sources.ofColumn().length + 1L);
    int trees = Math.max(1, booster.rounds() * booster.groups());
    return Math.clamp(
        BATCH_FLOATS / floatsPerRow, 1, Math.max(BATCH_ROWS_MIN, BATCH_TREES / trees));
  }

  long rows() {
    return sample.seen();
  }

  void add(Matrix features, Sink sink) throws SQLException {
    float[] contributions = booster.contributions(features);
    for (int row = 0; row < features.rows(); row++) {
      float[] predicted = new float[0];
      double bestMargin = Double.NEGATIVE_INFINITY;
      for (int group = 0; group < booster.groups(); group++) {
        int start = (row * booster.groups() + group) * (features.columns() + 1);
        float[] values = bySource(contributions, start);
        double margin = values[sources.size()];
        for (int source = 0; source < sources.size(); source++) {
          absoluteSums[source] += Math.abs(values[source]);
          margin += values[source];
        }
        if (group == 0 || margin > bestMargin) {
          bestMargin = margin;
          predicted = values;
        }
        sink.add(values);
      }
      offer(predicted, features, row);
    }
  }

  /** SHAP values are additive, so a query column's value is the sum over its matrix columns. */
  private float[] bySource(float[] contributions, int start) {
    int[] ofColumn = sources.ofColumn();
    float[] values = new float[sources.size() + 1];
    for (int column = 0; column < ofColumn.length; column++) {
      values[ofColumn[column]] += contributions[start + column];
    }
    values[sources.size()] = contributions[start + ofColumn.length];
    return values;
  }

  private void offer(float[] shap, Matrix features, int row) {
    sample.offer(
        () -> {
          float[] values = new float[onlyColumns.length];
          for (int source = 0; source < values.length; source++) {
            int column = onlyColumns[source];
            values[source] = column < 0 ? Float.NaN : features.get(row, column);
          }
          return new Sampled(shap, values);
        });
  }

  Explanation explanation() {
    List<Explanation.Entry> entries =
        IntStream.range(0, sources.size()).mapToObj(this::entry).toList();
    return booster.groups() == 1
        ? new Explanation("mean absolute SHAP value", "SHAP value", entries)
        : new Explanation(
            "mean absolute SHAP value, summed over the classes",
            "SHAP value for the predicted class",
            entries);
  }

  private Explanation.Entry entry(int source) {
    List<Dot> dots =
        sample.rows().stream()
            .map(row -> new Dot(row.shap()[source], row.features()[source]))
            .toList();
    return new Explanation.Entry(sources.names().get(source), absoluteSums[source] / rows(), dots);
  }
}
