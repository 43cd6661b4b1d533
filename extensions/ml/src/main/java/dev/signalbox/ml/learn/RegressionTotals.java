package dev.signalbox.ml.learn;

import dev.signalbox.sql.extended.Metric;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The sums behind the metrics of a regression. */
final class RegressionTotals implements Metrics.Totals {
  private static final int BINS = 1 << 16;

  /** The smallest divisor of a relative error, as in Keras. A label may be 0. */
  private static final double MIN_LABEL = 1e-7;

  private final Moments labels = new Moments();
  private final Moments errors = new Moments();
  private final @Nullable Histogram magnitudes;
  private double rows;
  private double squared;
  private double absolute;
  private double relative;
  private double squaredLog;

  RegressionTotals(boolean median) {
    magnitudes = median ? new Histogram(BINS) : null;
  }

  @Override
  public void add(float[] scores, int offset, float label, double weight) {
    double error = (double) scores[offset] - label;
    rows += weight;
    labels.add(label, weight);
    errors.add(error, weight);
    squared += weight * error * error;
    absolute += weight * Math.abs(error);
    relative += weight * Math.abs(error) / Math.max(MIN_LABEL, Math.abs(label));
    double logError = Math.log1p(Math.max(0, scores[offset])) - Math.log1p(Math.max(0, label));
    squaredLog += weight * logError * logError;
    if (magnitudes != null) {
      magnitudes.addMagnitude((float) error, weight);
    }
  }

  @Override
  public double value(Metric metric) {

    return switch (metric) {
      case LOSS, MSE -> squared / rows;
      case RMSE -> Math.sqrt(squared / rows);
      case MAE -> absolute / rows;
      case MAPE -> 100 * relative / rows;
      case MSLE -> squaredLog / rows;
      case MEDIAN_ERROR -> Objects.requireNonNull(magnitudes).medianMagnitude();
      case R2 -> explained(squared / rows);
      case EXPLAINED_VARIANCE -> explained(errors.variance());
      default -> throw new IllegalArgumentException(metric + " is not a metric of regressions");
    };
  }

  /** For constant labels, scikit-learn gives 1 to a perfect prediction and 0 to any other. */
  private double explained(double residual) {
    return residual == 0 ? 1 : labels.variance() == 0 ? 0 : 1 - residual / labels.variance();
  }
}
