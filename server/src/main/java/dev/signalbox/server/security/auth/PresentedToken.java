package dev.signalbox.server.security.auth;

import dev.signalbox.core.auth.Credential;
import dev.signalbox.server.rpc.Arrival;
import dev.signalbox.server.rpc.BasicAuth;
import dev.signalbox.server.rpc.Operation;
import dev.signalbox.server.rpc.RequestTokens;
import dev.signalbox.server.rpc.SqlFlowJobIds;
import java.util.Optional;

/** Finds the token of a call, in the forms that the call's clients can send. */
final class PresentedToken {
  private static final String BEARER = "Bearer ";

  private PresentedToken() {}

  static Optional<String> of(Operation operation, Arrival arrival) {
    Optional<String> header = arrival.header().apply("authorization");
    Optional<String> bearer =
        header
            .filter(value -> value.regionMatches(true, 0, BEARER, 0, BEARER.length()))
            .map(value -> value.substring(BEARER.length()).strip());
    if (operation.name().equals(RequestTokens.RUN)) {
      Optional<String> session = arrival.header().apply(RequestTokens.HEADER);
      return session.filter(Credential::looksLike).or(() -> bearer).or(() -> session);
    }
    // Only Armada calls may use basic auth, because browsers resend it on cross-site requests.
    return bearer.isEmpty() && isOfArmada(operation)
        ? header
            .flatMap(BasicAuth::decode)
            .map(login -> login.substring(login.indexOf(':') + 1).strip())
        : bearer;
  }

  /** The signed job id of a SQLFlow Fetch. No other call accepts one. */
  static Optional<String> jobId(Operation operation, Arrival arrival) {
    return operation.name().equals(RequestTokens.FETCH)
        ? arrival.header().apply(RequestTokens.HEADER).filter(SqlFlowJobIds::isSigned)
        : Optional.empty();
  }

  /** Login instructions for clients that cannot use {@code signalbox login}. */
  static Optional<String> advice(Operation operation) {
    if (RequestTokens.usedBy(operation)) {
      return Optional.of(
          "set SQLFLOW_CA_CRT to the cluster's CA certificate and SQLFLOW_USER_TOKEN to a Signalbox token, and submit the program again");
    }
    return isOfArmada(operation)
        ? Optional.of(
            "connect with TLS, and send a Signalbox token as the bearer token or as the password of basic authentication")
        : Optional.empty();
  }

  private static boolean isOfArmada(Operation operation) {
    return operation.name().startsWith("api.") || operation.name().startsWith("jobservice.");
  }
}
