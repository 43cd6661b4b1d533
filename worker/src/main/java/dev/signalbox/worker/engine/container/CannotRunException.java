package dev.signalbox.worker.engine.container;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.Outcome;

/** An attempt cannot run, however often it is tried. The message is for users, with its code. */
public final class CannotRunException extends Exception {
  private static final long serialVersionUID = 1;

  public CannotRunException(String message) {
    super(message);
  }

  public CannotRunException(ErrorCode code, String text) {
    super(code.message(text));
  }

  public Outcome outcome() {
    return Outcome.failed(String.valueOf(getMessage()));
  }
}
