package dev.signalbox.cli.session;

import dev.signalbox.cli.connect.Credentials;
import dev.signalbox.cli.connect.RemoteEndpoint;
import java.util.Optional;

/**
 * The cluster that a command talks to, if it is not the local server.
 *
 * @param context the name of the saved context that has its credentials; empty if none has
 */
public record Target(RemoteEndpoint endpoint, String context) {
  /**
   * Selects the cluster by the options, then environment variables, then the current context.
   * Returns empty for the local server.
   */
  public static Optional<Target> of(ProcessContext process, TargetOptions options) {
    return select(process, options).map(target -> target.withVariables(process));
  }

  private static Optional<Target> select(ProcessContext process, TargetOptions options) {
    String server = options.server;
    String name = options.context;
    if (server == null && name == null) {
      if (options.dataDir != null) {
        return Optional.empty();
      }
      server = process.variable("SIGNALBOX_SERVER", "");
      name = process.variable("SIGNALBOX_CONTEXT", "");
      if (server.isEmpty()
          && name.isEmpty()
          && process.variable("SIGNALBOX_DATA_DIR", "").isEmpty()) {
        name = Contexts.read(process).current();
      }
    }
    boolean named = name != null && !name.isEmpty() && !name.equals(Contexts.LOCAL);
    if (server == null || server.isEmpty()) {
      return name != null && named
          ? Optional.of(new Target(Contexts.read(process).named(name).endpoint(), name))
          : Optional.empty();
    }
    RemoteEndpoint endpoint = RemoteEndpoint.parse(server);
    Contexts saved = Contexts.read(process);
    Optional<String> found = name != null && named ? Optional.of(name) : saved.nameFor(endpoint);
    return Optional.of(
        found
            .map(
                each -> new Target(endpoint.with(saved.named(each).endpoint().credentials()), each))
            .orElse(new Target(endpoint, "")));
  }

  private Target withVariables(ProcessContext process) {
    String token = process.variable("SIGNALBOX_TOKEN", "");
    String ca = process.variable("SIGNALBOX_CA_CERT", "");
    Credentials saved = endpoint.credentials();
    // An empty variable may mean that a script failed to read its token. Do not fall back to the
    // saved login, which may have more roles.
    String inherited = process.environment().containsKey("SIGNALBOX_TOKEN") ? "" : saved.token();
    return new Target(
        endpoint.with(
            new Credentials(
                token.isEmpty() ? inherited : Credentials.checkToken(token, "SIGNALBOX_TOKEN"),
                ca.isEmpty()
                    ? saved.caCertificates()
                    : Credentials.readCertificates(process.directory().resolve(ca)),
                false)),
        context);
  }
}
