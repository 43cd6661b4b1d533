package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.ChangeServiceGrpc;
import dev.signalbox.api.v1.Changes;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.RevokeTokenRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.VariableServiceGrpc;
import dev.signalbox.api.v1.WatchChangesRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.SupervisorProcesses;
import dev.signalbox.e2e.support.TestServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The change stream of a secured cluster, over gRPC and as server-sent events. */
@Tag("slow")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChangeStreamTest {
  private SecuredServer server;
  private SignalboxGrpc.SignalboxBlockingStub api;
  private Path temp;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    temp = directory;
    server = SecuredServer.embedded(temp.resolve("data"));
    api = SignalboxGrpc.newBlockingStub(server.channel(server.admin));
  }

  @AfterAll
  void stop() throws Exception {
    server.close();
  }

  private String submit(String name) {
    var document = JobDocument.newBuilder().setName(name).setText("tasks: {main: {script: ':'}}");
    return api.run(RunRequest.newBuilder().setDocument(document).build()).getId();
  }

  private Iterator<Changes> watch(String address, String token, long after) throws Exception {
    return ChangeServiceGrpc.newBlockingStub(server.channel(address, token))
        .withDeadlineAfter(60, TimeUnit.SECONDS)
        .watch(WatchChangesRequest.newBuilder().setAfter(after).build());
  }

  private static List<Changes> untilSucceeded(Iterator<Changes> stream, String run) {
    List<Changes> all = new ArrayList<>();
    do {
      all.add(stream.next());
    } while (all.getLast().getRunsList().stream()
        .noneMatch(each -> each.getId().equals(run) && each.getState().equals("SUCCEEDED")));
    return all;
  }

  private void setVariable(String name) throws Exception {
    var _ =
        VariableServiceGrpc.newBlockingStub(server.channel(server.admin))
            .set(SetValueRequest.newBuilder().setName(name).setValue("x").build());
  }

  @Test
  void aViewerLearnsOnlyOfItsOwnNamespace() throws Exception {
    var stream = watch(server.node.address(), server.token("etl-user", "viewer:etl"), 0);
    assertThat(stream.next().getIndex()).isPositive();

    submit("sales/report");
    setVariable("sales/region");
    server.token("sales-user", "viewer:sales");
    String run = submit("etl/load");
    List<Changes> seen = untilSucceeded(stream, run);

    assertThat(seen.toString()).doesNotContain("sales", "values", "auth");
    assertThat(api.get(GetRequest.newBuilder().setRun(run).build()).getState())
        .isEqualTo("SUCCEEDED");
    setVariable("etl/region");
    Await.until("the topic comes", () -> stream.next().getTopicsList().contains("values"));
  }

  @Test
  void eventsResumeAfterTheLastIdAndEndWhenTheTokenIsRevoked() throws Exception {
    var token =
        server.auth(server.admin).createToken(SecuredServer.request("tab", "viewer:etl").build());
    var stream = watch(server.node.address(), server.admin, 0);
    long before = stream.next().getIndex();
    String run = submit("etl/missed");
    untilSucceeded(stream, run);
    HttpClient http = SecuredServer.httpClient(server.caFile);
    var request =
        HttpRequest.newBuilder(URI.create("https://" + server.node.httpAddress() + "/v1/changes"))
            .header("Authorization", "Bearer " + token.getToken())
            .header("Last-Event-ID", Long.toString(before));

    var response = http.send(request.build(), HttpResponse.BodyHandlers.ofLines());
    var _ =
        server
            .auth(server.admin)
            .revokeToken(RevokeTokenRequest.newBuilder().setId(token.getInfo().getId()).build());
    List<String> lines = response.body().toList();
    http.shutdownNow();

    assertThat(response.headers().firstValue("Content-Type")).hasValue("text/event-stream");
    assertThat(lines.get(0)).isEqualTo("event: change");
    assertThat(lines.get(1)).matches("id: [0-9]+");
    assertThat(lines.get(2))
        .contains("{\"id\":\"" + run + "\",\"name\":\"etl/missed\",\"state\":\"SUCCEEDED\"}");
    assertThat(String.join("\n", lines)).contains("event: error\ndata: {\"code\":\"SB-AUTH-401\"");
  }

  @Test
  void aBadIndexIsRejected() throws Exception {
    assertThat(server.http(server.admin, "GET", "/v1/changes?after=-1", "").statusCode())
        .isEqualTo(400);
  }

  @Test
  void anotherServerResumesTheStreamOfOneThatStops() throws Exception {
    Path second = temp.resolve("second");
    try (TestServer other = server.join(second, "--listen", TestServer.freeAddress())) {
      other.restartAsProcess();
      var stream = watch(other.address(), server.admin, 0);
      assertThat(stream.next().getReset()).isFalse();
      String seen = submit("etl/seen");
      long index = untilSucceeded(stream, seen).getLast().getIndex();
      String missed = submit("etl/later");
      List<Changes> resumed =
          untilSucceeded(watch(server.node.address(), server.admin, index), missed);

      assertThat(resumed).noneMatch(Changes::getReset);
      assertThat(resumed.toString()).doesNotContain("etl/seen");
      other.process().destroy();
      assertThatThrownBy(() -> stream.forEachRemaining(_ -> {}))
          .hasMessageContaining("this server is stopping");
    } finally {
      SupervisorProcesses.kill(second);
    }
  }
}
