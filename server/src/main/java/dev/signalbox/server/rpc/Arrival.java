package dev.signalbox.server.rpc;

import java.util.Optional;
import java.util.function.Function;

/**
 * The transport details of an incoming call.
 *
 * @param protocol grpc or http
 * @param header looks up a header by lower-case name
 */
public record Arrival(
    String protocol, PeerConnection connection, Function<String, Optional<String>> header) {
  /** Proxies may repeat this header, so {@link #header} joins all its values with commas. */
  public static final String FORWARDED_FOR = "x-forwarded-for";

  /** The IP address of the connection's remote end. */
  public String peer() {
    return connection.remote().getHostString();
  }
}
