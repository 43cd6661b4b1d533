package dev.signalbox.e2e.integrations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.sqlflow.FetchRequest;
import dev.signalbox.api.sqlflow.FetchResponse;
import dev.signalbox.api.sqlflow.Request;
import dev.signalbox.api.sqlflow.SQLFlowGrpc;
import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.RevokeTokenRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.SecuredServer;
import io.grpc.Channel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SQLFlow's clients on a secured server. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecuredSqlFlowTest {
  private SecuredServer server;
  private String runner;

  /** A channel that sends no authorization header, like the released SQLFlow clients. */
  private Channel channel;

  @BeforeAll
  void start(@TempDir Path temp) throws Exception {
    server = SecuredServer.spawn(temp.resolve("data"), "--log.level", "debug");
    runner = server.token("etl-runner", "runner:etl", "viewer:finance");
    channel = server.channel("");
  }

  @AfterAll
  void stop() throws IOException {
    server.close();
  }

  private String run(String token, String namespace, String sql) {
    Request.Builder request = Request.newBuilder().setSql(sql);
    request.getSessionBuilder().setToken(token).setWfNamespace(namespace);
    var responses = SQLFlowGrpc.newBlockingStub(channel).run(request.build());
    return responses.next().getJob().getId();
  }

  private static FetchRequest request(String jobId, String step) {
    FetchRequest.Builder request = FetchRequest.newBuilder().setStepId(step).setStepPhase("0..");
    request.getJobBuilder().setId(jobId);
    return request.build();
  }

  private FetchResponse fetch(String jobId, String step) {
    return SQLFlowGrpc.newBlockingStub(channel).fetch(request(jobId, step));
  }

  private static String runToken(String jobId) {
    return jobId.substring(0, jobId.indexOf('.'));
  }

  private String audit() throws Exception {
    return server.http(server.admin, "GET", "/v1/audit", "").body();
  }

  private String jobOf(String jobId) throws IOException {
    return SignalboxGrpc.newBlockingStub(server.channel(server.admin))
        .get(GetRequest.newBuilder().setRun(runToken(jobId)).build())
        .getName();
  }

  @Test
  void theTokenAndTheSessionSelectTheNamespace() throws Exception {
    String both = server.token("both", "runner:etl", "runner:finance");

    assertThat(jobOf(run(runner, "", "select 1"))).isEqualTo("etl/sqlflow");
    assertThat(jobOf(run(both, "finance", "select 1"))).isEqualTo("finance/sqlflow");
    assertThat(jobOf(run(server.admin, "", "select 1"))).isEqualTo("sqlflow");
    assertThatThrownBy(() -> run(both, "", "select 1"))
        .hasMessageContaining("SQLFLOW_WF_NAMESPACE");
    assertThatThrownBy(() -> run(both, "a/b", "select 1"))
        .hasMessageContaining("not a valid namespace");
    assertThatThrownBy(() -> run(runner, "finance", "select 1"))
        .hasMessageContaining("SB-AUTH-403");
    assertThatThrownBy(() -> run(server.token("viewer", "viewer:etl"), "", "select 1"))
        .hasMessageContaining("SB-AUTH-403");
    assertThatThrownBy(() -> run("", "", "select 1"))
        .hasMessageContainingAll("SB-AUTH-401", "SQLFLOW_USER_TOKEN");
  }

  @Test
  void aJobIdIsACredentialForFetchingItsOwnRunOnly() throws Exception {
    String own = run(runner, "", "select 1");
    String other = run(runner, "", "select 2");
    String signature = own.substring(own.indexOf('.'));

    assertThat(fetch(own, "").getUpdatedFetchSince().getJob().getId()).isEqualTo(own);
    assertThatThrownBy(() -> fetch(runToken(own), "")).hasMessageContaining("needs a token");
    assertThatThrownBy(() -> fetch(runToken(other) + signature, "")).hasMessageContaining("forged");
    assertThatThrownBy(() -> fetch(own, runToken(other)))
        .hasMessageStartingWith("INVALID_ARGUMENT");
    assertThatThrownBy(() -> run(own, "", "select 1")).hasMessageContaining("SB-AUTH-401");
    assertThatThrownBy(
            () ->
                SQLFlowGrpc.newBlockingStub(server.channel(own))
                    .fetch(request(runToken(other), "")))
        .hasMessageContaining("SB-AUTH-401");
    assertThat(server.log())
        .contains("operation=proto.SQLFlow/Fetch protocol=grpc caller=etl-runner")
        .doesNotContain(runner, signature);
    Await.until(
        "the audit log has the run and the denial",
        () -> audit().contains("SQLFlow/Run") && audit().contains("SQLFlow/Fetch"));
    assertThat(audit()).contains("etl-runner").doesNotContain(runner, signature);
  }

  @Test
  void revokingTheTokenEndsItsJobIds() throws Exception {
    String token = server.token("leaver", "runner:etl");
    String job = run(token, "", "select count(*) from range(100000000000) a, range(100) b");
    Future<FetchResponse> waiting = SQLFlowGrpc.newFutureStub(channel).fetch(request(job, ""));

    String id = Credential.parse(token).orElseThrow().id();
    var _ =
        server.auth(server.admin).revokeToken(RevokeTokenRequest.newBuilder().setId(id).build());

    assertThatThrownBy(waiting::get).hasMessageContaining("was revoked");
    assertThatThrownBy(() -> fetch(job, "")).hasMessageContaining("was revoked");
    var _ =
        SignalboxGrpc.newBlockingStub(server.channel(server.admin))
            .cancel(CancelRequest.newBuilder().setRun(runToken(job)).build());
  }

  @Tag("python")
  @ParameterizedTest
  @ValueSource(strings = {"sqlflow", "sqlflowcli"})
  void releasedClientsAuthenticate(String client) throws Exception {
    SqlFlowClients.install();
    Map<String, String> variables =
        Map.of("SQLFLOW_CA_CRT", server.caFile.toString(), "SQLFLOW_USER_TOKEN", runner);

    var answer = SqlFlowClients.run(client, server.node, variables, "select 42 as a").getFirst();

    assertThat(answer.details()).isEmpty();
    assertThat(answer.results().getFirst().rows()).containsExactly(List.of("int 42"));
  }
}
