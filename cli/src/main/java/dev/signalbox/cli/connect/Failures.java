package dev.signalbox.cli.connect;

import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.wire.ClusterTrust;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.nio.channels.ClosedChannelException;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Classifies failed calls and converts them to user-facing errors. */
public final class Failures {
  private static final int MESSAGE_CHARS_MAX = 2_000;

  private Failures() {}

  /** Whether the server was unreachable, so that a retry may help. */
  static boolean isConnection(StatusRuntimeException failure) {
    Status status = failure.getStatus();
    String description = description(status);
    // A server that stops, or a proxy at its idle timeout, may end a stream but not the connection.
    boolean reset =
        description.startsWith("RST_STREAM")
            || description.startsWith("Received unexpected EOS")
            || description.startsWith("Encountered end-of-stream mid-frame");
    // gRPC reports this cause if the connection closes just as a call begins.
    boolean closed = status.getCause() instanceof ClosedChannelException;
    boolean noAnswer =
        reset
            || closed
            || status.getCode() == Status.Code.UNAVAILABLE
            || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
    // An error with a Signalbox code is a response, unless it reports temporary unavailability.
    return noAnswer
        && (!ErrorCode.isCoded(description)
            || ErrorCode.SERVER_UNAVAILABLE.isCodeOf(description)
            || ErrorCode.OUTPUT_UNAVAILABLE.isCodeOf(description));
  }

  /** Whether a submission may have taken effect despite this failure. */
  public static boolean isOutcomeUnknown(@Nullable Throwable cause) {
    if (!(cause instanceof StatusRuntimeException failure) || !isAnswerLost(failure)) {
      return false;
    }
    // If no connection was established, the request was never sent.
    if (tlsProblem(failure).isPresent()) {
      return false;
    }
    for (Throwable why = failure; why != null; why = why.getCause()) {
      if (why instanceof ConnectException || why instanceof NoRouteToHostException) {
        return false;
      }
    }
    return true;
  }

  private static boolean isAnswerLost(StatusRuntimeException failure) {
    String description = description(failure.getStatus());
    return ErrorCode.OUTCOME_UNKNOWN.isCodeOf(description)
        || (isConnection(failure) && !ErrorCode.isCoded(description));
  }

  /** The error for a submission that may or may not have started a run. */
  public static CliException open(CliException last, String server, String requestId) {
    return new CliException(
        ExitCode.UNREACHABLE,
        ErrorCode.CLI_OUTCOME_UNKNOWN.message(
            ("outcome unknown: the response from %s was lost, and the run may have started; check"
                    + " with `signalbox list`. To resubmit it without running it twice, add --request-id"
                    + " %s within ten minutes")
                .formatted(server, requestId)),
        last);
  }

  static CliException changeUnknown(StatusRuntimeException failure, String server) {
    return new CliException(
        ExitCode.UNREACHABLE,
        ErrorCode.CLI_OUTCOME_UNKNOWN.message(
            "outcome unknown: the response from "
                + server
                + " was lost, and the change may have been made; check before you repeat the command"),
        failure);
  }

  /** Converts a gRPC failure to the error that ends the command. */
  public static CliException explain(StatusRuntimeException failure, String server) {
    Status status = failure.getStatus();
    String description = description(status);
    if (ErrorCode.isCoded(description)) {
      return new CliException(exitCode(status.getCode()), description, failure);
    }
    Optional<String> tls = tlsProblem(failure);
    if (tls.isPresent()) {
      return new CliException(
          ExitCode.UNREACHABLE,
          ErrorCode.TLS_UNTRUSTED.message(
              "cannot connect securely to " + server + ": " + tls.get()),
          failure);
    }
    if (status.getCode() == Status.Code.UNAVAILABLE) {
      return new CliException(
          ExitCode.UNREACHABLE,
          ErrorCode.CLI_UNREACHABLE.message(
              ("cannot reach the server at %s; check that it is running (signalbox server), and"
                      + " check the address in --server or SIGNALBOX_SERVER")
                  .formatted(server)),
          failure);
    }
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return new CliException(
          ExitCode.UNREACHABLE,
          ErrorCode.CLI_TIMEOUT.message(
              "the server at " + server + " did not respond in time; try again"),
          failure);
    }
    if (status.getCode() == Status.Code.UNIMPLEMENTED && !description.startsWith("HTTP status")) {
      return OldServer.tooOld(
          server,
          description.contains(".DatasetService/") ? "it does not support datasets" : description,
          failure);
    }
    String word = status.getCode().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return new CliException(
        exitCode(status.getCode()),
        ErrorCode.CLI_UNEXPECTED_RESPONSE.message(
            "the server at %s returned \"%s\"%s; see its log"
                .formatted(server, word, (description.isEmpty() ? "" : ": " + description))),
        failure);
  }

  private static Optional<String> tlsProblem(StatusRuntimeException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof NotSslRecordException) {
        return Optional.of(
            "it does not use TLS. A cluster that is not secured needs no login: use --server without a context, SIGNALBOX_TOKEN or SIGNALBOX_CA_CERT");
      }
    }
    return ClusterTrust.rejection(failure)
        .or(
            () ->
                Optional.of(
                        "this is not a gRPC port; use the server's listen address, not its http address")
                    .filter(_ -> description(failure.getStatus()).contains("ALPN")));
  }

  /** Explains to the user why a call is retried. */
  static String reason(StatusRuntimeException failure, String server) {
    String description = description(failure.getStatus());
    return ErrorCode.isCoded(description)
        ? description
        : tlsProblem(failure)
            .map(why -> "cannot connect securely to " + server + ": " + why)
            .orElse("no response from " + server);
  }

  private static String description(Status status) {
    String text = status.getDescription();
    String line = text == null ? "" : text.lines().findFirst().orElse("");
    return line.length() <= MESSAGE_CHARS_MAX ? line : line.substring(0, MESSAGE_CHARS_MAX) + "…";
  }

  private static int exitCode(Status.Code code) {
    return switch (code) {
      case INVALID_ARGUMENT,
          NOT_FOUND,
          ALREADY_EXISTS,
          FAILED_PRECONDITION,
          OUT_OF_RANGE,
          PERMISSION_DENIED,
          UNAUTHENTICATED,
          RESOURCE_EXHAUSTED,
          UNIMPLEMENTED,
          ABORTED ->
          ExitCode.USAGE;
      case OK, CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, INTERNAL, UNAVAILABLE, DATA_LOSS ->
          ExitCode.UNREACHABLE;
    };
  }
}
