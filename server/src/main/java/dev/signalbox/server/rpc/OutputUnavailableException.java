package dev.signalbox.server.rpc;

import dev.signalbox.core.error.ErrorCode;

/** An output is there, but not within reach just now. The message is for people, with its code. */
public final class OutputUnavailableException extends RuntimeException {
  /** The notice that ends a log whose rest may be unreachable. */
  public static final String MORE_ELSEWHERE =
      ErrorCode.OUTPUT_UNAVAILABLE.message(
          "more output may be on a server that is not responding; retry when it is back");

  private static final long serialVersionUID = 1L;

  public OutputUnavailableException(String message) {
    // No stack trace: it is an answer.
    super(message, null, false, false);
  }
}
