package dev.signalbox.e2e.security;

import static dev.signalbox.e2e.support.PolicyRuns.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.signalbox.api.v1.GetPolicyRequest;
import dev.signalbox.api.v1.PoliciesGrpc;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.e2e.support.PolicyRuns;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.TestServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the namespace policy rules that need no second OS user. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NamespacePolicyTest {
  private static final String TRUE = "a: {command: ['true']}";

  private Path temp;
  private SecuredServer server;
  private PolicyRuns runs;
  private String runningBefore;

  @BeforeAll
  void secureARunningServer(@TempDir Path directory) throws Exception {
    temp = directory;
    TestServer process = TestServer.embedded(temp.resolve("data"), "--docker.host", "none");
    PolicyRuns open = new PolicyRuns(process.stub(channel -> channel));
    open.apply("registered", "nightly", TRUE);
    runningBefore =
        open.submit(
            "running",
            """
            a: {script: "until [ -e %s ]; do sleep 0.1; done"}
            b: {needs: [a], command: ['true']}
            """
                .formatted(temp.resolve("go")));
    server = SecuredServer.secureWithoutPolicy(process);
    runs = new PolicyRuns(server.channel(server.admin));
    Files.createFile(temp.resolve("go"));
  }

  @AfterAll
  void stop() throws Exception {
    server.close();
  }

  @Test
  void namespacesInUseKeepWorkingAndAreListedWithAWarning() throws Exception {
    assertThat(runs.ended(runningBefore).getState()).isEqualTo("SUCCEEDED");
    String id =
        runs.api().run(RunRequest.newBuilder().setJob("registered/nightly").build()).getId();
    assertThat(runs.ended(id).getState()).isEqualTo("SUCCEEDED");
    assertThat(server.cli(server.admin, "namespace", "policy", "list").err())
        .contains("warning: running: tasks run as the server's user", "warning: registered: ");
  }

  @Test
  void aNamespaceWithoutAPolicyCannotSubmitOrApply() {
    String advice = "signalbox namespace policy set fresh --user";
    assertThatThrownBy(() -> runs.submit("fresh", TRUE))
        .hasMessageContainingAll("SB-POLICY-403", advice);
    assertThatThrownBy(() -> runs.apply("fresh", "job", TRUE))
        .hasMessageContainingAll("SB-POLICY-403", advice);
  }

  @Test
  void aNestedJobIsCheckedAgainstItsOwnNamespaceWhenItStarts() throws Exception {
    server.allowTasks("outer");
    server.allowTasks("inner");
    runs.apply("inner", "part", TRUE);
    server.setPolicy(policy("inner", "server").addEngines("sql"));
    Run run = runs.run("outer", "call: {job: inner/part}");
    assertThat(runs.result(run, "call.a"))
        .startsWith("FAILED SB-POLICY-403")
        .contains("the engine process", "namespace inner");
  }

  @Test
  void theCliSetsShowsAndDeletesAPolicy() throws Exception {
    String set =
        "namespace policy set etl --user etl-user --engines process,sql --mounts /data/etl:ro --data-sources warehouse";
    assertThat(server.cli(server.admin, set.split(" ", -1)).exitCode()).isZero();
    assertThat(
            server
                .cli(server.token("reader", "viewer:etl"), "namespace", "policy", "get", "etl")
                .out())
        .containsPattern("etl +etl-user +process,sql +/data/etl:ro +warehouse");
    assertThat(server.cli(server.admin, "namespace", "policy", "delete", "etl").exitCode())
        .isZero();
    assertThat(server.http(server.admin, "GET", "/v1/policies/etl", "").body())
        .contains("SB-POLICY-404");
  }

  @Test
  void aNamespacesAdminCanNeitherSetItsPolicyNorReadAnothers() throws Exception {
    var api = PoliciesGrpc.newBlockingStub(server.channel(server.token("own", "admin:own")));
    assertThatThrownBy(() -> api.setPolicy(policy("own", "server").build()))
        .hasMessageContaining("SB-AUTH-403");
    assertThatThrownBy(
            () -> api.getPolicy(GetPolicyRequest.newBuilder().setNamespace("running").build()))
        .hasMessageContaining("SB-AUTH-403");
  }

  @Test
  void aTaskWaitsForAWorkerThatHasItsUser() throws Exception {
    server.setPolicy(policy("unknown", "signalbox-no-such-user"));
    runs.waitsBecause(runs.submit("unknown", TRUE), "no such account");
    assertThat(server.cli(server.admin, "doctor").out())
        .contains("no worker can run the tasks of", "no such account", "--user server");
  }

  @Test
  void waitForDoesNotReachLoopback() throws Exception {
    server.setPolicy(policy("waiting", "61003"));
    AtomicInteger requests = new AtomicInteger();
    HttpServer mock =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    mock.createContext(
        "/",
        exchange -> {
          requests.incrementAndGet();
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    mock.start();
    try {
      String task =
          "a: {wait-for: {url: 'http://localhost:%d/'}}".formatted(mock.getAddress().getPort());
      assertThat(runs.result(runs.run("waiting", task), "a")).startsWith("FAILED SB-POLICY-403");
      assertThat(requests).hasValue(0);
      assertThat(runs.run("registered", task).getState()).isEqualTo("SUCCEEDED");
    } finally {
      mock.stop(0);
    }
  }
}
