package dev.signalbox.server.rpc;

import dev.signalbox.api.sqlflow.FetchRequest;
import dev.signalbox.api.sqlflow.Request;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** SQLFlow's clients send no headers. Their credentials are in the request message. */
public final class RequestTokens {
  /**
   * The pseudo-header through which {@link Arrival#header} exposes a credential taken from the
   * request body. A client cannot send a header with this name.
   */
  public static final String HEADER = ":request-token";

  public static final String RUN = "proto.SQLFlow/Run";
  public static final String FETCH = "proto.SQLFlow/Fetch";

  private RequestTokens() {}

  /** Whether a call can be admitted only after its request has been read. */
  public static boolean usedBy(Operation operation) {
    return operation.name().equals(RUN) || operation.name().equals(FETCH);
  }

  /** The credential of a SQLFlow request: the user's token for Run, or the job id for Fetch. */
  public static Optional<String> of(@Nullable Object request) {
    String text =
        switch (request) {
          case Request run -> run.getSession().getToken().strip();
          case FetchRequest fetch -> fetch.getJob().getId();
          case null, default -> "";
        };
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }
}
