package dev.signalbox.e2e.integrations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.ApplyJobsResponse;
import dev.signalbox.api.v1.AuditEntry;
import dev.signalbox.api.v1.AuditGrpc;
import dev.signalbox.api.v1.GetJobRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.ListAuditRequest;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Scraped;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A secured cluster of three servers, between a webhook's sender and an OpenLineage endpoint. */
@Tag("slow")
final class WebhooksAndLineageTest {
  private static final String SECRET = "a-secret-of-this-webhook";
  private static final String JOB =
      """
      on: {webhook: {secret: hook, params: {ref: /ref}}, if: params.ref != "skip"}
      command: [test, "${run.kind} ${params.ref}", "=", webhook private]
      produces: [site]
      """;

  private final List<String> events = new CopyOnWriteArrayList<>();

  @Test
  void aFollowerTakesADeliveryAndTheNextLeaderReportsItsRun(@TempDir Path dir) throws Exception {
    HttpServer endpoint =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    endpoint.createContext("/api/v1/lineage", this::receive);
    endpoint.start();
    String url = "http://127.0.0.1:" + endpoint.getAddress().getPort();
    // The first leader has a wrong OpenLineage URL, so only its successor can send the events.
    try (SecuredServer first =
            SecuredServer.embedded(dir.resolve("a"), "--openlineage.url", url + "/wrong");
        TestServer second = first.join(dir.resolve("b"), "--openlineage.url", url);
        TestServer _ = first.join(dir.resolve("c"), "--openlineage.url", url);
        HttpClient client = SecuredServer.httpClient(first.caFile)) {
      register(first);
      HttpResponse<String> challenge = deliver(client, second, "wrong", "{}");
      assertThat(challenge.statusCode()).isEqualTo(401);
      assertThat(challenge.headers().firstValue("WWW-Authenticate"))
          .hasValue("Basic realm=\"signalbox\"");
      assertThat(deliver(client, second, SECRET, "private").statusCode()).isEqualTo(400);
      assertThat(deliver(client, second, SECRET, "{\"ref\": \"skip\"}").body())
          .contains("condition is false");
      String body = "{\"padding\": \"" + "x".repeat(100_000) + "\", \"ref\": \"private\"}";
      assertThat(deliver(client, second, SECRET, body).body()).contains("\"r1\"");
      assertThat(deliver(client, first.node, SECRET, body).body())
          .contains("\"r1\"", "\"existing\":true");
      assertThat(
              new Scraped(first.http(first.admin, "GET", "/metrics", "").body())
                  .sum("signalbox_webhook_deliveries_total", "result=\"repeated\""))
          .isOne();
      assertAudited(first);

      String id = Files.readString(second.dataDir().resolve("member")).strip();
      // A pause of this JVM causes an election, which the first server may win.
      Await.until(
          "the second server leads, and the run's end is reported",
          () ->
              first.cli(first.admin, "cluster", "transfer-leader", id).exitCode() == 0
                  && events.stream().anyMatch(event -> !event.contains("\"START\"")));
      assertThat(events.getFirst()).contains("\"START\"");
      assertThat(String.join("", events))
          .contains("\"COMPLETE\"", "etl/site")
          .doesNotContain("private", SECRET);
    } finally {
      endpoint.stop(0);
    }
  }

  private static void register(SecuredServer server) throws Exception {
    var jobs = JobServiceGrpc.newBlockingStub(server.channel(server.admin));
    ApplyJobsResponse applied =
        jobs.apply(
            ApplyJobsRequest.newBuilder()
                .addDocuments(JobDocument.newBuilder().setName("etl/deploy").setText(JOB))
                .build());
    assertThat(applied.getWarningsList())
        .anyMatch(warning -> warning.contains("no secret etl/hook"));
    assertThat(jobs.get(GetJobRequest.newBuilder().setJob("etl/deploy").build()).getWebhookUrl())
        .isEqualTo(applied.getChanges(0).getWebhookUrl())
        .isEqualTo(url(server.node));
    server.http(
        server.admin,
        "POST",
        "/v1/secrets",
        "{\"name\": \"etl/hook\", \"value\": \"" + SECRET + "\"}");
  }

  private static void assertAudited(SecuredServer server) throws Exception {
    var audit = AuditGrpc.newBlockingStub(server.channel(server.admin));
    Supplier<List<AuditEntry>> entries =
        () ->
            audit
                .list(ListAuditRequest.newBuilder().setPageSize(1_000).build())
                .getEntriesList()
                .stream()
                .filter(entry -> entry.getOperation().equals("JobService/DeliverWebhook"))
                .toList();
    Await.until("all deliveries are audited", () -> entries.get().size() >= 5);
    assertThat(entries.get())
        .allMatch(entry -> entry.getNamespace().equals("etl"))
        .map(AuditEntry::getOutcome)
        .containsExactlyInAnyOrder("denied", "failed", "ok", "ok", "ok");
    assertThat(entries.get().toString()).contains("r1").doesNotContain("private", SECRET);
  }

  private static String url(TestServer server) throws IOException {
    return "https://" + server.httpAddress() + "/v1/webhooks/etl/deploy";
  }

  private static HttpResponse<String> deliver(
      HttpClient client, TestServer server, String secret, String body) throws Exception {
    byte[] mac = Hashes.hmac(secret.getBytes(UTF_8)).doFinal(body.getBytes(UTF_8));
    return client.send(
        HttpRequest.newBuilder(URI.create(url(server)))
            .header("Content-Type", "text/plain")
            .header("X-GitHub-Delivery", Hashes.sha256Hex(body.getBytes(UTF_8)))
            .header("X-Hub-Signature-256", "sha256=" + HexFormat.of().formatHex(mac))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private void receive(HttpExchange exchange) throws IOException {
    events.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
    exchange.sendResponseHeaders(201, -1);
    exchange.close();
  }
}
