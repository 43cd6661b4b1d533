package dev.signalbox.sim;

import java.util.Arrays;
import java.util.stream.Collectors;

/** An invariant does not hold. */
final class Violation extends AssertionError {
  private static final long serialVersionUID = 1L;

  /**
   * Creates a violation.
   *
   * @param invariant its id in ARCHITECTURE.md, such as {@code I3}, or a keyword
   */
  Violation(String invariant, String what) {
    super(invariant + ": " + what);
  }

  /**
   * Throws a violation if the condition is false.
   *
   * @param what the parts of the message, joined only on failure
   */
  static void unless(boolean holds, String invariant, Object... what) {
    if (!holds) {
      throw new Violation(
          invariant, Arrays.stream(what).map(String::valueOf).collect(Collectors.joining()));
    }
  }
}
