package dev.signalbox.core.value;

/** What is known about a value beyond its text. The names of the constants are stored. */
public enum ValueType {
  /** No declared type: it is inferred from the text. */
  UNKNOWN,
  /** Exactly one string, even if it has commas or looks like a number. */
  TEXT,
  NUMBER,
  BOOLEAN,
  /** A comma-separated list, whose items are taken verbatim. */
  LIST,
  /** A JSON array, object, boolean or null. */
  JSON,
  /** A parameter declared as text. It is never a number, but users may write a list in it. */
  PARAMETER_TEXT,
  TIME_OF_DAY,
  DURATION,
  /** A scheduled time, or the start or end of a run's data interval, in the run's time zone. */
  RUN_TIME,
  /**
   * A SQL output that is NULL or has no rows. Its text is empty, and so is the list that it gives.
   */
  NULL;

  /** Whether values compare as text, so that "1" and "1.0" differ. */
  public boolean isText() {
    return switch (this) {
      case TEXT, PARAMETER_TEXT, TIME_OF_DAY, DURATION, RUN_TIME -> true;
      case UNKNOWN, NUMBER, BOOLEAN, LIST, JSON, NULL -> false;
    };
  }
}
