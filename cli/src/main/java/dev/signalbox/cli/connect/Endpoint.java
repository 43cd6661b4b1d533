package dev.signalbox.cli.connect;

import java.net.InetSocketAddress;
import java.time.Duration;

/** Locates a server, or one of several. It is queried again whenever a connection is lost. */
public interface Endpoint {
  /** The address to connect to now; may start the server first. */
  InetSocketAddress address();

  /** The credentials for the server that {@link #address} last returned. */
  default Credentials credentials() {
    return Credentials.NONE;
  }

  /** The number of servers. A call fails only after each has been tried. */
  default int servers() {
    return 1;
  }

  /** Whether this is the intended server's data directory. If not, the lookup is repeated. */
  boolean accepts(String dataDir);

  /** Whether a new connection must be probed before use, which costs an extra call. */
  boolean mustBeChecked();

  /** How long the server may be unreachable before the user is notified. */
  Duration quietTime();

  /** Describes the endpoint for messages to the user. */
  String describe();
}
