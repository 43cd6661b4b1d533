package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.worker.engine.container.HostPrograms;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A real Vault in development mode on loopback, with TLS. Tag its tests {@code cloud}. */
final class Vault implements AutoCloseable {
  private final String address = TestServer.freeAddress();
  private final Path directory;
  private final Process process;
  private final HttpClient http;

  Vault(Path directory) throws Exception {
    Path program =
        Path.of(
            System.getenv().getOrDefault("SIGNALBOX_TEST_VAULT", "/opt/signalbox-vault"),
            "bin/vault");
    HostPrograms.require(Files.isExecutable(program), program + " is missing; see CONTRIBUTING.md");
    this.directory = Files.createDirectories(directory);
    Path log = directory.resolve("log");
    process =
        new ProcessBuilder(
                program.toString(),
                "server",
                "-dev-tls",
                "-dev-tls-cert-dir=" + directory,
                "-dev-no-store-token",
                "-dev-root-token-id=root",
                "-dev-listen-address=" + address)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Await.until("Vault is ready", () -> Files.readString(log).contains("Root Token"));
    http = SecuredServer.httpClient(caFile());
  }

  String url() {
    return "https://" + address;
  }

  Path caFile() {
    return directory.resolve("vault-ca.pem");
  }

  /** Sends a POST with Vault's root token. */
  HttpResponse<String> post(String path, Map<String, ?> body) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(url() + "/v1/" + path)).header("X-Vault-Token", "root");
    return http.send(
        request.POST(HttpRequest.BodyPublishers.ofString(new Gson().toJson(body))).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  void write(String path, Map<String, ?> body) throws Exception {
    Await.until(
        "Vault accepts " + path,
        () -> {
          HttpResponse<String> response = post(path, body);
          // A new KV version 2 engine rejects requests while it upgrades its storage.
          assertThat(response.statusCode() < 300 || response.body().matches("(?is).*upgrad.*"))
              .as(response.body())
              .isTrue();
          return response.statusCode() < 300;
        });
  }

  void signal(String name) throws Exception {
    Shell.signal(name, process.pid());
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
