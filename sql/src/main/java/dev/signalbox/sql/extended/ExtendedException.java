package dev.signalbox.sql.extended;

import dev.signalbox.core.error.Coded;
import dev.signalbox.core.error.ErrorCode;

/** An extended SQL statement, such as SELECT … TO TRAIN, is invalid or has failed. */
public final class ExtendedException extends RuntimeException implements Coded {
  private static final long serialVersionUID = 1;

  /** The offset of an error that has no position in the text. */
  public static final int NO_OFFSET = -1;

  private final ErrorCode code;
  private final int offset;

  public ExtendedException(ErrorCode code, String text) {
    this(code, text, NO_OFFSET);
  }

  public ExtendedException(ErrorCode code, String text, int offset) {
    super(code.message(text));
    this.code = code;
    this.offset = offset;
  }

  /** The same error at another position. */
  public ExtendedException at(int other) {
    return new ExtendedException(code, code.textOf(String.valueOf(getMessage())), other);
  }

  @Override
  public ErrorCode code() {
    return code;
  }

  /** The error's position in the program's text, in chars. */
  public int offset() {
    return offset;
  }
}
