package dev.signalbox.ml.learn;

/** A running mean and variance by Welford's method, which is accurate for large values too. */
public final class Moments {
  private long count;
  private double weights;
  private double mean;
  private double squares;

  public void add(double value) {
    add(value, 1);
  }

  /** The weight must be positive. */
  public void add(double value, double weight) {
    double delta = value - mean;
    count++;
    weights += weight;
    mean += weight * delta / weights;
    squares += weight * delta * (value - mean);
  }

  public long count() {
    return count;
  }

  /** The mean, or 0 if there are no values. */
  public double mean() {
    return mean;
  }

  /** The population variance; 0 without values. */
  public double variance() {
    return count == 0 ? 0 : squares / weights;
  }
}
