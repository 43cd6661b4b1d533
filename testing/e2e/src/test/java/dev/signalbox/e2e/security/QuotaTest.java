package dev.signalbox.e2e.security;

import static dev.signalbox.e2e.support.PolicyRuns.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.LimitServiceGrpc;
import dev.signalbox.api.v1.ListNamespacesRequest;
import dev.signalbox.api.v1.Namespace;
import dev.signalbox.api.v1.PoliciesGrpc;
import dev.signalbox.api.v1.Policy;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.PolicyRuns;
import dev.signalbox.e2e.support.SecuredServer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Quotas on a real server with four slots and a short retention. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QuotaTest {
  private SecuredServer server;
  private PolicyRuns runs;

  @BeforeAll
  void start(@TempDir Path temp) throws Exception {
    server =
        SecuredServer.embedded(
            temp.resolve("data"),
            "--docker.host",
            "none",
            "--worker.slots",
            "4",
            "--retention",
            "2s");
    runs = new PolicyRuns(server.channel(server.admin));
  }

  @AfterAll
  void stop() throws Exception {
    server.close();
  }

  private Namespace usage(String name) {
    return LimitServiceGrpc.newBlockingStub(runs.channel())
        .listNamespaces(ListNamespacesRequest.getDefaultInstance())
        .getNamespacesList()
        .stream()
        .filter(each -> each.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** Registers a job, and runs it to its end. The job's retention keeps the run. */
  private String runRetained(String namespace, String task) throws Exception {
    runs.apply(namespace, "job", "a: " + task, "retention: {runs: 5}\n");
    return runs.ended(
            runs.api().run(RunRequest.newBuilder().setJob(namespace + "/job").build()).getId())
        .getId();
  }

  @Test
  void anotherTeamRunsDuringAFloodOfTenThousandTasks() throws Exception {
    String set =
        "namespace policy set flood --user server --tasks-max 2 --runs-max 10 --stored-max 1GiB";
    assertThat(server.cli(server.admin, set.split(" ", -1)).out()).contains("2 tasks; 10 runs");
    String loop = "a: {for-each: {from: 1, to: 1000}, command: [sleep, '600']}";
    List<String> flood = Stream.generate(() -> runs.submit("flood", loop)).limit(10).toList();
    assertThatThrownBy(() -> runs.submit("flood", loop)).hasMessageContaining("SB-QUOTA-429");
    assertThat(runs.log(runRetained("other", "{script: echo ran}"), "a")).isEqualTo("ran\n");
    assertThat(server.http(server.admin, "GET", "/metrics", "").body())
        .contains("signalbox_namespace_running_tasks{namespace_name=\"flood\"} 2\n");
    for (String id : flood.reversed()) {
      var _ = runs.api().cancel(CancelRequest.newBuilder().setRun(id).build());
    }
    Await.until("the flood has ended", () -> usage("flood").getLiveRuns() == 0);
  }

  @Test
  void outputCountsForAsLongAsItsRunIsKept() throws Exception {
    String task = "{script: seq 1000}";
    runRetained("big", task);
    long retained = usage("big").getStoredBytes();
    assertThat(retained).isGreaterThan(3_000);
    runs.submit("big", "a: " + task);
    Await.until("the second run has ended", () -> usage("big").getLiveRuns() == 0);
    Await.until("only the retained run counts", () -> usage("big").getStoredBytes() == retained);
    server.setPolicy(policy("big", "server").setStoredBytesMax(retained));
    assertThatThrownBy(() -> runs.submit("big", "a: " + task)).hasMessageContaining("stored bytes");
    runs.apply("big", "job", "a: " + task);
    Await.until("nothing counts", () -> usage("big").getStoredBytes() == 0);
  }

  @Test
  void oldFailuresDoNotBlockANamespaceAtItsQuota() throws Exception {
    runs.apply("failing", "job", "a: {script: 'seq 1000; false'}");
    runs.ended(runs.api().run(RunRequest.newBuilder().setJob("failing/job").build()).getId());
    long failed = usage("failing").getStoredBytes();
    assertThat(failed).isGreaterThan(3_000);

    server.setPolicy(policy("failing", "server").setStoredBytesMax(failed));

    Await.until("the failure has expired", () -> usage("failing").getStoredBytes() == 0);
  }

  private Policy set(Policy.Builder policy) {
    return PoliciesGrpc.newBlockingStub(runs.channel()).setPolicy(policy.build());
  }

  @Test
  void aNewPolicyIsPrivateAndAReplacedOneKeepsItsUmask() throws Exception {
    assertThat(set(policy("mask", "server")).getUmask()).isEmpty();
    assertThat(set(policy("mask", "61001")).getUmask()).isEqualTo("0077");
    set(policy("mask", "61001").setUmask("0022"));
    assertThat(set(policy("mask", "61001")).getUmask()).isEqualTo("0022");
    set(policy("mask", "server").setUmask("0037"));
    assertThat(runs.log(runRetained("mask", "{script: umask}"), "a")).isEqualTo("0037\n");
    assertThat(runs.log(runRetained("mask", "{script: umask, limits: {umask: '0007'}}"), "a"))
        .isEqualTo("0007\n");
  }

  @Test
  void invalidLimitsAreRejected() {
    for (Policy.Builder bad :
        List.of(
            policy("x", "server").setUmask("9"),
            policy("x", "server").setTasksMax(-1),
            policy("x", "server").addWorkers("a b"),
            policy("x", "server").addReservedWorkers("*"),
            policy("*", "server").addReservedWorkers("gpu"))) {
      assertThatThrownBy(() -> set(bad)).hasMessageContaining("SB-POLICY-400");
    }
  }
}
