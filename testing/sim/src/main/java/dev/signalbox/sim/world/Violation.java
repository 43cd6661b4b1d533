package dev.signalbox.sim.world;

/** An invariant does not hold. */
public final class Violation extends AssertionError {
  private static final long serialVersionUID = 1L;

  /**
   * Creates a violation.
   *
   * @param invariant its id in ARCHITECTURE.md, such as {@code I3}, or a keyword
   */
  public Violation(String invariant, String what) {
    this(invariant + ": " + what);
  }

  private Violation(String message) {
    super(message);
  }

  /**
   * Throws a violation if the condition is false.
   *
   * @param message the invariant, a colon, and a text with {@code %s} for each value
   */
  @SuppressWarnings("AnnotateFormatMethod") // This module does not depend on that annotation.
  public static void unless(boolean holds, String message, Object... values) {
    if (!holds) {
      throw new Violation(message.formatted(values));
    }
  }
}
