package dev.signalbox.sql.extended;

/** An extended statement is wrong, or has failed. The message starts with its error code. */
public final class ExtendedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** For a failure that has no place in the text. */
  public static final int NO_OFFSET = -1;

  private final int offset;

  public ExtendedException(String message) {
    this(message, NO_OFFSET);
  }

  public ExtendedException(String message, int offset) {
    super(message);
    this.offset = offset;
  }

  /** In chars of the program's text. */
  public int offset() {
    return offset;
  }
}
