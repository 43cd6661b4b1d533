package dev.signalbox.core.value;

/** What is known about a value beyond its text. The names of the constants are stored. */
public enum ValueType {
  /** Read as whatever its text looks like. */
  UNKNOWN,
  /** Exactly one string, even if it has commas or looks like a number. */
  TEXT,
  NUMBER,
  BOOLEAN,
  /** Exact items, joined by commas. */
  LIST,
  /** A JSON array, object, boolean or null. */
  JSON,
  /** A parameter declared as text. It is never a number, but users may write a list in it. */
  PARAMETER_TEXT,
  TIME_OF_DAY,
  DURATION,
  /** A scheduled time or a bound of its window, which follows the run's time zone. */
  RUN_TIME;

  /** Whether two spellings of one number are different values of this type. */
  public boolean isText() {
    return switch (this) {
      case TEXT, PARAMETER_TEXT, TIME_OF_DAY, DURATION, RUN_TIME -> true;
      case UNKNOWN, NUMBER, BOOLEAN, LIST, JSON -> false;
    };
  }
}
