package dev.signalbox.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.Scraped;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.TestServer;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The counters of one server, and the port of {@code metrics.listen}. */
@Tag("slow")
class MetricsTest {
  @TempDir Path temp;

  private static HttpResponse<byte[]> get(String address, String path, String encoding)
      throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + address + path))
            .header("Accept-Encoding", encoding);
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }
  }

  private static Scraped unzipped(String address) throws Exception {
    HttpResponse<byte[]> response = get(address, "/metrics", "br, gzip");
    assertThat(response.headers().firstValue("Content-Encoding")).hasValue("gzip");
    try (var in = new GZIPInputStream(new ByteArrayInputStream(response.body()))) {
      return new Scraped(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  @Test
  void runsCountOnceAndTheExtraPortServesOnlyMetricsAndProbes() throws Exception {
    String port = TestServer.freeAddress();
    try (TestServer server = TestServer.spawn(temp.resolve("data"), "--metrics.listen", port)) {
      for (RunRequest request :
          List.of(
              Client.script("good", "true"),
              Client.document("{name: bad, script: 'exit 1', retries: {count: 1, delay: 10ms}}"))) {
        Client.fetchAll(server, server.api().run(request).getToken());
      }
      assertThat(get(server.httpAddress(), "/made/up", "gzip").statusCode()).isEqualTo(404);
      checkCounts(unzipped(server.httpAddress()));

      // Without a clean stop there is no snapshot, so the next start replays both runs.
      server.kill();
      server.restart();
      Await.until("it has both runs", () -> unzipped(port).sum("signalbox_finished_runs") == 2);
      assertThat(unzipped(port).values("signalbox_runs_ended_total")).containsOnly(0.0);

      try (SecuredServer secured = SecuredServer.secure(server)) {
        assertThat(secured.http("", "GET", "/metrics", "").statusCode()).isEqualTo(401);
        for (String path : List.of("/metrics", "/healthz", "/readyz")) {
          HttpResponse<byte[]> response = get(port, path, "gzip;q=0");
          assertThat(response.statusCode()).as(path).isEqualTo(200);
          assertThat(response.headers().firstValue("Content-Encoding")).isEmpty();
        }
        for (String path : List.of("/v1/runs", "/ui/", "/openapi.json")) {
          assertThat(get(port, path, "gzip").statusCode()).as(path).isEqualTo(404);
        }
      }
    }
  }

  private static void checkCounts(Scraped metrics) {
    assertThat(metrics.text())
        .contains(
            "\nsignalbox_runs_submitted_total{cause=\"manual\"} 2\n",
            "\nsignalbox_runs_ended_total{state=\"succeeded\"} 1\n",
            "\nsignalbox_runs_ended_total{state=\"failed\"} 1\n",
            "\nsignalbox_attempts_ended_total{state=\"succeeded\"} 1\n",
            "\nsignalbox_attempts_ended_total{state=\"failed\"} 2\n",
            "\nsignalbox_run_duration_seconds_count{state=\"failed\"} 1\n",
            "\nsignalbox_run_start_latency_seconds_count 2\n")
        .doesNotContain("made/up");
    assertThat(metrics.sum("signalbox_calls_total", "Signalbox/Run\"", "\"OK\"", "\"grpc\""))
        .isEqualTo(2);
    assertThat(metrics.sum("signalbox_calls_total", "\"(none)\"", "NOT_FOUND", "\"http\""))
        .isEqualTo(1);
  }

  @Test
  void aTakenMetricsPortStopsTheStart() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + taken.getLocalPort();
      assertThatThrownBy(
              () -> TestServer.spawn(temp.resolve("data"), "--metrics.listen", address).close())
          .hasMessageContaining("cannot listen on " + address)
          .hasMessageContaining("--metrics.listen");
    }
  }
}
