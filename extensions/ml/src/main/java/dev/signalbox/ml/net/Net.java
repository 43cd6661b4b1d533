package dev.signalbox.ml.net;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.ml.learn.Matrix;
import dev.signalbox.ml.learn.Predictor;
import dev.signalbox.sql.extended.ExtendedException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * A feed-forward network with ReLU hidden layers. Without hidden layers it is a linear model. One
 * output is a regression, and several are a softmax over the classes.
 */
public final class Net implements Predictor {
  /** Limits memory, because training needs 16 bytes for each weight. */
  static final long MAX_WEIGHTS = 10_000_000;

  final Scaling scaling;

  /** The weights by layer, input and output. A layer's last input is always 1, for the biases. */
  final float[][][] weights;

  Net(Scaling scaling, float[][][] weights) {
    this.scaling = scaling;
    this.weights = weights;
  }

  /**
   * Loads what {@link #toBytes} returned.
   *
   * @throws ExtendedException if the bytes are damaged, or have a newer format
   */
  public static Net fromBytes(byte[] bytes) {
    return NetEncoding.decode(bytes);
  }

  static Net random(Scaling scaling, List<Integer> hidden, int outputs, SplittableRandom random) {
    int[] sizes = new int[hidden.size() + 2];
    Arrays.setAll(
        sizes, i -> i == 0 ? scaling.inputs() : i <= hidden.size() ? hidden.get(i - 1) : outputs);
    double count = 0;
    for (int layer = 1; layer < sizes.length; layer++) {
      count += (sizes[layer - 1] + 1.0) * sizes[layer];
    }
    if (count > MAX_WEIGHTS) {
      throw new ExtendedException(
          ErrorCode.MODEL_TOO_MANY_WEIGHTS,
          String.format(
              Locale.ROOT,
              "the model would have %,.0f weights, and the limit is %,d. Use fewer hidden units or features.",
              count,
              MAX_WEIGHTS));
    }
    float[][][] weights = new float[sizes.length - 1][][];
    for (int layer = 0; layer < weights.length; layer++) {
      weights[layer] = new float[sizes[layer] + 1][sizes[layer + 1]];
      // Glorot's initialization. A linear model has no symmetry to break, and starts at 0.
      double bound = Math.sqrt(6.0 / (sizes[layer] + sizes[layer + 1]));
      for (int input = 0; !hidden.isEmpty() && input < sizes[layer]; input++) {
        for (int output = 0; output < sizes[layer + 1]; output++) {
          weights[layer][input][output] = (float) random.nextDouble(-bound, bound);
        }
      }
    }
    return new Net(scaling, weights);
  }

  /** The number of columns of a feature matrix. */
  public int features() {
    return scaling.means().length;
  }

  List<Integer> hiddenUnits() {
    return Arrays.stream(weights).limit(weights.length - 1).map(layer -> layer[0].length).toList();
  }

  @Override
  public int outputs() {
    return weights[weights.length - 1][0].length;
  }

  /** Zeros in the shape of the weights. */
  float[][][] zeros() {
    return Arrays.stream(weights)
        .map(layer -> new float[layer.length][layer[0].length])
        .toArray(float[][][]::new);
  }

  @Override
  public float[] predict(Matrix features) {
    if (features.columns() != features()) {
      throw new ExtendedException(
          ErrorCode.MODEL_WEIGHTS_DAMAGED,
          "the model's weights are for %d features, but its columns give %d. Train it again."
              .formatted(features(), features.columns()));
    }
    int outputs = outputs();
    float[] scores = new float[Math.multiplyExact(features.rows(), outputs)];
    Propagation propagation = new Propagation(this, 0, new SplittableRandom(0));
    for (int row = 0; row < features.rows(); row++) {
      System.arraycopy(propagation.predict(features, row), 0, scores, row * outputs, outputs);
    }
    return scores;
  }

  @Override
  public byte[] toBytes() {
    return NetEncoding.encode(this);
  }

  @Override
  public void close() {}
}
