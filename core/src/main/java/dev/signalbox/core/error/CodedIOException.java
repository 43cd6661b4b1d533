package dev.signalbox.core.error;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** An I/O failure with a message for users. */
public class CodedIOException extends IOException implements Coded {
  private static final long serialVersionUID = 1;

  private final ErrorCode code;

  public CodedIOException(ErrorCode code, String text) {
    this(code, text, null);
  }

  public CodedIOException(ErrorCode code, String text, @Nullable Throwable cause) {
    super(code.message(text), cause);
    this.code = code;
  }

  @Override
  public ErrorCode code() {
    return code;
  }
}
