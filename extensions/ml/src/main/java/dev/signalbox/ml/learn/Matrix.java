package dev.signalbox.ml.learn;

/** Features in row-major order. NaN is a missing value. The array may be longer than needed. */
public record Matrix(int rows, int columns, float[] values) {
  public float get(int row, int column) {
    return values[row * columns + column];
  }
}
