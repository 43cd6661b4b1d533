package dev.signalbox.armada;

import io.grpc.Status;

/** What went wrong between here and Armada, in one line. */
final class Problem {
  private static final String CLOSED = "Network closed for unknown reason";
  private static final String NOT_HTTP_2 = "First received frame was not SETTINGS";
  private static final String NOT_TLS = "not an SSL/TLS record";

  private Problem() {}

  /** Whether it was the connection, and not Armada that refused what it was asked. */
  static boolean isConnection(Status status) {
    return status.getCause() != null || CLOSED.equals(status.getDescription());
  }

  /** Of a network's trouble the innermost cause says most. */
  static String text(Status status) {
    String text = status.getDescription();
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      text = cause.getMessage();
    }
    return status.getCode() + (text == null ? "" : ", " + withHint(text));
  }

  /** When one side speaks TLS and the other does not, neither says so. */
  private static String withHint(String text) {
    if (text.startsWith(NOT_TLS)) {
      return "the server does not use TLS, but armada.tls is true";
    }
    return text.equals(CLOSED) || text.startsWith(NOT_HTTP_2)
        ? text + " (if the server uses TLS, set armada.tls)"
        : text;
  }
}
