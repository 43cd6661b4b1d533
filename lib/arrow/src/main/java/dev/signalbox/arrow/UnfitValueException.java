package dev.signalbox.arrow;

import dev.signalbox.core.error.ErrorCode;

/** A value that its column's Arrow type cannot hold exactly. The stream cannot go on. */
public final class UnfitValueException extends Exception {

  private static final int VALUE_CHARS_MAX = 100;
  private static final long serialVersionUID = 1;

  private final String text;

  private UnfitValueException(String text) {
    super(ErrorCode.ARROW_VALUE_UNFIT.message(text));
    this.text = text;
  }

  UnfitValueException(String column, String type, String label, String value, long row) {
    this(
        "column \""
            + column
            + "\" ("
            + type
            + ") is "
            + label
            + " in Arrow, which cannot hold "
            + (value.length() > VALUE_CHARS_MAX ? value.substring(0, VALUE_CHARS_MAX) + "…" : value)
            + " in row "
            + row
            + "; cast the column to text in the statement, or read the result in another format");
  }

  /** The message without its code. */
  public String text() {
    return text;
  }
}
