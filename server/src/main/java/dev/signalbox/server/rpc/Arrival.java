package dev.signalbox.server.rpc;

import java.util.Optional;
import java.util.function.Function;

/**
 * How a call has arrived.
 *
 * @param protocol grpc or http
 * @param header its headers by lower-case name
 */
public record Arrival(
    String protocol, PeerConnection connection, Function<String, Optional<String>> header) {
  /** Proxies may repeat this header, so {@link #header} joins all its values with commas. */
  public static final String FORWARDED_FOR = "x-forwarded-for";

  /** The IP address that it comes from. */
  public String peer() {
    return connection.remote().getHostString();
  }
}
