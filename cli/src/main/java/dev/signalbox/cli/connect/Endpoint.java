package dev.signalbox.cli.connect;

import java.net.InetSocketAddress;
import java.time.Duration;

/** Where the server is, or any of several. Asked again whenever a connection is lost. */
public interface Endpoint {
  /** The address to connect to now; may start the server first. */
  InetSocketAddress address();

  /** For the server at the last {@link #address}. */
  default Credentials credentials() {
    return Credentials.NONE;
  }

  /** How many there are: a call has failed when each of them has had its turn. */
  default int servers() {
    return 1;
  }

  /**
   * Checks that who answers is the server that was meant; the address is looked for again if not.
   */
  boolean accepts(String dataDir);

  /** Whether the server must have answered before it is used: it costs a call. */
  boolean mustBeChecked();

  /** How long nothing needs to be said while there is no answer. */
  Duration quietTime();

  /** For messages. */
  String describe();
}
