package dev.signalbox.server.platform.config;

import dev.signalbox.core.auth.Credential;
import dev.signalbox.server.platform.tls.BootstrapDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A node's TLS settings.
 *
 * @param files the operator's own certificate for users' clients
 * @param hosts further names in the certificate that the cluster's CA issues
 * @param lifetime of the certificates that this server issues
 * @param required false if users' tokens are also accepted without TLS
 * @param joinToken a token, {@code env:NAME} or {@code file:/PATH}; empty for none
 * @param bootstrap the files from which new nodes form a secured cluster
 */
public record TlsConfig(
    Optional<Pair> files,
    List<String> hosts,
    Duration lifetime,
    boolean required,
    String joinToken,
    Optional<BootstrapDirectory> bootstrap) {
  /** The PEM files of a certificate and its private key. */
  public record Pair(Path certificate, Path key) {}

  public TlsConfig {
    hosts = List.copyOf(hosts);
  }

  static TlsConfig from(Settings settings) {
    Optional<Path> certificate = settings.one("tls.cert", "none", TlsConfig::file);
    Optional<Path> key = settings.one("tls.key", "none", TlsConfig::file);
    if (certificate.isPresent() != key.isPresent()) {
      settings.reject(key.isPresent() ? "tls.key" : "tls.cert", "set both tls.cert and tls.key");
    }
    return new TlsConfig(
        certificate.flatMap(first -> key.map(second -> new Pair(first, second))),
        settings.many("tls.hosts", TlsConfig::host),
        settings.one(
            "tls.lifetime",
            "90d",
            ServerConfig.duration(Duration.ofSeconds(5), Duration.ofDays(825))),
        settings.one("tls.required", "true", ServerConfig::yesOrNo),
        settings.oneRedacted("join-token", "none", TlsConfig::joinToken),
        settings.one("bootstrap", "none", TlsConfig::file).map(BootstrapDirectory::new));
  }

  private static Optional<Path> file(String text) {
    return text.equals("none") ? Optional.empty() : Optional.of(ServerConfig.path(text));
  }

  private static String host(String text) {
    if (!text.matches(
        "(\\*\\.)?[A-Za-z0-9][A-Za-z0-9.-]{0,252}|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*")) {
      throw new IllegalArgumentException(
          "is not a host name or IP address; write it without a port");
    }
    return text.toLowerCase(Locale.ROOT);
  }

  private static String joinToken(String text) {
    if (text.equals("none")) {
      return "";
    }
    if (!text.startsWith("env:")
        && !text.startsWith("file:")
        && Credential.parse(text.strip()).isEmpty()) {
      throw new IllegalArgumentException("is not a complete join token, env:NAME or file:/PATH");
    }
    return text.strip();
  }

  /** Omits the join token, which is a secret. */
  @Override
  public String toString() {
    return "TlsConfig[files=%s, hosts=%s, lifetime=%s, required=%s]"
        .formatted(files, hosts, lifetime, required);
  }
}
