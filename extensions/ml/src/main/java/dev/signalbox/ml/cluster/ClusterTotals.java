package dev.signalbox.ml.cluster;

import dev.signalbox.ml.learn.Matrix;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;

/** Measures how well rows fit the centers of a model, in one pass. */
public final class ClusterTotals {
  private final Centers centers;
  private final long[] sizes;
  private final long[] firstRows;
  private long rows;
  private double inertia;
  private double baseline;

  public ClusterTotals(Centers centers) {
    this.centers = centers;
    this.sizes = new long[centers.outputs()];
    this.firstRows = new long[centers.outputs()];
  }

  public void add(Matrix features) {
    double[] mean = new double[centers.width()];
    for (int row = 0; row < features.rows(); row++) {
      double[] point = centers.point(features, row);
      int cluster = centers.nearest(point);
      if (sizes[cluster]++ == 0) {
        firstRows[cluster] = rows;
      }
      rows++;
      inertia += Centers.squaredDistance(point, centers.center(cluster));
      baseline += Centers.squaredDistance(point, mean);
    }
  }

  public long size(int cluster) {
    return sizes[cluster];
  }

  /** The mean squared distance of a row to its center. */
  double loss() {
    return inertia / (double) rows;
  }

  /** The loss of a single center at the mean of the training rows. */
  public double baselineLoss() {
    return baseline / (double) rows;
  }

  public Map<String, Double> metrics() {
    Map<String, Double> metrics = new LinkedHashMap<>();
    metrics.put("loss", loss());
    metrics.put("inertia", inertia);
    return metrics;
  }

  /** Sorts the clusters largest first, so that their numbers do not depend on the seed. */
  Centers sorted() {
    return centers.with(
        IntStream.range(0, sizes.length)
            .boxed()
            .sorted(
                Comparator.<Integer>comparingLong(i -> -sizes[i])
                    .thenComparingLong(i -> firstRows[i]))
            .map(centers::center)
            .toArray(double[][]::new));
  }
}
