package dev.signalbox.server.platform;

import dev.signalbox.core.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/** A startup failure that the user can fix. */
public final class StartException extends Exception {
  private static final long serialVersionUID = 1;

  public StartException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** The message of the first cause that has an error code, or else of the root cause. */
  public static String reason(Throwable e) {
    Throwable root = e;
    while (root.getCause() != null && !ErrorCode.isCoded(root.getMessage())) {
      root = root.getCause();
    }
    String message = root.getMessage();
    return message == null ? root.getClass().getSimpleName() : message;
  }
}
