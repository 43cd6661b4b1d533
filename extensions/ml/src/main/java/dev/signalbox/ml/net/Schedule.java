package dev.signalbox.ml.net;

import dev.signalbox.sql.extended.Attributes;

/** How long training runs, in what batches, and at what learning rate. */
record Schedule(int batchRows, int stepsPerEpoch, long steps, double rate) {
  /** Settings that the statement omits get defaults based on the number of rows. */
  static Schedule of(Attributes attributes, int rows, double defaultRate) {
    int batchRows =
        Math.min(rows, attributes.integer("train.batch_size", Math.clamp(rows / 100, 4, 256)));
    int stepsPerEpoch = Math.ceilDiv(rows, batchRows);
    int epochs = attributes.integer("train.epoch", Math.clamp(1_000_000 / rows, 10, 100));
    long steps = (long) epochs * stepsPerEpoch;
    int maxSteps = attributes.integer("train.max_steps");
    // The gradient of a small batch is noisy, so it gets a smaller step.
    double rate = defaultRate * Math.min(1, Math.sqrt(batchRows / 16.0));
    return new Schedule(
        batchRows,
        stepsPerEpoch,
        maxSteps == 0 ? steps : Math.min(steps, maxSteps),
        attributes.number("optimizer.learning_rate", rate));
  }

  long epochs() {
    return Math.ceilDiv(steps, stepsPerEpoch);
  }

  /** The rate is constant for the first half, then falls to 0 so that the weights settle. */
  double rateAt(long step) {
    return rate * Math.min(1, 2.0 * (steps - step) / steps);
  }
}
