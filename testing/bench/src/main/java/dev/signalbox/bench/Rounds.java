package dev.signalbox.bench;

import java.util.Arrays;
import java.util.List;

/** Measures several subjects in turns, so that a noisy machine slows all of them alike. */
record Rounds(int warmUp, int measured) {
  @FunctionalInterface
  interface Measure<T> {
    double on(T subject) throws Exception;
  }

  /** Returns each subject's median. The order of the subjects rotates between rounds. */
  <T> double[] medians(List<T> subjects, Measure<T> measure) throws Exception {
    double[][] values = new double[subjects.size()][measured];
    for (int round = -warmUp; round < measured; round++) {
      for (int turn = 0; turn < subjects.size(); turn++) {
        int which = Math.floorMod(round + turn, subjects.size());
        values[which][Math.max(0, round)] = measure.on(subjects.get(which));
      }
    }
    return Arrays.stream(values).mapToDouble(LogTails::median).toArray();
  }
}
