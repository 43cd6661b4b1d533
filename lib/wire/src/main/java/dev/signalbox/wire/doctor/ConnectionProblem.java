package dev.signalbox.wire.doctor;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.wire.ClusterTrust;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Objects;
import java.util.Optional;

/** Why a call to a server's gRPC port failed, and what to do about it. */
public record ConnectionProblem(String cause, String advice) {
  public static final ConnectionProblem UNKNOWN_HOST =
      new ConnectionProblem(
          "the host name does not resolve", "Correct the name, or its DNS record.");

  private static final ConnectionProblem REFUSED =
      new ConnectionProblem(
          "connection refused",
          "Start the server, or correct the address. If it does not start, run on its machine:"
              + " signalbox doctor --config FILE");
  private static final ConnectionProblem SILENT =
      new ConnectionProblem(
          "no response in time",
          "Check that the machine is up, that its server is not frozen or overloaded, and that no"
              + " firewall drops the port.");
  private static final ConnectionProblem NOT_GRPC =
      new ConnectionProblem(
          "this is not a gRPC port",
          "Use the server's listen address (port 7070 by default), not its http address (7080).");
  private static final ConnectionProblem NO_TLS =
      new ConnectionProblem(
          "it does not use TLS",
          "Check that this is the gRPC port of the right cluster. A cluster that is not secured"
              + " needs no login: use --server without a context, SIGNALBOX_TOKEN or"
              + " SIGNALBOX_CA_CERT.");

  /** Whether a server has sent the error, so that the connection itself works. */
  public static boolean isResponse(StatusRuntimeException failure) {
    return ErrorCode.isCoded(description(failure)) || isUnimplemented(failure);
  }

  /** Whether the server's release does not implement the call. */
  public static boolean isUnimplemented(StatusRuntimeException failure) {
    return failure.getStatus().getCode() == Status.Code.UNIMPLEMENTED
        && !description(failure).startsWith("HTTP status");
  }

  public static String description(StatusRuntimeException failure) {
    Status status = failure.getStatus();
    return Objects.requireNonNullElse(status.getDescription(), status.getCode().name())
        .lines()
        .findFirst()
        .orElse("");
  }

  public static ConnectionProblem of(StatusRuntimeException failure) {
    String description = description(failure);
    if (ErrorCode.isCoded(description)) {
      return new ConnectionProblem(description, "See the log of that server.");
    }
    Optional<String> rejection = ClusterTrust.rejection(failure);
    if (rejection.isPresent()) {
      return new ConnectionProblem(
          "TLS failed: " + rejection.get(),
          "Check the address, the certificate that the server presents, and both clocks.");
    }
    String detail = description;
    for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
      Optional<ConnectionProblem> known = ofCause(cause);
      if (known.isPresent()) {
        return known.get();
      }
      detail = Objects.requireNonNullElse(cause.getMessage(), detail);
    }
    if (failure.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED
        || description.startsWith("Keepalive failed")) {
      return SILENT;
    }
    return description.contains("ALPN") || description.startsWith("HTTP status code 404")
        ? NOT_GRPC
        : new ConnectionProblem(
            detail, "Check the address, and any proxy or firewall before the server.");
  }

  /** Netty's classes are matched by name, because this module does not depend on a transport. */
  private static Optional<ConnectionProblem> ofCause(Throwable cause) {
    String type = cause.getClass().getSimpleName();
    String message = String.valueOf(cause.getMessage());
    if (cause instanceof UnknownHostException || cause instanceof UnresolvedAddressException) {
      return Optional.of(UNKNOWN_HOST);
    } else if (type.equals("ConnectTimeoutException")
        || type.equals("SslHandshakeTimeoutException")) {
      return Optional.of(SILENT);
    } else if (cause instanceof ConnectException && message.contains("refused")) {
      return Optional.of(REFUSED);
    } else if (type.equals("NotSslRecordException")) {
      return Optional.of(NO_TLS);
    }
    return Optional.of(NOT_GRPC)
        .filter(
            _ ->
                message.contains("First received frame was not SETTINGS")
                    || message.contains("no_application_protocol"));
  }
}
