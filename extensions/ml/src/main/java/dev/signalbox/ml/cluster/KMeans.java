package dev.signalbox.ml.cluster;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.ExtendedException;
import java.nio.DoubleBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.tribuo.MutableDataset;
import org.tribuo.clustering.ClusterID;
import org.tribuo.clustering.ClusteringFactory;
import org.tribuo.clustering.kmeans.KMeansTrainer;
import org.tribuo.impl.ArrayExample;
import org.tribuo.math.distance.L2Distance;
import org.tribuo.math.la.DenseVector;
import org.tribuo.math.la.SGDVector;
import org.tribuo.provenance.SimpleDataSourceProvenance;

/** Tribuo's k-means++, with several starts, a tolerance and cancellation. */
public final class KMeans extends KMeansTrainer {
  /** Convergence threshold: squared center movement over mean variance, as in scikit-learn. */
  private static final double TOLERANCE = 1e-4;

  /** Used to silence Tribuo's per-iteration log. The strong reference keeps the level in effect. */
  private static final Logger LIBRARY_LOG = Logger.getLogger("org.tribuo");

  private final BooleanSupplier cancelled;
  private final double movementMin;
  private boolean converged;

  private KMeans(Attributes attributes, double movementMin, BooleanSupplier cancelled) {
    // Uses one thread, so that the order of floating-point sums is deterministic.
    super(
        attributes.integer("center_count"),
        attributes.integer("max_iter"),
        new L2Distance(),
        Initialisation.PLUSPLUS,
        1,
        attributes.integer("seed"));
    this.movementMin = movementMin;
    this.cancelled = cancelled;
  }

  /** Estimates the heap needed for the matrices and for Tribuo's examples and vectors. */
  public static long heapBytes(long rows, int width) {
    return rows * (24L * width + 220);
  }

  /** Returns early, with unfinished centers, if it is cancelled. */
  public static Centers fit(
      List<Matrix> batches,
      Attributes attributes,
      Consumer<String> log,
      BooleanSupplier cancelled) {
    LIBRARY_LOG.setLevel(Level.OFF);
    Centers scaling = Centers.around(batches, attributes.bool("standardize"));
    MutableDataset<ClusterID> points = points(batches, scaling, attributes);
    ClusterTotals best = totals(scaling, batches);
    KMeans trainer = new KMeans(attributes, TOLERANCE * best.loss() / scaling.width(), cancelled);
    for (int start = 1;
        start <= attributes.integer("n_init") && !cancelled.getAsBoolean();
        start++) {
      trainer.converged = false;
      ClusterTotals found =
          totals(scaling.with(arrays(trainer.train(points).getCentroidVectors())), batches);
      log.accept(
          String.format(
              Locale.ROOT,
              "Start %d: loss=%.6g%s",
              start,
              found.loss(),
              trainer.converged ? "" : " (not converged; raise max_iter)"));
      best = (start == 1 || found.loss() < best.loss()) ? found : best;
    }
    return best.sorted();
  }

  public static ClusterTotals totals(Centers centers, List<Matrix> batches) {
    ClusterTotals totals = new ClusterTotals(centers);
    batches.forEach(totals::add);
    return totals;
  }

  private static MutableDataset<ClusterID> points(
      List<Matrix> batches, Centers scaling, Attributes attributes) {
    int clusters = attributes.integer("center_count");
    ClusteringFactory factory = new ClusteringFactory();
    MutableDataset<ClusterID> points =
        new MutableDataset<>(new SimpleDataSourceProvenance("query", factory), factory);
    // Tribuo sorts features by name, so sorted names keep the coordinates in column order.
    String[] names =
        IntStream.range(0, scaling.width())
            .mapToObj(Integer::toString)
            .sorted()
            .toArray(String[]::new);
    Set<DoubleBuffer> distinct = new HashSet<>();
    for (Matrix batch : batches) {
      for (int row = 0; row < batch.rows(); row++) {
        double[] point = scaling.point(batch, row);
        points.add(new ArrayExample<>(factory.getUnknownOutput(), names, point));
        if (distinct.size() < clusters) {
          distinct.add(DoubleBuffer.wrap(point));
        }
      }
    }
    if (distinct.size() < clusters) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS,
          "%d clusters need as many different rows, but the query has %d. Select more rows, or lower center_count."
              .formatted(clusters, distinct.size()),
          attributes.offset("center_count"));
    }
    return points;
  }

  private static double[][] arrays(DenseVector[] vectors) {
    return Arrays.stream(vectors).map(DenseVector::toArray).toArray(double[][]::new);
  }

  /** Leaving the centers in place ends training: Tribuo stops when no row changes its cluster. */
  @Override
  protected void mStep(
      @Nullable ForkJoinPool pool,
      DenseVector[] centers,
      Map<Integer, List<Integer>> members,
      SGDVector[] points,
      double[] weights) {
    if (converged || cancelled.getAsBoolean()) {
      return;
    }
    double[][] before = arrays(centers);
    super.mStep(pool, centers, members, points, weights);
    converged =
        IntStream.range(0, centers.length)
                .mapToDouble(i -> Centers.squaredDistance(before[i], centers[i].toArray()))
                .sum()
            <= movementMin;
  }
}
