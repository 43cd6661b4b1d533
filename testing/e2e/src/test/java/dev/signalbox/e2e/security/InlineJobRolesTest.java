package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.e2e.support.ApiUser;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.LiveFiles;
import dev.signalbox.e2e.support.PolicyRuns;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.Shared;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The tasks of an inline job are checked like those at the top level. */
@Tag("slow")
class InlineJobRolesTest {
  @RegisterExtension static final Shared<SecuredServer> SHARED = Shared.securedServer();

  private final String own = SHARED.namespace("own");
  private final String other = SHARED.namespace("other");
  private SecuredServer server;
  private ApiUser runner;
  private ApiUser editor;

  @BeforeEach
  void connect() throws Exception {
    server = SHARED.get();
    runner = user("runner");
    editor = user("editor");
  }

  private ApiUser user(String role) throws IOException {
    String token = server.token(own + "-" + role, role + ":" + own);
    return new ApiUser(token, server.channel(token));
  }

  private String job(String keys) {
    return "{version: 2, namespace: " + own + ", " + keys + "}";
  }

  /** Jobs with the task at the top level, inline, deep in a loop, in a hook and in a file. */
  private List<String> jobsWith(String task) {
    return Stream.of(
            "TASKS",
            "tasks: {a: {job: {TASKS}}}",
            "tasks: {a: {for-each: [x], job: {tasks: {b: {job: {TASKS}}}}}}",
            "wait-for: {delay: 1ms}, hooks: {after: {job: {TASKS}}}",
            "assets: {part.yaml: 'TASKS'}, tasks: {a: {job: {file: part.yaml}}}")
        .map(keys -> job(keys.replace("TASKS", "tasks: {t: {" + task + "}}")))
        .toList();
  }

  private static RunRequest.Builder adHoc(String job) {
    return Client.document(job).toBuilder();
  }

  private void assertRejected(String task, String... error) {
    for (String job : jobsWith(task)) {
      assertThatThrownBy(() -> runner.run(adHoc(job)), "run %s", job)
          .hasMessageContainingAll(error);
      assertThatThrownBy(() -> editor.apply("job", job), "apply %s", job)
          .hasMessageContainingAll(error);
    }
  }

  @Test
  void onlyAnEditorMaySetVariables() throws Exception {
    for (String job : jobsWith("command: [echo], sets-vars: rate")) {
      assertThatThrownBy(() -> runner.run(adHoc(job)), "run %s", job)
          .hasMessageContainingAll("SB-AUTH-403", "editor");
      assertThat(editor.get(editor.finished(adHoc(job))).getState()).as(job).isEqualTo("SUCCEEDED");
    }
  }

  @Test
  void theObjectsOfAnotherNamespaceNeedARoleThere() {
    String name = other + "/thing";
    assertRejected("command: [echo], pool: " + name, "SB-AUTH-403", "the pool " + name);
    assertRejected("command: [echo], reads: " + name, "SB-AUTH-403", "the dataset " + name);
    assertRejected("job: " + name, "SB-AUTH-403", "the job " + name);
    assertRejected("wait: false, job: " + name, "SB-AUTH-403", "the job " + name);
  }

  @Test
  void theNamespacePolicyApplies() throws IOException {
    server.setPolicy(
        PolicyRuns.policy(own, "server")
            .addEngines("sql")
            .addEngines("wait-for")
            .addDataSources("default"));
    assertRejected("command: [echo]", "task t uses the engine process");
    assertRejected("sql: SELECT 1, datasource: \"sqlite::memory:\"", "task t uses the data source");
  }

  @Test
  void aPasswordIsNeitherRegisteredNorShownNorStoredAsPlainText() throws Exception {
    server.setPolicy(PolicyRuns.policy(own, "server").addDataSources("postgresql:"));
    String password = UUID.randomUUID().toString();
    String task =
        "sql: SELECT 1, datasource: \"postgresql://ann:%s@%s/shop\""
            .formatted(password, TestServer.freeAddress());
    for (String job : jobsWith(task)) {
      assertThatThrownBy(() -> editor.apply("job", job), "apply %s", job)
          .hasMessageContaining("may contain a password")
          .hasMessageNotContaining(password);
    }
    assertThatThrownBy(() -> runner.run(adHoc(jobsWith(task).getLast())), "an included file")
        .hasMessageContaining("may contain a password")
        .hasMessageNotContaining(password);
    // Nobody approves, so the SQL never runs.
    for (String keys :
        List.of(
            "tasks: {GATE, t: {needs: gate, TASK}}",
            "tasks: {GATE, a: {needs: gate, job: {TASK}}}",
            "tasks: {a: {job: {tasks: {GATE, t: {needs: gate, TASK}}}}}")) {
      String id =
          runner.run(
              adHoc(
                  job(
                      keys.replace("GATE", "gate: {wait-for: {approval: Continue}}")
                          .replace("TASK", task))));
      Await.until(
          id + " asks",
          () ->
              runner.get(id).getTasksList().stream()
                  .anyMatch(each -> each.getApproval().getOpen()));
      assertThat(runner.get(id).toString())
          .as(keys)
          .contains("postgresql")
          .doesNotContain(password, "sealed:");
      var _ = runner.api().cancel(CancelRequest.newBuilder().setRun(id).build());
      Await.until(id + " ends", () -> runner.get(id).hasEndTime());
      assertThat(LiveFiles.containing(server.node.dataDir(), password)).as(keys).isEmpty();
    }
  }
}
