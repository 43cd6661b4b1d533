package dev.signalbox.ml.learn;

import java.util.List;

/**
 * How a model's scores become classes, and what they are compared with. Models store this record.
 *
 * @param positive the number of the positive class, if there are two
 * @param threshold the positive class is predicted above this probability
 * @param baseline the training rows' mean label, or share of each class; empty if unknown
 */
public record Scoring(int positive, double threshold, List<Double> baseline) {
  /** The scoring of models that were stored without one. */
  public static final Scoring DEFAULT = new Scoring(1, 0.5, List.of());

  public Scoring {
    baseline = List.copyOf(baseline);
  }

  public Scoring withThreshold(double value) {
    return new Scoring(positive, value, baseline);
  }

  public Scoring withBaseline(List<Double> scores) {
    return new Scoring(positive, threshold, scores);
  }

  /** Changes the positive class, and uses 1 - threshold so that the decision boundary stays. */
  public Scoring withPositive(int number) {
    return number == positive ? this : new Scoring(number, 1 - threshold, baseline);
  }

  /** Whether a custom threshold can select a class other than the most probable one. */
  public boolean hasThreshold() {
    return threshold != 0.5;
  }

  /** The predicted class of the row whose probabilities start at {@code offset}. */
  public int decide(float[] scores, int offset, int classes) {
    if (hasThreshold()) {
      return scores[offset + positive] > (float) threshold ? positive : 1 - positive;
    }
    int best = 0;
    for (int c = 1; c < classes; c++) {
      best = scores[offset + c] > scores[offset + best] ? c : best;
    }
    return best;
  }
}
