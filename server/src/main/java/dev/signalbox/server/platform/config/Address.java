package dev.signalbox.server.platform.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.stream.IntStream;

/**
 * A server's listen address.
 *
 * @param host a name or an address; IPv6 without its brackets
 * @param port 0 lets the system choose
 * @param orNext whether to try the following ports if this one is in use
 */
public record Address(String host, int port, boolean orNext) {
  private static final int PORT_MAX = 65_535;
  private static final int PORTS_TRIED = 10;

  public Address(String host, int port) {
    this(host, port, false);
  }

  /**
   * Parses {@code host:port} or {@code [IPv6]:port}. A trailing plus also allows the following
   * ports.
   *
   * @throws IllegalArgumentException if the text is invalid; the message says what is expected
   */
  public static Address parse(String text) {
    int colon = text.lastIndexOf(':');
    String host = colon < 0 ? "" : text.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    } else if (host.indexOf(':') >= 0) {
      host = "";
    }
    boolean orNext = text.endsWith("+");
    String port = text.substring(colon + 1, text.length() - (orNext ? 1 : 0));
    boolean number = port.matches("[0-9]{1,5}") && Integer.parseInt(port) <= PORT_MAX;
    if (host.isBlank() || !number) {
      throw new IllegalArgumentException(
          "is not an address; write host:port, as in 127.0.0.1:7070 or [::1]:7070");
    }
    return new Address(host, Integer.parseInt(port), orNext);
  }

  /** The acceptable ports, in order of preference. */
  public IntStream ports() {
    return IntStream.range(port, orNext ? Math.min(port + PORTS_TRIED, PORT_MAX + 1) : port + 1);
  }

  /** Whether the host resolves to a loopback address. False if it cannot be resolved. */
  public boolean isLoopback() {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /** Whether the host stands for all interfaces. No client can connect to such an address. */
  public boolean isWildcard() {
    return host.matches("[0.]+|[0:]+");
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port + (orNext ? "+" : "");
  }
}
