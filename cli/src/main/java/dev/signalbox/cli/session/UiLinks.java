package dev.signalbox.cli.session;

import com.google.common.net.InetAddresses;
import dev.signalbox.api.v1.GetServerInfoRequest;
import dev.signalbox.api.v1.ServerInfo;
import dev.signalbox.cli.connect.RetryPeriod;
import dev.signalbox.cli.terminal.CliException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Links to the web UI of a session's server. */
public final class UiLinks {
  private static final Duration HINT_TIME = Duration.ofSeconds(2);

  private UiLinks() {}

  /**
   * Returns a line that points to the run's web page. Empty unless standard error is a terminal, so
   * that scripts get no extra output or call.
   */
  public static Optional<String> hint(ProcessContext context, Session session, String runId) {
    if (!context.terminal().errIsTerminal()) {
      return Optional.empty();
    }
    if (session.isLocal()) {
      // Suggest a command, because a URL would stop working when the idle local server exits.
      return Optional.of("web UI: signalbox ui " + session.options() + runId);
    }
    try {
      ServerInfo info =
          session
              .link()
              .call(
                  RetryPeriod.NONE,
                  HINT_TIME,
                  stub -> stub.getServerInfo(GetServerInfoRequest.getDefaultInstance()));
      return root(info, session.link().reached()).map(root -> "web UI: " + root + "runs/" + runId);
    } catch (CliException e) {
      // The command has succeeded, so omit the link instead of failing.
      return Optional.empty();
    }
  }

  /** Prints the hint after what the command has written to standard output. */
  public static void printHint(ProcessContext context, Session session, String runId) {
    context.terminal().flush();
    hint(context, session, runId).ifPresent(line -> context.terminal().printErr(line + "\n"));
  }

  /**
   * The UI's URL, with a final slash. Empty if the server reports none, or one that is unsafe to
   * pass to a browser.
   *
   * @param reached the gRPC address at which the server has responded
   */
  public static Optional<String> root(ServerInfo info, InetSocketAddress reached) {
    if (!info.getUiUrl().matches("https?://[\\w.:\\[\\]%-]+(/[\\w.~-]+)*/")) {
      return Optional.empty();
    }
    if (!info.getPublicUrl().isEmpty() || !listensAt(info, reached)) {
      return Optional.of(info.getUiUrl());
    }
    String host = reached.getHostString().toLowerCase(Locale.ROOT);
    // Without TLS, the server rejects HTTP requests for host names that it does not know, but
    // accepts any IP address. Put the IP address in the URL unless the name will be accepted.
    boolean accepted =
        info.getUiUrl().startsWith("https:")
            || host.equals("localhost")
            || info.getHttpHostsList().contains(host);
    String used =
        accepted && !host.contains(":") ? host : InetAddresses.toUriString(reached.getAddress());
    return Optional.of(info.getUiUrl().replaceFirst("//[^/]*:", "//" + used + ":"));
  }

  /**
   * Whether the HTTP port is likely reachable at the gRPC host: it is bound to all interfaces, or
   * both or neither of the two addresses are loopback.
   */
  public static boolean listensAt(ServerInfo info, InetSocketAddress reached) {
    String bound = info.getHttpAddress().replaceFirst(":[0-9]+$", "");
    boolean everywhere = bound.matches("[0.]+|\\[[0:]+\\]");
    boolean loopback = bound.matches("localhost|127\\.[0-9.]+|\\[::1\\]");
    return everywhere || loopback == reached.getAddress().isLoopbackAddress();
  }
}
