package dev.signalbox.ml.explain;

import dev.signalbox.ml.explain.Explanation.Dot;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.learn.Predictor;
import dev.signalbox.ml.read.Select;
import dev.signalbox.sql.database.Cancellation;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Permutation importance on a sample of the rows: how much the loss grows when a column is
 * shuffled. Without labels it is how much the predictions change.
 */
final class Permutation {
  private static final int SAMPLE_FLOATS_MAX = 1 << 22;
  private static final int BATCH_ROWS = 512;
  private static final double PROBABILITY_MIN = 1e-7;

  private record Row(float[] features, float label) {}

  private final Predictor predictor;
  private final Sources sources;
  private final Cancellation cancellation;
  private final Random random;
  private final Reservoir<Row> sample;
  private boolean labelled;

  Permutation(
      Predictor predictor,
      Sources sources,
      int sampleRows,
      Random random,
      Cancellation cancellation) {
    this.predictor = predictor;
    this.sources = sources;
    this.cancellation = cancellation;
    this.random = random;
    int fitting = SAMPLE_FLOATS_MAX / (sources.ofColumn().length + predictor.outputs());
    this.sample = new Reservoir<>(Math.clamp(fitting, 2, sampleRows), random);
  }

  /** Rows whose label is NaN are skipped. */
  void add(Matrix features, float @Nullable [] labels) {
    labelled = labels != null;
    for (int row = 0; row < features.rows(); row++) {
      int start = row * features.columns();
      float label = labels == null ? 0 : labels[row];
      if (!Float.isNaN(label)) {
        sample.offer(
            () ->
                new Row(
                    Arrays.copyOfRange(features.values(), start, start + features.columns()),
                    label));
      }
    }
  }

  long rows() {
    return sample.seen();
  }

  int sampledRows() {
    return sample.rows().size();
  }

  Explanation explanation(int repeats) throws SQLException {
    List<Row> donors = new ArrayList<>(sample.rows());
    float[] original = predict(donors, new int[0]);
    double baseline = loss(original, original);
    List<Explanation.Entry> entries = new ArrayList<>();
    for (int source = 0; source < sources.size(); source++) {
      int[] columns = sources.columnsOf(source);
      List<Dot> dots = new ArrayList<>();
      for (int repeat = 0; repeat < repeats; repeat++) {
        Collections.shuffle(donors, random);
        dots.add(new Dot(loss(predict(donors, columns), original) - baseline, Double.NaN));
      }
      double mean = dots.stream().mapToDouble(Dot::position).average().orElseThrow();
      entries.add(new Explanation.Entry(sources.names().get(source), mean, dots));
    }
    String loss = predictor.outputs() == 1 ? "mean squared error" : "log loss";
    String measure =
        (labelled ? "increase in " + loss : "mean absolute change of the prediction")
            + " when shuffled";
    return new Explanation(measure, measure, entries);
  }

  /** Predicts the sample, with these columns of row i taken from {@code donors[i]}. */
  private float[] predict(List<Row> donors, int[] columns) throws SQLException {
    List<Row> rows = sample.rows();
    int width = sources.ofColumn().length;
    int outputs = predictor.outputs();
    float[] scores = new float[rows.size() * outputs];
    for (int first = 0; first < rows.size(); first += BATCH_ROWS) {
      Select.checkCancelled(cancellation);
      int count = Math.min(BATCH_ROWS, rows.size() - first);
      float[] values = new float[count * width];
      for (int row = 0; row < count; row++) {
        System.arraycopy(rows.get(first + row).features(), 0, values, row * width, width);
        for (int column : columns) {
          values[row * width + column] = donors.get(first + row).features()[column];
        }
      }
      float[] batch = predictor.predict(new Matrix(count, width, values));
      System.arraycopy(batch, 0, scores, first * outputs, count * outputs);
    }
    return scores;
  }

  private double loss(float[] scores, float[] original) {
    int outputs = predictor.outputs();
    double sum = 0;
    for (int row = 0; row < sampledRows(); row++) {
      float label = sample.rows().get(row).label();
      if (!labelled) {
        for (int i = row * outputs; i < (row + 1) * outputs; i++) {
          sum += Math.abs(scores[i] - original[i]) / outputs;
        }
      } else if (outputs == 1) {
        sum += Math.pow(scores[row] - label, 2);
      } else {
        sum -= Math.log(Math.max(PROBABILITY_MIN, scores[row * outputs + (int) label]));
      }
    }
    return sum / sampledRows();
  }
}
