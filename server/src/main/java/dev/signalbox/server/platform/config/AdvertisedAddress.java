package dev.signalbox.server.platform.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Optional;

/** Determines the address to advertise when a server listens on a wildcard. */
public final class AdvertisedAddress {
  private AdvertisedAddress() {}

  /** Finds this server's own address in the {@code join} list. */
  static Optional<Address> fromJoin(Address listen, List<Address> join) {
    if (!listen.isWildcard() || listen.orNext()) {
      return Optional.empty();
    }
    return join.stream()
        .filter(entry -> entry.port() == listen.port() && !entry.isWildcard())
        // Matches loopback hosts by name instead of resolving them. Debian resolves the machine's
        // own host name to loopback, and that entry must not be excluded.
        .filter(entry -> !entry.host().matches("localhost|127[0-9.]+|[0:]+1"))
        .filter(AdvertisedAddress::isThisMachine)
        .findFirst();
  }

  /** Why the servers in {@code join} could not reach this one. */
  public static Optional<String> problem(ServerConfig config) {
    return problem(
        config.cluster().advertise().orElse(config.listen().grpc()), config.cluster().join());
  }

  /** Why the other servers could not reach this one at the address that it advertises. */
  public static Optional<String> problem(Address own, List<Address> others) {
    return others.stream()
        .filter(other -> own.isWildcard() && !isThisMachine(other))
        .findFirst()
        .map(
            other ->
                "it advertises %s, which the server at %s cannot call. Set advertise to its address, or add that address to join"
                    .formatted(own, other));
  }

  private static boolean isThisMachine(Address address) {
    try {
      for (InetAddress each : InetAddress.getAllByName(address.host())) {
        if (!each.isLoopbackAddress()
            && !each.isAnyLocalAddress()
            && NetworkInterface.getByInetAddress(each) == null) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
