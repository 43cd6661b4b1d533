package dev.signalbox.copy.type;

/** A column cannot store a value exactly. The message completes a sentence about the value. */
final class Unfit extends RuntimeException {
  static final String ROUNDED = "would be rounded";
  static final String OUT_OF_RANGE = "is out of range";
  private static final long serialVersionUID = 1;

  Unfit(String predicate) {
    super(predicate, null, false, false);
  }

  static void unless(boolean condition, String predicate) {
    if (!condition) {
      throw new Unfit(predicate);
    }
  }
}
