package dev.signalbox.e2e.security;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.server.platform.tls.CertificateAuthority;
import dev.signalbox.server.platform.tls.NodeName;
import dev.signalbox.server.platform.tls.Pem;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A real Keycloak on loopback, with the realm of testing/e2e/keycloak and a certificate of its own
 * CA.
 */
final class Keycloak implements AutoCloseable {
  final Path caFile;
  private final String address = TestServer.freeAddress();
  private final Path log;
  private final Process process;

  /** Returns while Keycloak is still starting. */
  Keycloak(Path home) throws Exception {
    Path sources = Launcher.root().resolve("testing/e2e/keycloak");
    Path imports = Files.createDirectories(home.resolve("data/import"));
    Shell.run(
            "archive=$(\"$0\") && tar -xzf \"$archive\" --strip-components=1 -C \"$1\"",
            sources.resolve("fetch").toString(),
            home.toString())
        .orThrow();
    Files.copy(sources.resolve("realm.json"), imports.resolve("test-realm.json"));
    CertificateAuthority ca = CertificateAuthority.generate(Instant.now());
    KeyPair keys = CertificateAuthority.newKeys();
    X509Certificate own =
        ca.issue(
            new NodeName("keycloak", true),
            keys.getPublic(),
            List.of("127.0.0.1"),
            Instant.now(),
            Duration.ofDays(1));
    caFile = Files.writeString(home.resolve("ca.pem"), Pem.text(ca.certificate()));
    log = home.resolve("output");
    var builder =
        new ProcessBuilder(
            home.resolve("bin/kc.sh").toString(),
            "start-dev",
            "--import-realm",
            "--http-host=127.0.0.1",
            "--http-port=0",
            "--https-port=" + address.substring(address.indexOf(':') + 1),
            "--https-certificate-file="
                + Files.writeString(home.resolve("cert.pem"), Pem.text(own)),
            "--https-certificate-key-file="
                + Files.writeString(home.resolve("key.pem"), Pem.text(keys.getPrivate())));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("JAVA_OPTS_APPEND", TestServer.QUICK_COMPILER);
    process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  /**
   * Waits until Keycloak is listening. Its start can take longer than {@link Await} allows, so only
   * the test's own timeout limits this loop.
   */
  void awaitReady() throws Exception {
    while (!Files.readString(log).contains("Listening on:")) {
      if (process.waitFor(200, TimeUnit.MILLISECONDS)) {
        throw new IllegalStateException("Keycloak has exited: " + Files.readString(log));
      }
    }
    HttpRequest discovery =
        HttpRequest.newBuilder(URI.create(issuer() + "/.well-known/openid-configuration")).build();
    try (HttpClient http = SecuredServer.httpClient(caFile)) {
      while (http.send(discovery, HttpResponse.BodyHandlers.discarding()).statusCode() != 200) {
        if (process.waitFor(200, TimeUnit.MILLISECONDS)) {
          throw new IllegalStateException("Keycloak has exited: " + Files.readString(log));
        }
      }
    }
  }

  String issuer() {
    return "https://" + address + "/realms/test";
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
