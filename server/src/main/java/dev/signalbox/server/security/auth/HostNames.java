package dev.signalbox.server.security.auth;

import dev.signalbox.server.platform.config.Address;
import dev.signalbox.server.platform.config.ServerConfig;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The names and addresses by which clients may reach this server, for its certificate. */
final class HostNames {
  private HostNames() {}

  static SortedSet<String> of(ServerConfig config) throws IOException {
    ServerConfig.Listen listen = config.listen();
    List<String> hosts = new ArrayList<>(List.of("localhost", "127.0.0.1", "::1"));
    hosts.addAll(listen.httpHosts());
    hosts.addAll(listen.tls().hosts());
    listen.publicUrl().ifPresent(url -> hosts.add(url.host()));
    config.cluster().advertise().ifPresent(address -> hosts.add(address.host()));
    for (Address address : List.of(listen.grpc(), listen.http())) {
      if (address.isWildcard()) {
        hosts.addAll(ofMachine());
      } else {
        hosts.add(address.host());
      }
    }
    return hosts.stream()
        .map(host -> host.replaceAll("[\\[\\]]|%.*", "").toLowerCase(Locale.ROOT))
        .filter(host -> host.matches("[a-z0-9*.:-]+"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** This machine's names and addresses, found without a DNS lookup, which could be slow. */
  private static List<String> ofMachine() throws IOException {
    List<String> hosts = new ArrayList<>();
    Path name = Path.of("/proc/sys/kernel/hostname");
    if (Files.isReadable(name)) {
      hosts.addAll(Files.readAllLines(name));
    }
    NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .filter(address -> !address.isLinkLocalAddress())
        .forEach(address -> hosts.add(address.getHostAddress()));
    return hosts;
  }
}
