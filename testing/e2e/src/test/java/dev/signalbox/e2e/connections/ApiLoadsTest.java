package dev.signalbox.e2e.connections;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shared;
import dev.signalbox.e2e.support.TestServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code http} with {@code into}, together with other features. */
@Tag("slow")
class ApiLoadsTest {
  @RegisterExtension static final Shared<TestServer> SHARED = Shared.server();
  @TempDir Path dir;
  private final String namespace = SHARED.namespace("api-loads");
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer api;

  /** The first request for orders gets none. Any other gets one row, named after its path. */
  @BeforeEach
  void startApi() throws Exception {
    api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    api.createContext(
        "/",
        exchange -> {
          String path = exchange.getRequestURI().getPath();
          String row =
              path.equals("/orders") && requests.isEmpty()
                  ? ""
                  : "{\"id\": 1, \"name\": \"%s\", \"updated_at\": \"2026-03-01T10:00:00Z\"}"
                      .formatted(path);
          requests.add(String.valueOf(exchange.getRequestURI().getQuery()));
          byte[] body = ("{\"data\": [" + row + "]}").getBytes(UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    api.start();
    ok("connection", "set", "crm", "http://127.0.0.1:" + api.getAddress().getPort());
  }

  @AfterEach
  void stopApi() {
    api.stop(0);
  }

  private String ok(String... arguments) throws Exception {
    Launcher.Result result =
        Launcher.runWith(
            dir,
            Map.of("SIGNALBOX_SERVER", SHARED.get().address(), "SIGNALBOX_NAMESPACE", namespace),
            arguments);
    assertThat(result.exitCode()).as("%s", result).isZero();
    return result.out() + result.err();
  }

  private String run(String job) throws Exception {
    Files.writeString(dir.resolve("job.yaml"), job);
    return ok("run", "job.yaml");
  }

  @Test
  void theTaskAfterALoopOfLoadsGetsTheirArtifacts() throws Exception {
    String out =
        run(
            """
            version: 2
            tasks:
              shops:
                for-each: [north, south]
                params: {shop: "${each}"}
                job:
                  tasks:
                    get:
                      http: {via: crm, url: "${params.shop}", items: data}
                      into: {artifact: "${params.shop}.csv"}
              next: {needs: shops, script: "test ! -e get.json; cat north.csv south.csv"}
            """);

    assertThat(out).contains("/north", "/south");
  }

  @Test
  void anEmptyFilterOfADeleteIsAWarning() throws Exception {
    String out =
        run(
            """
            version: 2
            params: {id: ""}
            tasks:
              a: {http: {via: crm, url: "carts?a=${params.id}&x=1", method: DELETE}}
              b: {http: {via: crm, url: carts, query: {b: "${params.id}"}, method: DELETE}}
              c: {http: {via: crm, url: carts, query: {c: "${params.id:-}"}, method: DELETE}}
              d: {http: {via: crm, url: carts, query: {d: "${params.id}"}}}
            """);

    assertThat(out)
        .contains("parameter a is empty", "parameter b is empty")
        .doesNotContain("parameter c", "parameter d");
  }

  @Test
  void aFieldThatTheApiOmitsIsClearedOrKeptAsTheJobSays() throws Exception {
    String source = "datasource: 'sqlite:" + dir.resolve("db") + "'\n";
    String job =
        "version: 2\n"
            + source
            + "http: {via: crm, url: a, items: data}\ninto: {table: t, mode: merge, key: id%s}";
    String blocked =
        "version: 2\n" + source + "sql: select 'is ' || coalesce(blocked, 'cleared') from t";
    run(
        "version: 2\n"
            + source
            + "sql: create table t(id bigint, name text, updated_at text, blocked text); insert into t(id, blocked) values (1, 'debt')");

    assertThat(run("version: 2\n" + source + "sql: select 1 from gone\nallow-missing-table: true"))
        .contains("is skipped");
    assertThat(run(job.formatted(""))).contains("no item has the field \"blocked\"");
    assertThat(run(job.formatted(", omitted: keep"))).doesNotContain("no item has");
    assertThat(run(blocked)).contains("is debt");
    run(job.formatted(", omitted: clear"));
    assertThat(run(blocked)).contains("is cleared");
  }

  @Test
  void theItemsOfAnEarlierRepetitionAreAWarning() throws Exception {
    api.createContext(
        "/queue",
        exchange -> {
          try (exchange) {
            requests.add("queue");
            exchange.sendResponseHeaders(200, 0);
            exchange
                .getResponseBody()
                .write(
                    (requests.size() == 1 ? "{\"d\": [{\"id\": 1}]}" : "{\"d\": []}")
                        .getBytes(UTF_8));
          }
        });

    assertThat(
            run(
                "version: 2\nhttp: {via: crm, url: queue, items: d}\ninto: {datasource: 'sqlite:"
                    + dir.resolve("db")
                    + "', table: t, mode: append}\nrepeat: {until: self.items == 0, every: 1s, at-most: 5}"))
        .contains("only the last repetition");
  }

  @Test
  void aRetryThatWouldLoadAnOldResponseIsAWarning() throws Exception {
    String source = "datasource: 'sqlite:" + dir.resolve("db") + "'\n";
    run(
        "version: 2\n"
            + source
            + "sql: create table t(id bigint, name text check (name = ''), updated_at text)");
    Files.writeString(
        dir.resolve("own.yaml"),
        "version: 2\nname: own\n"
            + source
            + "http: {via: crm, url: a, items: data}\ninto: {table: t, mode: merge, key: id}");
    ok("job", "apply", "own.yaml");
    String failed = ok("submit", "own").lines().findFirst().orElseThrow();
    Await.until("the load fails", () -> ok("list", "--name", "own").contains("FAILED"));
    run("version: 2\n" + source + "sql: drop table t");
    ok("run", "own");

    assertThat(ok("retry", failed, "--failed")).contains("an older response");
  }

  @Test
  void listsOfAQueryComeFromTheJobAndFromOtherTasks() throws Exception {
    run(
        """
        version: 2
        tasks:
          find: {sql: 'SELECT [2, 3] AS "values.ids"'}
          get: {needs: find, http: {via: crm, url: a, query: {id: [1, "${tasks.find.ids | list}"]}}}
        """);

    assertThat(requests).containsExactly("id=1&id=2&id=3");
  }

  @Test
  void aDefaultForArtifactsDoesNotKeepTheRowsFromTheirLoad() throws Exception {
    String out =
        run(
            """
            version: 2
            defaults: {artifacts-from: []}
            tasks:
              get: {http: {via: crm, url: north, items: data}, into: {artifact: a.csv}}
              next: {needs: get, artifacts-from: get, script: cat a.csv}
            """);

    assertThat(out).contains("/north");
  }

  @Test
  void theGuidesIncrementalLoadWorksFromAnEmptyFirstDay() throws Exception {
    String job =
        Files.readString(Path.of(System.getProperty("signalbox.test.root"), "docs/guides/http.md"))
            .replaceFirst("(?s).*## Incremental loads.*?```yaml\n(.*?)```.*", "$1")
            .replace(
                "tasks:\n",
                "defaults: {datasource: 'duckdb:" + dir.resolve("shop.duckdb") + "'}\ntasks:\n");

    for (int day = 0; day < 3; day++) {
      run(job);
    }

    assertThat(requests)
        .containsExactly(
            "updated_since=2020-01-01T00:00:00Z",
            "updated_since=2020-01-01T00:00:00Z",
            "updated_since=2026-03-01T09:00:00Z");
  }
}
