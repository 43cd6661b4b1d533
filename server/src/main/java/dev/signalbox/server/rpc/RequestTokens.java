package dev.signalbox.server.rpc;

import dev.signalbox.api.sqlflow.FetchRequest;
import dev.signalbox.api.sqlflow.Request;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** SQLFlow's clients send no headers. Their credentials are in the request message. */
public final class RequestTokens {
  /** The name under which {@link Arrival#header} has the credential. No client can send it. */
  public static final String HEADER = ":request-token";

  public static final String RUN = "proto.SQLFlow/Run";
  public static final String FETCH = "proto.SQLFlow/Fetch";

  private RequestTokens() {}

  /** Whether a call can be admitted only after its request has been read. */
  public static boolean usedBy(Operation operation) {
    return operation.name().equals(RUN) || operation.name().equals(FETCH);
  }

  /** The user's token of a Run, or the job id of a Fetch. */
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
