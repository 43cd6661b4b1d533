package dev.signalbox.fuzz;

/** Instead of AssertJ, which would take most of the time of each input. */
final class Invariants {
  private Invariants() {}

  static void require(boolean holds, String invariant) {
    if (!holds) {
      throw new AssertionError("does not hold: " + invariant);
    }
  }
}
