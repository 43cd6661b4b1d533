package dev.signalbox.armada;

import io.grpc.Status;

/** Describes a failed call to Armada in one line. */
final class Problem {
  private static final String CLOSED = "Network closed for unknown reason";
  private static final String NOT_HTTP_2 = "First received frame was not SETTINGS";
  private static final String NOT_TLS = "not an SSL/TLS record";

  private Problem() {}

  /** Whether the connection failed, as opposed to Armada rejecting the request. */
  static boolean isConnection(Status status) {
    return status.getCause() != null || CLOSED.equals(status.getDescription());
  }

  /** Uses the innermost cause, which describes a network error best. */
  static String text(Status status) {
    String text = status.getDescription();
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      text = cause.getMessage();
    }
    return status.getCode() + (text == null ? "" : ", " + withHint(text));
  }

  /** Adds a hint to errors that suggest a TLS mismatch. */
  private static String withHint(String text) {
    if (text.startsWith(NOT_TLS)) {
      return "the server does not use TLS, but armada.tls is true";
    }
    return text.equals(CLOSED) || text.startsWith(NOT_HTTP_2)
        ? text + " (if the server uses TLS, set armada.tls)"
        : text;
  }
}
