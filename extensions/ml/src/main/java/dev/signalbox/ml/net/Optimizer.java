package dev.signalbox.ml.net;

import java.util.Arrays;

/** Updates weights from gradients. Its constants are the defaults of Keras. */
final class Optimizer {
  /** The update rules, each with a learning rate that suits standardized inputs. */
  enum Rule {
    ADAM(0.01),
    ADAMAX(0.02),
    NADAM(0.01),
    ADAGRAD(0.1),
    /** Implemented as Adagrad: FTRL-Proximal without its penalty terms takes the same steps. */
    FTRL(0.1),
    ADADELTA(1),
    RMSPROP(0.005),
    SGD(0.02);

    final double defaultRate;

    Rule(double defaultRate) {
      this.defaultRate = defaultRate;
    }
  }

  private static final float EPSILON = 1e-7f;
  private static final float BETA_1 = 0.9f;
  private static final float BETA_2 = 0.999f;
  private static final float RMSPROP_DECAY = 0.9f;
  private static final float ADADELTA_DECAY = 0.95f;
  private static final float ADAGRAD_START = 0.1f;

  /**
   * Added to every gradient. Without it, the moving averages of an unused weight's gradient would
   * decay to subnormal floats, which are very slow to compute with.
   */
  private static final float GRADIENT_FLOOR = 1e-15f;

  private final Net net;
  private final Rule rule;
  private final float momentum;
  private final float penalty;
  private final float[][][] first;
  private final float[][][] second;
  private long steps;
  private float firstCorrection;
  private float secondCorrection;

  /**
   * The L2 term of the mean loss is {@code penalty} times half the sum of the squared weights,
   * excluding biases.
   */
  Optimizer(Net net, Rule rule, double momentum, double penalty) {
    this.net = net;
    this.rule = rule;
    this.momentum = (float) momentum;
    this.penalty = (float) penalty;
    first = net.zeros();
    second = net.zeros();
  }

  /** Takes a step from the sum of the gradients of some rows, and clears that sum. */
  void step(float[][][] gradient, int rows, double rate) {
    steps++;
    firstCorrection = (float) (1 / (1 - StrictMath.pow(BETA_1, (double) steps)));
    secondCorrection = (float) (1 / (1 - StrictMath.pow(BETA_2, (double) steps)));
    float share = 1f / rows;
    for (int layer = 0; layer < gradient.length; layer++) {
      for (int input = 0; input < gradient[layer].length; input++) {
        float[] w = net.weights[layer][input];
        float[] g = gradient[layer][input];
        float decay = input == gradient[layer].length - 1 ? 0 : penalty;
        for (int i = 0; i < g.length; i++) {
          g[i] = g[i] * share + decay * w[i] + GRADIENT_FLOOR;
        }
        update(w, g, first[layer][input], second[layer][input], (float) rate);
        Arrays.fill(g, 0);
      }
    }
  }

  private void update(float[] w, float[] g, float[] m, float[] v, float rate) {
    switch (rule) {
      case ADAM, NADAM -> adam(w, g, m, v, rate);
      case ADAMAX -> {
        for (int i = 0; i < w.length; i++) {
          m[i] += (1 - BETA_1) * (g[i] - m[i]);
          v[i] = Math.max(BETA_2 * v[i], Math.abs(g[i]));
          w[i] -= rate * firstCorrection * m[i] / (v[i] + EPSILON);
        }
      }
      case ADAGRAD, FTRL -> {
        for (int i = 0; i < w.length; i++) {
          v[i] += g[i] * g[i];
          w[i] -= rate * g[i] / sqrt(v[i] + ADAGRAD_START);
        }
      }
      case ADADELTA -> {
        for (int i = 0; i < w.length; i++) {
          v[i] += (1 - ADADELTA_DECAY) * (g[i] * g[i] - v[i]);
          float change = g[i] * sqrt((m[i] + EPSILON) / (v[i] + EPSILON));
          m[i] += (1 - ADADELTA_DECAY) * (change * change - m[i]);
          w[i] -= rate * change;
        }
      }
      case RMSPROP -> {
        for (int i = 0; i < w.length; i++) {
          v[i] += (1 - RMSPROP_DECAY) * (g[i] * g[i] - v[i]);
          m[i] = momentum * m[i] + rate * g[i] / sqrt(v[i] + EPSILON);
          w[i] -= m[i];
        }
      }
      case SGD -> {
        for (int i = 0; i < w.length; i++) {
          m[i] = momentum * m[i] + rate * g[i];
          w[i] -= m[i];
        }
      }
    }
  }

  private void adam(float[] w, float[] g, float[] m, float[] v, float rate) {
    // Nadam looks one step ahead: it mixes the gradient into the average once more.
    float ahead = rule == Rule.NADAM ? 1 - BETA_1 : 0;
    float size = rate * firstCorrection;
    float correction = secondCorrection;
    for (int i = 0; i < w.length; i++) {
      m[i] += (1 - BETA_1) * (g[i] - m[i]);
      v[i] += (1 - BETA_2) * (g[i] * g[i] - v[i]);
      w[i] -= size * (m[i] + ahead * (g[i] - m[i])) / (sqrt(v[i] * correction) + EPSILON);
    }
  }

  private static float sqrt(float value) {
    return (float) Math.sqrt(value);
  }
}
