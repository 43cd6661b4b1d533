package dev.signalbox.ml.train;

import dev.signalbox.ml.model.Scorecard;
import java.util.Map;
import java.util.function.Consumer;

/** Logs the metrics of boosting rounds: all of the first 100, and at most 100 more. */
record Progress(Consumer<String> log, int rounds) {
  private static final int LINES = 100;

  /** Rounds are counted from 1. */
  boolean isDue(int round) {
    return round <= LINES || round == rounds || round % Math.ceilDiv(rounds, LINES) == 0;
  }

  void report(int round, Map<String, Double> metrics) {
    if (isDue(round)) {
      log.accept("round " + round + "/" + rounds + ":" + Scorecard.format(metrics));
    }
  }
}
