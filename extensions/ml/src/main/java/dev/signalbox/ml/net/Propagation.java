package dev.signalbox.ml.net;

import dev.signalbox.ml.learn.Matrix;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * The forward and backward pass for one row at a time. It uses one thread and StrictMath, so a seed
 * gives the same weights on every machine.
 */
final class Propagation {
  private final Net net;
  private final float dropout;
  private final SplittableRandom random;

  /** The inputs, and then the outputs of each layer. */
  private final float[][] values;

  /** The derivative of the loss by each value, before its activation function. */
  private final float[][] deltas;

  Propagation(Net net, double dropout, SplittableRandom random) {
    this.net = net;
    this.dropout = (float) dropout;
    this.random = random;
    values = new float[net.weights.length + 1][];
    Arrays.setAll(
        values, i -> new float[i == 0 ? net.scaling.inputs() : net.weights[i - 1][0].length]);
    deltas = Arrays.stream(values).map(float[]::clone).toArray(float[][]::new);
  }

  /** The predicted value or the probabilities, in an array that the next call overwrites. */
  float[] predict(Matrix features, int row) {
    float[] outputs = forward(features, row);
    if (outputs.length == 1) {
      outputs[0] = outputs[0] * net.scaling.labelDeviation() + net.scaling.labelMean();
    } else {
      softmax(outputs);
    }
    return outputs;
  }

  /**
   * Adds the gradient of a row's loss, and returns the loss. That is the cross-entropy, or half the
   * squared error of the standardized label.
   */
  double addGradient(Matrix features, int row, float label, float weight, float[][][] gradient) {
    float[] outputs = forward(features, row);
    float[] delta = deltas[deltas.length - 1];
    double loss;
    if (outputs.length == 1) {
      delta[0] = outputs[0] - (label - net.scaling.labelMean()) / net.scaling.labelDeviation();
      loss = 0.5 * delta[0] * delta[0];
    } else {
      float logit = outputs[(int) label];
      loss = softmax(outputs) - logit;
      System.arraycopy(outputs, 0, delta, 0, outputs.length);
      delta[(int) label] -= 1;
    }
    for (int i = 0; i < delta.length; i++) {
      delta[i] *= weight;
    }
    for (int layer = net.weights.length - 1; layer >= 0; layer--) {
      backward(layer, gradient[layer]);
    }
    return weight * loss;
  }

  private float[] forward(Matrix features, int row) {
    net.scaling.apply(features, row, values[0]);
    for (int layer = 0; layer < net.weights.length; layer++) {
      float[][] weights = net.weights[layer];
      float[] inputs = values[layer];
      float[] outputs = values[layer + 1];
      System.arraycopy(weights[inputs.length], 0, outputs, 0, outputs.length);
      for (int i = 0; i < inputs.length; i++) {
        if (inputs[i] != 0) {
          addScaled(outputs, inputs[i], weights[i]);
        }
      }
      if (layer < net.weights.length - 1) {
        activate(outputs);
      }
    }
    return values[values.length - 1];
  }

  private void activate(float[] units) {
    for (int i = 0; i < units.length; i++) {
      units[i] = Math.max(0, units[i]);
    }
    for (int i = 0; dropout > 0 && i < units.length; i++) {
      units[i] = random.nextFloat() < dropout ? 0 : units[i] / (1 - dropout);
    }
  }

  private void backward(int layer, float[][] gradient) {
    float[] inputs = values[layer];
    float[] delta = deltas[layer + 1];
    addScaled(gradient[inputs.length], 1, delta);
    for (int i = 0; i < inputs.length; i++) {
      deltas[layer][i] = 0;
      if (inputs[i] != 0) {
        addScaled(gradient[i], inputs[i], delta);
        if (layer > 0) {
          deltas[layer][i] = dot(net.weights[layer][i], delta) / (1 - dropout);
        }
      }
    }
  }

  /** Replaces logits with probabilities, and returns the logarithm of the normalizing sum. */
  private static double softmax(float[] logits) {
    float max = Float.NEGATIVE_INFINITY;
    for (float logit : logits) {
      max = Math.max(max, logit);
    }
    double sum = 0;
    for (int i = 0; i < logits.length; i++) {
      // The floor avoids subnormal numbers, which are very slow to compute with.
      logits[i] = (float) StrictMath.exp(Math.max(-50, logits[i] - max));
      sum += logits[i];
    }
    for (int i = 0; i < logits.length; i++) {
      logits[i] = (float) (logits[i] / sum);
    }
    return max + StrictMath.log(sum);
  }

  private static void addScaled(float[] sum, float factor, float[] terms) {
    for (int i = 0; i < sum.length; i++) {
      sum[i] += factor * terms[i];
    }
  }

  /** Four independent sums, because the JIT compiler may not reorder a single one. */
  private static float dot(float[] a, float[] b) {
    float s0 = 0;
    float s1 = 0;
    float s2 = 0;
    float s3 = 0;
    int i = 0;
    for (; i + 3 < a.length; i += 4) {
      s0 += a[i] * b[i];
      s1 += a[i + 1] * b[i + 1];
      s2 += a[i + 2] * b[i + 2];
      s3 += a[i + 3] * b[i + 3];
    }
    for (; i < a.length; i++) {
      s0 += a[i] * b[i];
    }
    return s0 + s1 + s2 + s3;
  }
}
