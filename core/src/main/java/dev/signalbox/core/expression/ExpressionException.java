package dev.signalbox.core.expression;

/** A reference or condition is invalid, or has no value. Its texts are for users. */
public final class ExpressionException extends Exception {
  private static final long serialVersionUID = 1;

  private final String explanation;

  public ExpressionException(String message) {
    this(message, message);
  }

  ExpressionException(String message, String explanation) {
    super(message);
    this.explanation = explanation;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }

  /**
   * The error text, possibly with more detail than {@link #getMessage}. The message itself cannot
   * be reworded, because it is stored in the replicated state of runs.
   */
  public String explanation() {
    return explanation;
  }

  /** Wraps an {@link ExpressionException} in code that cannot throw checked exceptions. */
  static final class Unchecked extends RuntimeException {
    private static final long serialVersionUID = 1;

    final ExpressionException checked;

    Unchecked(ExpressionException cause) {
      super(cause);
      checked = cause;
    }
  }
}
