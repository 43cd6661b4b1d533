package dev.signalbox.server.platform.runtime;

import java.io.IOException;

/** A port cannot be opened. Callers that wait for its address get this as the cause. */
public final class CannotListenException extends IOException {
  private static final long serialVersionUID = 1;

  public CannotListenException(String message) {
    super(message);
  }
}
