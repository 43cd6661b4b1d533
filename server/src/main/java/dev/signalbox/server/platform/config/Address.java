package dev.signalbox.server.platform.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.stream.IntStream;

/**
 * Where a server listens.
 *
 * @param host a name or an address; IPv6 without its brackets
 * @param port 0 lets the system choose
 * @param orNext whether one of the next ports will do, if this one is taken
 */
public record Address(String host, int port, boolean orNext) {
  private static final int PORT_MAX = 65_535;
  private static final int PORTS_TRIED = 10;

  public Address(String host, int port) {
    this(host, port, false);
  }

  /**
   * Reads {@code host:port} or {@code [IPv6]:port}; a plus after it means that one of the next
   * ports will do.
   *
   * @throws IllegalArgumentException if it is none; the message says what is expected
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

  /** The ports that will do, the best one first. */
  public IntStream ports() {
    return IntStream.range(port, orNext ? Math.min(port + PORTS_TRIED, PORT_MAX + 1) : port + 1);
  }

  /** False for a name that cannot be resolved. */
  public boolean isLoopback() {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /** Whether it stands for all interfaces. No client can use such an address. */
  public boolean isWildcard() {
    return host.matches("[0.]+|[0:]+");
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port + (orNext ? "+" : "");
  }
}
