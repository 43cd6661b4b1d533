package dev.signalbox.server.transport.grpc;

import dev.signalbox.server.compat.sqlflow.ProgramEnded;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.ServiceException;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.concurrent.CompletionException;

/** Errors in the words of gRPC. */
final class Statuses {
  /** Clients take 8 KiB for all headers of an answer. */
  private static final int HEADER_BYTES_MAX = 6 * 1024;

  private Statuses() {}

  /** Of whatever went wrong. */
  static Status of(Throwable failure) {
    if (failure instanceof CompletionException && failure.getCause() != null) {
      return of(failure.getCause());
    }
    if (failure instanceof StatusException e) {
      return e.getStatus();
    }
    if (failure instanceof ProgramEnded e) {
      // It would fail again: nobody should repeat the call by himself.
      Status status = e.cancelled() ? Status.CANCELLED : Status.FAILED_PRECONDITION;
      return status.withDescription(cut(String.valueOf(e.getMessage())));
    }
    ServiceException e = ApiErrors.from(failure);
    // The cause is not sent. The dispatcher reads it when the call is closed.
    return ServiceException.grpc(e.status())
        .toStatus()
        .withDescription(cut(String.valueOf(e.getMessage())))
        .withCause(e);
  }

  /**
   * A text travels in a header, where all but plain ASCII takes three bytes for each of its own.
   */
  private static String cut(String text) {
    int bytes = 0;
    for (int at = 0; at < text.length(); ) {
      int c = text.codePointAt(at);
      bytes +=
          c >= ' ' && c < 0x7f && c != '%'
              ? 1
              : c < 0x80 ? 3 : c < 0x800 ? 6 : c < 0x10000 ? 9 : 12;
      if (bytes > HEADER_BYTES_MAX) {
        return text.substring(0, at) + "…";
      }
      at += Character.charCount(c);
    }
    return text;
  }
}
