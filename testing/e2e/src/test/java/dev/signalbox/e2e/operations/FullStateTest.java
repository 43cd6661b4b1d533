package dev.signalbox.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.TestServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests one namespace exhausting its memory budget, on a server with a small heap. */
@Tag("slow")
@Tag("long")
@Timeout(1_200)
class FullStateTest {
  private static final Gson JSON = new Gson();
  private static final int CLIENTS = 8;

  @TempDir Path temp;
  private TestServer server;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** Adds the nth item, and returns the response of the call that does so. */
  private interface Filler {
    HttpResponse<String> add(int n) throws Exception;
  }

  @BeforeEach
  void start() throws Exception {
    server = TestServer.spawnOn("-Xmx512m", temp.resolve("data"));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  /** One non-Latin-1 character makes the JVM store the whole string at two bytes per char. */
  private static String text(int chars, int n) {
    return "\u20ac" + "x".repeat(chars) + n;
  }

  private HttpResponse<String> post(String path, Object body) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + server.httpAddress() + path))
            .header("Content-Type", "application/json");
    return http.send(
        request.POST(HttpRequest.BodyPublishers.ofString(JSON.toJson(body))).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static HttpResponse<String> ok(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response;
  }

  private static Map<String, String> document(String name, String rest) {
    return Map.of("name", name + ".yaml", "text", "namespace: alpha\nname: " + name + "\n" + rest);
  }

  private HttpResponse<String> apply(String name, String rest) throws Exception {
    return post("/v1/jobs:apply", Map.of("documents", List.of(document(name, rest))));
  }

  private HttpResponse<String> submit(String rest) throws Exception {
    return post("/v1/runs", Map.of("document", document("adhoc", "runs-on: nowhere\n" + rest)));
  }

  private HttpResponse<String> update(String dataset, int n, Map<String, String> fields)
      throws Exception {
    String start = LocalDate.ofEpochDay(n).toString();
    String end = LocalDate.ofEpochDay(n + 1L).toString();
    return post(
        "/v1/datasets/alpha%2F" + dataset + ":update",
        Map.of("windowStart", start, "windowEnd", end, "fields", fields));
  }

  private Filler filler(StateKind kind) throws Exception {
    Map<String, String> fields =
        IntStream.range(0, 50).boxed().collect(Collectors.toMap(n -> "f" + n, n -> text(60, n)));
    return switch (kind) {
      case RUNS -> n -> submit("script: echo " + text(200_000, n));
      case JOBS -> n -> apply("job" + n, "script: echo " + text(200_000, n));
      case TASK_STATE -> {
        ok(
            apply(
                "files",
                "params: {files: '[]'}\ntasks:\n  load: {for-each: '${params.files}', state: {at: '0'}, command: ['true']}"));
        yield n ->
            post(
                "/v1/jobs/alpha%2Ffiles:setState",
                Map.of("task", "load.f" + n, "values", Map.of("at", text(16_000, n))));
      }
      case DATASETS -> n -> update("table" + n, 0, fields);
      case PENDING_UPDATES -> {
        for (int n = 0; n < 50; n++) {
          ok(
              apply(
                  "consumer" + n,
                  "on: {all: [input, missing]}\ncommand: [echo, '${window_start}']"));
        }
        yield n -> update("input", n, fields);
      }
      case NOTES -> {
        for (int n = 0; n < 500; n++) {
          ok(submit("command: ['true']"));
        }
        yield n -> post("/v1/runs/r" + (1 + n % 500) + ":addNote", Map.of("text", text(4_080, n)));
      }
      case VALUES ->
          n -> post("/v1/variables", Map.of("name", "alpha/v" + n, "value", text(60_000, n)));
      case BACKFILLS -> backfills();
      case QUEUES -> n -> post("/v1/queues", Map.of("name", "alpha/q" + n, "concurrency", 1));
      case POOLS -> n -> post("/v1/pools", Map.of("name", "alpha/p" + n, "slots", 1));
      case REQUEST_IDS -> {
        // Lower the namespace's memory budget to 1 MiB, because filling the default one would take
        // over a million request ids.
        ok(
            post(
                "/v1/policies",
                Map.of("namespace", "alpha", "user", "server", "stateBytesMax", 1 << 20)));
        yield n -> post("/v1/datasets/alpha%2Fone:update", Map.of("requestId", "id" + n));
      }
      case TOKENS -> throw new IllegalArgumentException("StateBudgetTest fills them");
    };
  }

  private Filler backfills() throws Exception {
    ok(apply("hourly", "schedule: '0 * * * *'\nruns-on: nowhere\ncommand: ['true']"));
    return n ->
        post(
            "/v1/jobs/alpha%2Fhourly:backfill",
            Map.of(
                "from",
                (2025 - n / 2) + (n % 2 == 0 ? "-01-01" : "-07-01"),
                "to",
                (2025 - n / 2) + (n % 2 == 0 ? "-06-30" : "-12-31")));
  }

  /** Adds items concurrently until the server rejects one, and returns that error. */
  private String fill(Filler filler) throws Exception {
    var next = new AtomicInteger();
    List<Future<String>> rejections = new ArrayList<>();
    try (var clients = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int client = 0; client < CLIENTS; client++) {
        rejections.add(
            clients.submit(
                () -> {
                  HttpResponse<String> response;
                  do {
                    response = filler.add(next.getAndIncrement());
                  } while (response.statusCode() == 200);
                  return response.body();
                }));
      }
    }
    return rejections.getFirst().get();
  }

  private Launcher.Result cli(String... arguments) throws Exception {
    return Launcher.run(
        Stream.concat(Stream.of(arguments), Stream.of("--server", server.address()))
            .toArray(String[]::new));
  }

  private void assertBetaWorks(int round) throws Exception {
    Path job =
        Files.writeString(
            temp.resolve("nightly.yaml"),
            "namespace: beta\nstate: {id: '0'}\nproduces: out\nscript: echo id="
                + round
                + " >>$SIGNALBOX_VALUES\n");
    ok(post("/v1/pools", Map.of("name", "beta/p" + round, "slots", 1)));
    ok(post("/v1/queues", Map.of("name", "beta/q" + round, "concurrency", 1)));
    for (Launcher.Result result :
        List.of(cli("job", "apply", job.toString()), cli("run", "beta/nightly"))) {
      assertThat(result.exitCode()).as(result.err()).isZero();
    }
  }

  private long bytesOfAlpha() throws Exception {
    return JSON.fromJson(cli("namespace", "usage", "alpha", "--json").out(), JsonObject.class)
        .get("stateBytes")
        .getAsLong();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "TOKENS")
  void aFullNamespaceIsRejectedWhileAnotherWorksAndTheServerRestarts(StateKind kind)
      throws Exception {
    String rejection = fill(filler(kind));
    boolean reachesCountFirst =
        Set.of(StateKind.BACKFILLS, StateKind.QUEUES, StateKind.POOLS).contains(kind);
    assertThat(rejection)
        .containsPattern(
            reachesCountFirst
                ? "SB-BACKFILL-409.*limit of 100|SB-(QUEUE|POOL)-429"
                : (kind == StateKind.RUNS ? "SB-LIMIT-429" : "SB-QUOTA-507")
                    + ".*mostly by "
                    + kind.description());
    assertBetaWorks(1);
    long bytes = bytesOfAlpha();

    // The first start replays the log, and the second reads the snapshot of a clean stop.
    server.kill();
    server.restart();
    assertBetaWorks(2);
    server.stop();
    server.restart();
    assertBetaWorks(3);
    assertThat(bytesOfAlpha()).isEqualTo(bytes);
  }
}
