package dev.signalbox.smoke;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Int64Value;
import dev.signalbox.api.jobservice.JobServiceGrpc;
import dev.signalbox.api.jobservice.JobServiceRequest;
import dev.signalbox.api.jobservice.JobServiceResponse;
import dev.signalbox.api.sqlflow.FetchRequest;
import dev.signalbox.api.sqlflow.FetchResponse;
import dev.signalbox.api.sqlflow.Request;
import dev.signalbox.api.sqlflow.Response;
import dev.signalbox.api.sqlflow.SQLFlowGrpc;
import dev.signalbox.armada.scripted.Events;
import dev.signalbox.armada.scripted.ScriptedArmada;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** One server serves all scenarios. The last one makes it a cluster of three. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SmokeTest {
  private ScriptedArmada armada;
  private Servers servers;
  @TempDir Path work;

  @BeforeAll
  void start() throws IOException {
    armada = ScriptedArmada.start();
    servers = new Servers(Files.createTempDirectory("smoke"));
    servers.start("a", "--armada.target", armada.address());
  }

  @AfterAll
  void stop() throws InterruptedException {
    servers.killAll();
    armada.close();
  }

  private String signalbox(String... arguments) throws Exception {
    return servers.run(0, work, arguments);
  }

  private String file(String name, String text) throws IOException {
    Files.writeString(work.resolve(name), text);
    return name;
  }

  private List<String> lines(String name) throws IOException {
    return Files.exists(work.resolve(name)) ? Files.readAllLines(work.resolve(name)) : List.of();
  }

  private String query(String sql) throws Exception {
    return signalbox("run", file("query.sql", sql), "-o", "csv").replace("\r", "");
  }

  private <T> T call(String server, Function<Channel, T> call) throws Exception {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(servers.addresses(server).getFirst()).usePlaintext().build();
    try {
      return call.apply(channel);
    } finally {
      channel.shutdownNow();
    }
  }

  private String get(String server, String path) throws Exception {
    try (var in =
        URI.create("http://" + servers.addresses(server).get(1) + path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void aSqlProgramReturnsItsRows() throws Exception {
    assertThat(query("CREATE TABLE n AS FROM range(101); SELECT sum(range) total FROM n"))
        .isEqualTo("total\n5050");
  }

  @Test
  void aTokenGivesTheLogAndTheState() throws Exception {
    String token = signalbox("submit", "--", "echo", "hello");
    signalbox("fetch", "--follow", token);
    assertThat(signalbox("logs", token)).isEqualTo("hello");
    assertThat(signalbox("status", token)).contains("SUCCEEDED");
  }

  @Test
  void aRepeatedRequestRunsOnce() throws Exception {
    file("once.yaml", "script: echo ran >>witness");
    signalbox("fetch", "--follow", signalbox("submit", "once.yaml", "--request-id", "same"));
    signalbox("fetch", "--follow", signalbox("submit", "once.yaml", "--request-id", "same"));
    assertThat(lines("witness")).containsExactly("ran");
  }

  @Test
  void aPipelinePassesOutputsToALoop() throws Exception {
    signalbox(
        "run",
        file(
            "pipeline.yaml",
            """
    tasks:
      list: {sql: 'SELECT range * 2 AS "values.ids" FROM range(3)'}
      each: {needs: list, for-each: "${tasks.list.ids}", command: [touch, "id-${each}"]}
      last: {needs: each, script: ls id-* >witness}
    """));
    assertThat(lines("witness")).containsExactly("id-0", "id-2", "id-4");
  }

  @Test
  void aFailedAttemptIsRetried() throws Exception {
    signalbox(
        "run",
        file("flaky.yaml", "retries: 2\nscript: echo ran >>witness; test $(wc -l <witness) = 2"));
    assertThat(lines("witness")).hasSize(2);
  }

  @Test
  void aRetryContinuesAtTheFailedTask() throws Exception {
    String token =
        signalbox(
            "submit",
            file(
                "steps.yaml",
                """
    tasks:
      first: {script: echo first >>witness}
      second: {needs: first, script: cat fix >>witness}
    """));
    servers.run(1, work, "fetch", "--follow", token);
    file("fix", "second");
    signalbox("retry", token, "--failed");
    assertThat(lines("witness")).containsExactly("first", "second");
  }

  @Test
  void aScheduleRunsEachTimeOnce() throws Exception {
    signalbox(
        "job",
        "apply",
        file(
            "tick.yaml",
            "schedule: '* * * * * *'\nworkdir: /\nscript: echo tick $SIGNALBOX_PARAM_tick >>"
                + Files.createFile(work.resolveSibling("ticks"))));
    Servers.await(() -> lines("../ticks").size() >= 2);
    signalbox("job", "pause", "tick");
    assertThat(lines("../ticks")).doesNotHaveDuplicates();
  }

  @Test
  void aCopyMergesAFileIntoATable() throws Exception {
    file("load.yaml", "{load: stock.csv, into: {table: stock, mode: merge, keys: [id]}}");
    file("stock.csv", "id,n\n1,10\n2,20\n");
    signalbox("run", "load.yaml");
    file("stock.csv", "id,n\n2,21\n3,30\n");
    signalbox("run", "load.yaml");
    assertThat(query("FROM stock ORDER BY id")).isEqualTo("id,n\n1,10\n2,21\n3,30");
  }

  @Test
  void aDatasetUpdateStartsItsConsumer() throws Exception {
    signalbox(
        "job", "apply", file("report.yaml", "{on: {all: [orders]}, script: cp orders report}"));
    signalbox("run", file("orders.yaml", "{script: echo 42 >orders, produces: orders}"));
    Servers.await(() -> !lines("report").isEmpty());
    assertThat(lines("report")).containsExactly("42");
  }

  @Test
  void cancellingEndsTheProcess() throws Exception {
    String token = signalbox("submit", file("long.yaml", "script: echo $$ >pid; exec sleep 600"));
    Servers.await(() -> !lines("pid").isEmpty());
    servers.run(4, work, "cancel", token, "--wait");
    assertThat(signalbox("status", token)).contains("CANCELLED");
    assertThat(ProcessHandle.of(Long.parseLong(lines("pid").getFirst()))).isEmpty();
  }

  @Test
  void httpServesTheApiTheMetricsAndTheWebUi() throws Exception {
    signalbox("run", "--name", "listed", "--", "true");
    assertThat(get("a", "/v1/runs?name=listed")).contains("listed", "SUCCEEDED");
    assertThat(get("a", "/metrics")).contains("signalbox_runs_submitted_total");
    assertThat(get("a", "/ui/")).contains("<title>");
  }

  @Test
  void aSqlFlowClientGetsRows() throws Exception {
    Request request = Request.newBuilder().setSql("SELECT 6 * 7 AS answer;").build();
    List<Response> responses =
        call(
            "a",
            channel -> {
              List<Response> all = new ArrayList<>();
              var sqlFlow = SQLFlowGrpc.newBlockingStub(channel);
              var first = FetchRequest.newBuilder().setJob(sqlFlow.run(request).next().getJob());
              var page = FetchResponse.newBuilder().setUpdatedFetchSince(first).build();
              while (!page.getEof()) {
                page = sqlFlow.fetch(page.getUpdatedFetchSince());
                all.addAll(page.getResponses().getResponseList());
              }
              return all;
            });
    Response row = responses.stream().filter(Response::hasRow).findFirst().orElseThrow();
    assertThat(Int64Value.parseFrom(row.getRow().getData(0).getValue()).getValue()).isEqualTo(42);
  }

  @Test
  void anArmadaClientGetsTheStateOfItsJob() throws Exception {
    armada.say("etl", "nightly", Events.failed("j1", "exit 3"));
    var request =
        JobServiceRequest.newBuilder()
            .setQueue("etl")
            .setJobSetId("nightly")
            .setJobId("j1")
            .build();
    Function<Channel, JobServiceResponse> status =
        channel -> JobServiceGrpc.newBlockingStub(channel).getJobStatus(request);
    Servers.await(() -> call("a", status).getState() == JobServiceResponse.State.FAILED);
    assertThat(call("a", status).getError()).contains("exit 3");
  }

  @Test
  void aTaskSurvivesAKillOfItsServer() throws Exception {
    String token =
        signalbox(
            "submit",
            file(
                "slow.yaml",
                "script: echo before; echo ran >>witness; until [ -e go ]; do sleep 0.1; done; echo after"));
    Servers.await(() -> !lines("witness").isEmpty());
    servers.kill("a");
    file("go", "");
    servers.start("a", "--armada.target", armada.address());
    signalbox("fetch", "--follow", token);
    assertThat(signalbox("logs", token)).isEqualTo("before\nafter");
    assertThat(lines("witness")).containsExactly("ran");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void aRunAndItsTokenSurviveTheLossOfTheLeader() throws Exception {
    for (String name : List.of("b", "c")) {
      servers.start(name, "--join", servers.addresses("a").getFirst());
    }
    // The job is paused, so that its run is accepted by one leader and started by the next.
    signalbox(
        "job",
        "apply",
        file("later.yaml", "{paused: true, workdir: /, retries: 1, script: echo done}"));
    String token = signalbox("submit", "later");
    Servers.await(
        () ->
            signalbox("cluster", "status", "--json")
                .matches("(?s).*\"survives_?[lL]oss\": ?true.*"));
    Servers.await(this::killLeader);
    signalbox("job", "resume", "later");
    signalbox("fetch", "--follow", token);
    assertThat(signalbox("logs", token)).endsWith("done");
  }

  private boolean killLeader() throws Exception {
    for (String name : servers.names()) {
      if (get(name, "/metrics").contains("\nsignalbox_leads 1")) {
        servers.kill(name);
        return true;
      }
    }
    return false;
  }
}
