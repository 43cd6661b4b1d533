package dev.signalbox.fuzz;

/** Cheap assertions. AssertJ would take most of the time spent on each input. */
final class Invariants {
  private Invariants() {}

  static void require(boolean holds, String invariant) {
    if (!holds) {
      throw new AssertionError("does not hold: " + invariant);
    }
  }
}
