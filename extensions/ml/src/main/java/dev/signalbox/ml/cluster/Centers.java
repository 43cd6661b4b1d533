package dev.signalbox.ml.cluster;

import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.learn.Moments;
import dev.signalbox.ml.learn.Predictor;
import java.nio.ByteBuffer;
import java.nio.DoubleBuffer;
import java.util.Arrays;
import java.util.List;

/** A k-means model. A row's score is 1 for its nearest center, and 0 for the others. */
public final class Centers implements Predictor {
  private final double[] means;
  private final double[] scales;
  private final double[][] centers;

  private Centers(double[] means, double[] scales, double[][] centers) {
    this.means = means;
    this.scales = scales;
    this.centers = centers;
  }

  /** Computes the rows' scaling, and returns a model with one center at their mean. */
  static Centers around(List<Matrix> batches, boolean standardize) {
    int width = batches.getFirst().columns();
    double[] means = new double[width];
    double[] scales = new double[width];
    for (int column = 0; column < width; column++) {
      Moments moments = new Moments();
      boolean indicator = true;
      for (Matrix batch : batches) {
        for (int row = 0; row < batch.rows(); row++) {
          float value = batch.get(row, column);
          if (!Float.isNaN(value)) {
            moments.add(value);
            indicator &= value == 0 || value == 1;
          }
        }
      }
      means[column] = moments.mean();
      // Indicator columns are not scaled, because each rare category would get its own cluster.
      scales[column] =
          (standardize && !indicator && moments.variance() > 0) ? Math.sqrt(moments.variance()) : 1;
    }
    return new Centers(means, scales, new double[1][width]);
  }

  /** Returns a model with the same scaling and other centers, which must already be scaled. */
  Centers with(double[][] others) {
    return new Centers(means, scales, others);
  }

  int width() {
    return means.length;
  }

  /** Returns the row's scaled features. A missing value is replaced by its column's mean. */
  double[] point(Matrix features, int row) {
    double[] point = new double[width()];
    for (int column = 0; column < point.length; column++) {
      float value = features.get(row, column);
      point[column] = Float.isNaN(value) ? 0 : (value - means[column]) / scales[column];
    }
    return point;
  }

  double[] center(int cluster) {
    return centers[cluster];
  }

  /** A coordinate of a center, in the unit of its feature. */
  public double coordinate(int cluster, int column) {
    return centers[cluster][column] * scales[column] + means[column];
  }

  int nearest(double[] point) {
    int nearest = 0;
    double least = Double.POSITIVE_INFINITY;
    for (int cluster = 0; cluster < centers.length; cluster++) {
      double distance = squaredDistance(point, centers[cluster]);
      if (distance < least) {
        least = distance;
        nearest = cluster;
      }
    }
    return nearest;
  }

  static double squaredDistance(double[] from, double[] to) {
    double sum = 0;
    for (int i = 0; i < from.length; i++) {
      sum += (from[i] - to[i]) * (from[i] - to[i]);
    }
    return sum;
  }

  @Override
  public int outputs() {
    return centers.length;
  }

  @Override
  public float[] predict(Matrix features) {
    float[] scores = new float[features.rows() * outputs()];
    for (int row = 0; row < features.rows(); row++) {
      scores[row * outputs() + nearest(point(features, row))] = 1;
    }
    return scores;
  }

  /** Big-endian doubles, one for each feature: the means, the scales, and then each center. */
  @Override
  public byte[] toBytes() {
    ByteBuffer bytes = ByteBuffer.allocate((2 + outputs()) * width() * Double.BYTES);
    DoubleBuffer numbers = bytes.asDoubleBuffer().put(means).put(scales);
    for (double[] center : centers) {
      numbers.put(center);
    }
    return bytes.array();
  }

  public static Centers fromBytes(byte[] bytes, int clusters) {
    DoubleBuffer numbers = ByteBuffer.wrap(bytes).asDoubleBuffer();
    double[][] rows = new double[2 + clusters][numbers.remaining() / (2 + clusters)];
    for (double[] row : rows) {
      numbers.get(row);
    }
    return new Centers(rows[0], rows[1], Arrays.copyOfRange(rows, 2, rows.length));
  }

  @Override
  public void close() {}
}
