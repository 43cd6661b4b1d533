package dev.signalbox.server.transport;

import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.SsoProvider;
import dev.signalbox.server.platform.config.Address;
import dev.signalbox.server.platform.config.PublicUrl;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.service.admin.ServerFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Derives the web UI's address, and the host names that lead to it, from the configuration. */
public final class WebAddress {
  private final Optional<PublicUrl> configured;
  private final String host;
  private final List<String> hostNames;
  private final boolean local;

  public WebAddress(ServerConfig config, boolean local) {
    this.configured = config.listen().publicUrl();
    this.host = host(config).toLowerCase(Locale.ROOT);
    this.local = local;
    Set<String> names = new TreeSet<>(config.listen().httpHosts());
    addName(names, host);
    if (configured.isPresent()) {
      addName(names, configured.get().host());
      // Browsers send host:port in Origin, which differs from a Host that a proxy rewrote.
      names.add(configured.get().authority());
    }
    this.hostNames = List.copyOf(names);
  }

  /** IP addresses and localhost are always valid hosts. Listing them would trust their port 80. */
  private static void addName(Set<String> names, String host) {
    if (!host.equals("localhost") && !host.contains(":") && !host.matches("[0-9.]+")) {
      names.add(host);
    }
  }

  private static String host(ServerConfig config) {
    Address http = config.listen().http();
    Address grpc = config.listen().grpc();
    Address advertised = config.cluster().advertise().orElse(grpc);
    if (!http.isWildcard()) {
      // The advertised host names the gRPC interface, so use it only if HTTP listens there too.
      return http.host().equals(grpc.host()) && !advertised.isWildcard()
          ? advertised.host()
          : http.host();
    }
    boolean useless = advertised.isWildcard() || (advertised.equals(grpc) && grpc.isLoopback());
    return useless ? machineName() : advertised.host();
  }

  private static String machineName() {
    try {
      String name = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
      return name.matches("[A-Za-z0-9][A-Za-z0-9.-]*") ? name : "localhost";
    } catch (IOException e) {
      return "localhost";
    }
  }

  /** The host names allowed in the Host and Origin headers. */
  public List<String> hostNames() {
    return hostNames;
  }

  /**
   * Describes the address. The single sign-on provider's public URL overrides the configured one,
   * because the session cookie is set for its host.
   *
   * @param httpAddress the bound address; empty until the port is open
   */
  public ServerFacts.Web describe(AuthState auth, boolean tls, String httpAddress) {
    String publicUrl =
        auth.get(SsoProvider.KIND, "")
            .map(SsoProvider::publicUrl)
            .filter(url -> !url.isEmpty())
            .or(() -> configured.map(PublicUrl::toString))
            .orElse("");
    if (httpAddress.isEmpty()) {
      return new ServerFacts.Web("", publicUrl, hostNames, local);
    }
    Address own = new Address(host, Address.parse(httpAddress).port());
    String root = publicUrl.isEmpty() ? (tls ? "https://" : "http://") + own : publicUrl;
    return new ServerFacts.Web(root + "/ui/", publicUrl, hostNames, local);
  }
}
