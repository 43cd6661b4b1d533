package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.signalbox.api.v1.Run;
import dev.signalbox.e2e.support.PolicyRuns;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.WorkerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the http task type on a standalone worker of a secured server. */
@Tag("slow")
class HttpTasksTest {
  private static final String TASKS =
      """
      list:
        script: |
          echo 'names=["a&é", "b"]' >>"$SIGNALBOX_VALUES"
          echo 'text=$''{secrets.key}' >>"$SIGNALBOX_VALUES"
      each:
        needs: list
        for-each: ${tasks.list.names}
        runs-on: remote
        http: {url: URL, query: {name: "${each}", text: "${tasks.list.text}"}, headers: {Authorization: "Bearer ${secrets.key}"}}
      get: {runs-on: remote, http: {url: URL, save: page}, artifacts: page}
      show: {needs: get, runs-on: server, if: tasks.get.status == 200, command: [cat, page]}
      """;

  @TempDir Path temp;
  private final List<String> received = new CopyOnWriteArrayList<>();

  @Test
  void requestsGetValuesAndSecrets() throws Exception {
    HttpServer service =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::echo);
    service.start();
    String url = "'http://127.0.0.1:" + service.getAddress().getPort() + "/'";
    try (SecuredServer server = SecuredServer.embedded(temp.resolve("data"));
        var _ =
            WorkerProcess.start(
                temp.resolve("worker"),
                "--join",
                server.node.address(),
                "--join-token",
                server.joinToken("worker"),
                "--labels",
                "remote")) {
      server.allowTasks("etl");
      server.http(
          server.admin,
          "POST",
          "/v1/secrets",
          "{\"name\": \"etl/key\", \"value\": \"the-api-key\"}");
      PolicyRuns runs = new PolicyRuns(server.channel(server.admin));

      Run run = runs.run("etl", TASKS.replace("URL", url));

      assertThat(run.getState()).as(run.toString()).isEqualTo("SUCCEEDED");
      assertThat(received)
          .containsExactlyInAnyOrder(
              "name=a&é&text=${secrets.key} Bearer the-api-key",
              "name=b&text=${secrets.key} Bearer the-api-key",
              "null null");
      assertThat(runs.log(run.getId(), "show")).contains("null null");
      assertThat(
              run.getTasksList().stream()
                  .filter(task -> task.getName().startsWith("each."))
                  .map(task -> runs.log(run.getId(), task.getName())))
          .hasSize(2)
          .allMatch(log -> log.contains("Bearer") && !log.contains("the-api-key"));
      assertThat(server.cli(server.admin, "workers", "--json").out())
          .contains("taskTypes", "\"http\"")
          .doesNotContain("task type");

    } finally {
      service.stop(0);
    }
  }

  @Test
  void anotherToolsHttpSectionIsNotAJob() throws Exception {
    Path jobs = Files.createDirectory(temp.resolve("jobs"));
    Files.writeString(jobs.resolve("ping.yaml"), "http: {url: 'https://example.com/'}");
    Files.writeString(jobs.resolve("proxy.yaml"), "http: {routers: {web: {service: web}}}");
    try (SecuredServer server = SecuredServer.embedded(temp.resolve("data"))) {
      var result = server.cli(server.admin, "validate", jobs.toString());
      assertThat(result.exitCode()).as(result.toString()).isZero();
      assertThat(result.out()).contains("ping");
    }
  }

  @Test
  void aPolicyMustAllowProcesses() throws Exception {
    try (SecuredServer server = SecuredServer.embedded(temp.resolve("data"))) {
      PolicyRuns runs = new PolicyRuns(server.channel(server.admin));
      server.setPolicy(PolicyRuns.policy("reports", "server").addEngines("sql"));
      assertThatThrownBy(
              () ->
                  runs.submit(
                      "reports", "a: {http: {url: 'http://" + server.node.address() + "/'}}"))
          .hasMessageContaining("uses the engine process");
    }
  }

  private void echo(HttpExchange exchange) throws IOException {
    try (exchange) {
      String line =
          exchange.getRequestURI().getQuery()
              + " "
              + exchange.getRequestHeaders().getFirst("Authorization");
      received.add(line);
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(line.getBytes(StandardCharsets.UTF_8));
    }
  }
}
