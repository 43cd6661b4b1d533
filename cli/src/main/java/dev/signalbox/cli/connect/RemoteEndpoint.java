package dev.signalbox.cli.connect;

import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.core.error.ErrorCode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The addresses of a cluster's servers. Each is used in turn until it stops responding. */
public final class RemoteEndpoint implements Endpoint {
  private record Server(String host, int port) {}

  private final String text;
  private final List<Server> servers;
  private final Credentials credentials;
  private int next;

  private RemoteEndpoint(String text, List<Server> servers, Credentials credentials) {
    this.credentials = credentials;
    this.text = text;
    this.servers = servers;
  }

  /** Reads {@code HOST:PORT} or {@code [IPV6]:PORT}, or several with commas between them. */
  public static RemoteEndpoint parse(String text) {
    List<Server> servers =
        Stream.of(text.split(",", -1)).map(part -> server(part.strip())).toList();
    return new RemoteEndpoint(text.replace(" ", ""), servers, Credentials.NONE);
  }

  public RemoteEndpoint with(Credentials other) {
    return new RemoteEndpoint(text, servers, other);
  }

  @Override
  public Credentials credentials() {
    return credentials;
  }

  /** Whether this endpoint lists every server of {@code other}. */
  public boolean includes(RemoteEndpoint other) {
    return servers.containsAll(other.servers);
  }

  private static Server server(String text) {
    int colon = text.lastIndexOf(':');
    String host = colon < 1 ? "" : text.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    int port = port(text.substring(colon + 1));
    if (host.isEmpty() || port < 1 || host.contains("/")) {
      throw CliException.usage(
          ErrorCode.CLI_INVALID_ADDRESS,
          ("\"%s\" is not a valid server address; use HOST:PORT, such as 127.0.0.1:7070, or a"
                  + " comma-separated list")
              .formatted(text));
    }
    return new Server(host, port);
  }

  private static int port(String digits) {
    if (digits.isEmpty() || digits.length() > 5 || !digits.chars().allMatch(Character::isDigit)) {
      return -1;
    }
    int port = Integer.parseInt(digits);
    return port > 65_535 ? -1 : port;
  }

  /** Returns the next server's address. Skips hosts that do not resolve, unless none does. */
  @Override
  public synchronized InetSocketAddress address() {
    InetSocketAddress address;
    int tried = 0;
    do {
      Server server = servers.get(next);
      next = (next + 1) % servers.size();
      address = new InetSocketAddress(server.host(), server.port());
      tried++;
    } while (address.isUnresolved() && tried < servers.size());
    return address;
  }

  @Override
  public int servers() {
    return servers.size();
  }

  @Override
  public boolean accepts(String dataDir) {
    return true;
  }

  /** Otherwise a server that accepts connections but never responds would prevent failover. */
  @Override
  public boolean mustBeChecked() {
    return servers.size() > 1;
  }

  @Override
  public Duration quietTime() {
    return Duration.ofMillis(200);
  }

  @Override
  public String describe() {
    return text;
  }

  /** Whether the servers are on this machine, so that this machine's paths mean something there. */
  public boolean loopback() {
    return servers.stream().allMatch(server -> isLoopback(server.host()));
  }

  public boolean hasPort(int port) {
    return servers.stream().anyMatch(server -> server.port() == port);
  }

  private static boolean isLoopback(String host) {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
