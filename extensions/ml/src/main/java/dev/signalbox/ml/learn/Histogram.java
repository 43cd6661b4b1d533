package dev.signalbox.ml.learn;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts positive and negative rows by score, in bounded memory. It is exact until there are more
 * distinct scores than bins. It then merges neighbours by dropping the scores' lowest bits.
 */
final class Histogram {
  private static final int HALF_BITS = Float.floatToIntBits(0.5f);

  private final int maxBins;
  private Map<Integer, double[]> bins = new HashMap<>();
  private int droppedBits;
  private double positives;
  private double negatives;

  Histogram(int maxBins) {
    this.maxBins = maxBins;
  }

  void addProbability(float probability, boolean positive, double weight) {
    // The bin key is the float's bit pattern, which is finest near 0. Above 0.5, derive the key
    // from 1 - p, so that the bins are as fine near 1.
    float p = Math.clamp(probability, 0f, 1f);
    add(
        p <= 0.5f ? Float.floatToIntBits(p) : 2 * HALF_BITS - Float.floatToIntBits(1 - p),
        positive,
        weight);
  }

  void addMagnitude(float value, double weight) {
    add(Float.floatToIntBits(Math.abs(value)), true, weight);
  }

  private void add(int key, boolean positive, double weight) {
    bins.computeIfAbsent(key >>> droppedBits, _ -> new double[2])[positive ? 1 : 0] += weight;
    positives += positive ? weight : 0;
    negatives += positive ? 0 : weight;
    while (bins.size() > maxBins) {
      Map<Integer, double[]> merged = new HashMap<>();
      bins.forEach(
          (bin, counts) ->
              merged.merge(bin >>> 1, counts, (a, b) -> new double[] {a[0] + b[0], a[1] + b[1]}));
      bins = merged;
      droppedBits++;
    }
  }

  /** NaN unless there are both positive and negative rows. */
  double areaUnderRoc() {
    double pairs = 0;
    double lowerNegatives = 0;
    for (double[] counts : new TreeMap<>(bins).values()) {
      pairs += counts[1] * (lowerNegatives + counts[0] / 2.0);
      lowerNegatives += counts[0];
    }
    return pairs / (positives * negatives);
  }

  /** NaN if there are no positive rows. */
  double averagePrecision() {
    double sum = 0;
    double hits = 0;
    double rows = 0;
    for (double[] counts : new TreeMap<>(bins).descendingMap().values()) {
      hits += counts[1];
      rows += counts[0] + counts[1];
      sum += counts[1] * (hits / rows);
    }
    return sum / positives;
  }

  double medianMagnitude() {
    return (magnitudeAt(Math.nextDown(positives / 2)) + magnitudeAt(positives / 2)) / 2;
  }

  private double magnitudeAt(double rank) {
    double seen = 0;
    for (Map.Entry<Integer, double[]> bin : new TreeMap<>(bins).entrySet()) {
      seen += bin.getValue()[1];
      if (seen > rank) {
        return Float.intBitsToFloat((bin.getKey() << droppedBits) + (1 << droppedBits) / 2);
      }
    }
    return Double.NaN;
  }
}
