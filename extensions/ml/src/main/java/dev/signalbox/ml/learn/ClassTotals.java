package dev.signalbox.ml.learn;

import dev.signalbox.sql.extended.Metric;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/** The sums behind the metrics of a classifier. */
final class ClassTotals implements Metrics.Totals {
  private static final int BINS = 1 << 17;
  private static final int MIN_BINS_PER_CLASS = 256;

  /** Keeps the log loss finite if the true class gets a probability of 0. */
  private static final float MIN_PROBABILITY = Math.ulp(1f);

  private final int classes;
  private final double[] actual;
  private final double[] predicted;
  private final double[] correct;

  /** A histogram per class from {@code firstPositive} on, if a metric such as AUC needs them. */
  private final List<Histogram> rankings = new ArrayList<>();

  private final Scoring scoring;

  /** The weight of the rows by actual and predicted class. */
  final double[][] confusion;

  private final int firstPositive;
  private final int lastPositive;
  private double rows;
  private double crossEntropy;
  private double squaredError;

  ClassTotals(int classes, boolean ranks, Scoring scoring) {
    this.scoring = scoring;
    confusion = new double[classes][classes];
    this.classes = classes;
    actual = new double[classes];
    predicted = new double[classes];
    correct = new double[classes];
    firstPositive = classes == 2 ? scoring.positive() : 0;
    lastPositive = classes == 2 ? firstPositive : classes - 1;
    for (int c = firstPositive; ranks && c <= lastPositive; c++) {
      rankings.add(new Histogram(Math.max(MIN_BINS_PER_CLASS, BINS / classes)));
    }
  }

  @Override
  public void add(float[] scores, int offset, float label, double weight) {
    int truth = (int) label;
    int best = scoring.decide(scores, offset, classes);
    rows += weight;
    predicted[best] += weight;
    float probability = 0;
    if (truth >= 0 && truth < classes) {
      actual[truth] += weight;
      confusion[truth][best] += weight;
      correct[truth] += best == truth ? weight : 0;
      probability = scores[offset + truth];
    }
    crossEntropy -= weight * Math.log(Math.max(MIN_PROBABILITY, probability));
    squaredError += weight * (1.0 - probability) * (1.0 - probability);
    for (int i = 0; i < rankings.size(); i++) {
      int c = firstPositive + i;
      rankings.get(i).addProbability(scores[offset + c], c == truth, weight);
    }
  }

  @Override
  public double value(Metric metric) {
    double accuracy = Arrays.stream(correct).sum() / rows;
    return switch (metric) {
      case LOSS, LOG_LOSS -> crossEntropy / rows;
      case ACCURACY -> accuracy;
      case ERROR_RATE -> 1 - accuracy;
      case BALANCED_ACCURACY -> mean(0, classes - 1, c -> correct[c] / actual[c]);
      case PRECISION -> meanRatio(c -> predicted[c]);
      case RECALL -> meanRatio(c -> actual[c]);
      case F1 -> meanRatio(c -> (predicted[c] + actual[c]) / 2.0);
      case KAPPA -> {
        double chance =
            classes * mean(0, classes - 1, c -> actual[c] / rows * (predicted[c] / rows));
        yield (accuracy - chance) / (1 - chance);
      }
      case AUC ->
          mean(firstPositive, lastPositive, c -> rankings.get(c - firstPositive).areaUnderRoc());
      case AVERAGE_PRECISION ->
          mean(
              firstPositive, lastPositive, c -> rankings.get(c - firstPositive).averagePrecision());
      case BRIER -> squaredError / rows;
      case TRUE_POSITIVES -> correct[firstPositive];
      case TRUE_NEGATIVES -> correct[1 - firstPositive];
      case FALSE_POSITIVES -> predicted[firstPositive] - correct[firstPositive];
      case FALSE_NEGATIVES -> predicted[1 - firstPositive] - correct[1 - firstPositive];
      default -> throw new IllegalArgumentException(metric + " is not a metric of classifiers");
    };
  }

  /** As in scikit-learn, 0/0 is 0, and a class that is neither present nor predicted is skipped. */
  private double meanRatio(IntToDoubleFunction denominator) {
    return mean(
        firstPositive,
        lastPositive,
        c ->
            classes > 2 && actual[c] + predicted[c] == 0
                ? Double.NaN
                : correct[c] == 0 ? 0 : correct[c] / denominator.applyAsDouble(c));
  }

  /** The mean over the classes for which the value is defined. */
  private double mean(int firstClass, int lastClass, IntToDoubleFunction value) {
    return IntStream.rangeClosed(firstClass, lastClass)
        .mapToDouble(value)
        .filter(v -> !Double.isNaN(v))
        .average()
        .orElse(Double.NaN);
  }
}
