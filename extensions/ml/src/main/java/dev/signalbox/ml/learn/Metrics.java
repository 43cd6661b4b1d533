package dev.signalbox.ml.learn;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.Metric;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Computes metrics from batches of predictions, in memory that does not grow with the rows.
 *
 * <p>With two classes, {@link Scoring} names the positive one. With more, precision, recall, F1,
 * AUC and average precision are unweighted means over the classes. The loss is the mean
 * cross-entropy of a classifier, and the mean squared error of a regression.
 */
public final class Metrics {
  /** The sums behind the metrics of one kind of model. */
  interface Totals {
    void add(float[] scores, int offset, float label, double weight);

    double value(Metric metric);
  }

  private final Map<String, Metric> metrics = new LinkedHashMap<>();
  private final int outputs;
  private final Totals totals;
  private long rows;

  /**
   * Starts with no rows.
   *
   * @param outputs as {@link Predictor#outputs}
   * @throws ExtendedException if a metric is unknown, or not defined for such a model
   */
  public Metrics(List<String> names, int outputs) {
    this(names, outputs, Scoring.DEFAULT);
  }

  public Metrics(List<String> names, int outputs, Scoring scoring) {
    this.outputs = outputs;
    for (String name : names) {
      metrics.put(
          name,
          Metric.named(name)
              .filter(metric -> applies(metric, outputs))
              .orElseThrow(() -> undefined(name, outputs)));
    }
    totals =
        outputs == 1
            ? new RegressionTotals(metrics.containsValue(Metric.MEDIAN_ERROR))
            : new ClassTotals(
                outputs,
                metrics.containsValue(Metric.AUC)
                    || metrics.containsValue(Metric.AVERAGE_PRECISION),
                scoring);
  }

  /** The metrics to report if a statement names none. */
  public static List<String> defaults(int outputs) {
    return List.of("loss", outputs == 1 ? "MeanSquaredError" : "Accuracy");
  }

  private static boolean applies(Metric metric, int outputs) {
    return switch (metric.task()) {
      case ANY -> true;
      case CLASSIFICATION -> outputs > 1;
      case TWO_CLASSES -> outputs == 2;
      case REGRESSION -> outputs == 1;
    };
  }

  private static ExtendedException undefined(String name, int outputs) {
    return new ExtendedException(
        ErrorCode.MODEL_UNDEFINED_METRIC,
        "the metric \"%s\" is not defined for %s. Use one of %s."
            .formatted(
                name,
                outputs == 1 ? "a regression" : "a classifier with " + outputs + " classes",
                Arrays.stream(Metric.values())
                    .filter(metric -> applies(metric, outputs))
                    .map(metric -> metric.spellings().getFirst())
                    .collect(Collectors.joining(", "))));
  }

  /**
   * Adds a batch.
   *
   * @param scores as {@link Predictor#predict} returns them
   * @param labels values or class numbers; a row with NaN is skipped, and a class number that the
   *     model does not have, such as -1, counts as a wrong prediction
   */
  public void add(float[] scores, float[] labels, int count) {
    for (int row = 0; row < count; row++) {
      add(scores, row * outputs, labels[row], 1);
    }
  }

  /** Adds the row whose scores start at {@code offset}, unless it has no label or no weight. */
  public void add(float[] scores, int offset, float label, double weight) {
    if (!Float.isNaN(label) && weight > 0) {
      totals.add(scores, offset, label, weight);
      rows++;
    }
  }

  /** A cell of a classifier's confusion matrix: the number of rows, or the sum of their weights. */
  public double confusion(int actual, int predicted) {
    return ((ClassTotals) totals).confusion[actual][predicted];
  }

  /** The number of rows that had a label. */
  public long rows() {
    return rows;
  }

  /** The metrics in the requested order. An undefined one, such as AUC with one class, is NaN. */
  public Map<String, Double> values() {
    Map<String, Double> values = new LinkedHashMap<>();
    metrics.forEach(
        (name, metric) -> values.put(name, rows == 0 ? Double.NaN : totals.value(metric)));
    return values;
  }
}
