package dev.signalbox.server.service.openlineage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.signalbox.core.alert.Alerts;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.openlineage.LineageOutbox;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.server.platform.config.OpenLineageConfig;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.alert.AlertSender;
import dev.signalbox.server.service.alert.Receivers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LineageSenderTest implements AlertSender.Port {
  private static final WorkerId WORKER = new WorkerId("w1");
  private final ObjectMapper json = new ObjectMapper().findAndRegisterModules();
  private final FakeReplica replica = new FakeReplica();
  private final List<JsonNode> received = new CopyOnWriteArrayList<>();
  private final HttpServer endpoint;
  private volatile int startStatus = 201;
  private boolean logFails;
  private long nowNs;
  private LineageSender sender;

  LineageSenderTest() throws IOException {
    endpoint = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    endpoint.createContext("/api/v1/lineage", this::receive);
    endpoint.start();
    sender = sender("http://127.0.0.1:" + endpoint.getAddress().getPort());
    pass(1);
    apply(new QueueCommand.RegisterWorker(WORKER, 1));
  }

  @AfterEach
  void stop() {
    endpoint.stop(0);
  }

  private void receive(HttpExchange exchange) throws IOException {
    JsonNode event = json.readTree(exchange.getRequestBody().readAllBytes());
    received.add(event);
    int status = event.path("eventType").asText().equals("START") ? startStatus : 201;
    exchange.sendResponseHeaders(
        "Bearer k1".equals(exchange.getRequestHeaders().getFirst("Authorization")) ? status : 401,
        -1);
    exchange.close();
  }

  private LineageSender sender(String url) {
    return new LineageSender(
        new OpenLineageConfig(url, "env:KEY", "prod"),
        new Receivers(new TreeMap<>(), _ -> "k1", () -> ""),
        this,
        replica,
        () -> nowNs);
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      nowNs += 1_000_000_000;
      sender.round(Runnable::run);
    }
  }

  private void apply(Command command) {
    assertThat(replica.apply(command).toCompletableFuture().join())
        .isInstanceOf(Decision.Accepted.class);
  }

  private void run(int exitCode) {
    TaskSpec task =
        TaskSpec.of("t", new Action.Command(List.of("echo", "private")))
            .with(TaskOption.DATASETS, new DatasetUse(List.of("raw"), List.of("orders")));
    RunId id = new RunId(replica.state().nextRun());
    apply(
        new RunCommand.SubmitRun(
            Submission.of(JobSpec.of("etl/load", task))
                .withParams(
                    Map.of(
                        "p",
                        "private",
                        "window_start",
                        "2026-01-30T00:00:00Z",
                        "window_end",
                        "2026-01-31T00:00:00Z"))));
    apply(new AttemptCommand.AssignAttempt(id, 0, 1, WORKER));
    Run run = replica.state().run(id).orElseThrow();
    apply(
        new AttemptCommand.ReportEnded(
            run.key(0, run.liveAttempt(0)), Outcome.exited(exitCode), 0, 0));
  }

  private List<String> types() {
    return received.stream().map(event -> event.path("eventType").asText()).toList();
  }

  private LineageOutbox.View outbox() {
    return replica.state().lineageOutbox().view(0);
  }

  /** The OpenLineage client has no JSON schema, so validate with its generated model classes. */
  @Test
  void theOfficialClientReadsTheEvents() throws Exception {
    run(0);
    run(1);
    pass(1);
    assertThat(types()).containsExactly("START", "COMPLETE", "START", "FAIL");
    for (JsonNode event : received) {
      Object model =
          json.treeToValue(event, Class.forName("io.openlineage.client.OpenLineage$RunEvent"));
      assertThat(model)
          .hasNoNullFieldsOrProperties()
          .extracting(
              "job.namespace",
              "job.name",
              "job.facets.jobType.processingType",
              "run.facets.nominalTime.nominalStartTime.dayOfMonth",
              "schemaURL")
          .containsExactly(
              "prod", "etl/load", "BATCH", 30, URI.create(event.path("schemaURL").asText()));
      assertThat(event.at("/inputs/0/name").asText()).isEqualTo("etl/raw");
      assertThat(event.toString()).doesNotContain("private");
    }
    assertThat(received)
        .extracting(event -> event.at("/outputs/0/name").asText())
        .containsExactly("", "etl/orders", "", "");
    List<UUID> ids =
        received.stream().map(event -> UUID.fromString(event.at("/run/runId").asText())).toList();
    assertThat(ids.get(0)).isEqualTo(ids.get(1)).isNotEqualTo(ids.get(2));
    assertThat(ids.get(0).version()).isEqualTo(7);
  }

  @Test
  void anOutageDelaysEventsWithoutDroppingOrReordering() {
    startStatus = 503;
    run(0);
    pass(14);
    assertThat(types()).containsExactly("START", "START", "START");
    pass(1_000);
    received.clear();
    startStatus = 200;
    pass(32);
    assertThat(types()).containsExactly("START", "COMPLETE");
    assertThat(outbox().pending()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"422, 1", "500, 30"})
  void aRejectedEventDoesNotBlockTheNext(int status, int attempts) {
    startStatus = status;
    run(0);
    pass(900);
    assertThat(types()).hasSize(attempts + 1).endsWith("COMPLETE");
    assertThat(outbox().rejected()).isOne();
  }

  @Test
  void aFailedLogWriteSendsNothingTwice() {
    run(0);
    logFails = true;
    pass(3);
    logFails = false;
    pass(1);
    assertThat(types()).containsExactly("START", "COMPLETE");
    assertThat(outbox().pending()).isZero();
  }

  @Test
  void onlyAnExplicitOffDiscardsAClustersEvents() {
    run(0);
    sender = sender("none");
    pass(1);
    assertThat(outbox().pending()).isEqualTo(2);
    sender = sender("off");
    pass(1);
    run(0);
    assertThat(outbox().pending()).isZero();
    assertThat(received).isEmpty();
  }

  @Override
  public boolean leads() {
    return true;
  }

  @Override
  public boolean alone() {
    return false;
  }

  @Override
  public FeatureLevel level() {
    return FeatureLevel.CURRENT;
  }

  @Override
  public Alerts alerts() {
    return Alerts.NONE;
  }

  @Override
  public CompletionStage<Decision> report(Command command) {
    return logFails
        ? CompletableFuture.failedStage(new IOException("no quorum"))
        : replica.apply(command);
  }
}
