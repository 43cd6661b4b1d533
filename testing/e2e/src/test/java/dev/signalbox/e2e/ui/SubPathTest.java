package dev.signalbox.e2e.ui;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.cluster.LoadBalancerTest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Ports;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.Shell;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The sub-path examples in deploy/, on real proxies that terminate TLS. */
@Tag("slow")
@Tag("proxy")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SubPathTest {
  private Path dir;
  private SecuredServer server;
  private HttpClient client;
  private String origin;
  private int port;

  @BeforeAll
  void start(@TempDir Path shared) throws Exception {
    Shell.assumeInstalled("openssl");
    dir = shared;
    port = Ports.reserve();
    origin = "https://localhost:" + port;
    Shell.Result made =
        Shell.run(
            "cd \"$0\" && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=jobs -addext subjectAltName=DNS:localhost -keyout jobs.key -out jobs.crt && cat jobs.crt jobs.key >jobs.pem",
            dir.toString());
    assertThat(made.exitCode()).as(made.output()).isZero();
    client = SecuredServer.httpClient(dir.resolve("jobs.crt"));
    // Start the server without the public-url setting. Its same-origin check then relies on the
    // Host header, which the proxy must pass on correctly.
    server = SecuredServer.spawn(dir.resolve("a"), "--tls.required=false");
    Files.copy(server.caFile, dir.resolve("signalbox-ca.pem"));
  }

  @AfterAll
  void stop() throws Exception {
    if (server != null) {
      client.shutdownNow();
      server.close();
    }
  }

  private String shipped(String name) throws Exception {
    return Files.readString(Launcher.root().resolve("deploy").resolve(name))
        .replaceAll(".*10\\.0\\.0\\.[23].*\n", "")
        .replace("10.0.0.1:7080", server.node.httpAddress())
        .replaceAll("(bind|listen) :?443", "$1 127.0.0.1:" + port)
        .replaceAll("/etc/(nginx|haproxy)", dir.toString());
  }

  @Test
  void haproxy() throws Exception {
    Shell.assumeInstalled("haproxy");
    Path file = Files.writeString(dir.resolve("haproxy.cfg"), shipped("haproxy-subpath.cfg"));
    through("haproxy", "-db", "-f", file.toString());
  }

  @Test
  void nginx() throws Exception {
    throughNginx(shipped("nginx-subpath.conf"));
  }

  @Test
  void nginxWithoutTlsToTheServers() throws Exception {
    throughNginx(shipped("nginx-subpath.conf").replace("proxy_pass https:", "proxy_pass http:"));
  }

  private void throughNginx(String config) throws Exception {
    Shell.assumeInstalled("nginx");
    Path file = Files.writeString(dir.resolve("nginx.conf"), LoadBalancerTest.nginxConfig(config));
    through("nginx", "-e", "stderr", "-p", dir.toString(), "-c", file.toString());
  }

  private void through(String... command) throws Exception {
    Path log = dir.resolve("proxy.log");
    Process proxy =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      Await.until("the proxy listens", () -> LoadBalancerTest.listens(port) || !proxy.isAlive());
      assertThat(proxy.isAlive()).as(Files.readString(log)).isTrue();
      aBrowserLogsInAndFollowsARun();
    } finally {
      proxy.destroyForcibly().waitFor();
    }
  }

  private void aBrowserLogsInAndFollowsARun() throws Exception {
    var login =
        send(post("/v1/auth:login", origin, "").header("Authorization", "Bearer " + server.admin));
    assertThat(login.statusCode()).as(login.body()).isEqualTo(200);
    String cookie = login.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];

    String job = "{\"document\":{\"text\":\"name: a\\nscript: exec sleep 600\"}}";
    assertThat(send(post("/v1/runs", "https://localhost:1", job).header("Cookie", cookie)).body())
        .contains("SB-HTTP-403");
    var accepted = send(post("/v1/runs", origin, job).header("Cookie", cookie));
    assertThat(accepted.statusCode()).as(accepted.body()).isEqualTo(200);
    String run = "/v1/runs/" + accepted.body().replaceFirst("(?s).*\"id\":\"(r[0-9]+)\".*", "$1");

    // Check that the proxy does not buffer responses. The run has not ended, so its event stream
    // stays open, and a buffering proxy would deliver nothing.
    HttpRequest events = at(run + "/events").header("Cookie", cookie).build();
    try (Stream<String> lines = client.send(events, HttpResponse.BodyHandlers.ofLines()).body()) {
      assertThat(lines.filter(line -> line.startsWith("data:")).findFirst())
          .hasValueSatisfying(line -> assertThat(line).doesNotContain("\"end\":true"));
    }
    var cancelled = send(post(run + ":cancel", origin, "{}").header("Cookie", cookie));
    assertThat(cancelled.statusCode()).as(cancelled.body()).isEqualTo(200);
  }

  private HttpRequest.Builder at(String path) {
    return HttpRequest.newBuilder(URI.create(origin + "/signalbox" + path));
  }

  private HttpRequest.Builder post(String path, String from, String json) {
    return at(path)
        .headers("Origin", from, "Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(json));
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
