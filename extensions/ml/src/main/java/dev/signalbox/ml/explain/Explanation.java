package dev.signalbox.ml.explain;

import java.util.Comparator;
import java.util.List;

/**
 * How much each feature matters to a model.
 *
 * @param measure the axis label of a bar chart of the importances
 * @param dotMeasure the axis label of a dot plot
 * @param features in the order of the model's columns
 */
record Explanation(String measure, String dotMeasure, List<Explanation.Entry> features) {
  /** The importance of one column of the query. */
  record Entry(String name, double importance, List<Dot> dots) {}

  /** One observation. The feature's value gives its color, and is NaN if there is none. */
  record Dot(double position, double value) {}

  List<Entry> ranked() {
    return features.stream()
        .sorted(Comparator.comparingDouble(Entry::importance).reversed())
        .toList();
  }
}
