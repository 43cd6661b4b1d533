package dev.signalbox.server.transport.grpc;

import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.ProgramEnded;
import dev.signalbox.server.rpc.ServiceException;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.concurrent.CompletionException;

/** Converts errors to gRPC statuses. */
final class Statuses {
  /** Clients accept 8 KiB of response headers in total. */
  private static final int HEADER_BYTES_MAX = 6 * 1024;

  private Statuses() {}

  static Status of(Throwable failure) {
    if (failure instanceof CompletionException && failure.getCause() != null) {
      return of(failure.getCause());
    }
    if (failure instanceof StatusException e) {
      return e.getStatus();
    }
    if (failure instanceof ProgramEnded e) {
      // A retry would not help, so use a status that clients do not retry automatically.
      Status status = e.cancelled() ? Status.CANCELLED : Status.FAILED_PRECONDITION;
      return status.withDescription(cut(String.valueOf(e.getMessage())));
    }
    ServiceException e = ApiErrors.from(failure);
    // The cause is for the dispatcher. gRPC does not send it to the client.
    return ServiceException.grpc(e.status())
        .toStatus()
        .withDescription(cut(String.valueOf(e.getMessage())))
        .withCause(e);
  }

  /** Truncates text to fit a header, where percent-encoding triples each non-ASCII byte. */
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
