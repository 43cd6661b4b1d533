package dev.signalbox.ml.learn;

/** A trained model in memory. */
public interface Predictor extends AutoCloseable {
  /** The number of scores for a row: 1 for a regression, and otherwise the number of classes. */
  int outputs();

  /** For each row, the predicted value or the probability of each class, in row-major order. */
  float[] predict(Matrix features);

  byte[] toBytes();

  @Override
  void close();
}
