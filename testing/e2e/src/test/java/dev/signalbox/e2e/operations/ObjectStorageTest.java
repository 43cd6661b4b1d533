package dev.signalbox.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.Response;
import dev.signalbox.e2e.support.ApiUser;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.S3Server;
import dev.signalbox.e2e.support.Scraped;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.server.platform.bucket.Bucket;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Servers that move their output to a real bucket. */
@Tag("slow")
@Tag("s3")
@Timeout(900)
class ObjectStorageTest {
  private static final String FAILING = "signalbox_archive_failing";
  private static final String SMALL =
      "tasks: {main: {script: 'echo %s | tee file', artifacts: file}}";

  private S3Server s3;
  @TempDir Path temp;

  @BeforeEach
  void start() throws Exception {
    s3 = new S3Server(temp.resolve("s3"));
  }

  @AfterEach
  void stop() {
    if (s3 != null) {
      s3.close();
    }
  }

  private String url() {
    return "s3://signalbox/" + temp.getFileName();
  }

  private String[] options(String... more) {
    return s3.options(
        Stream.concat(
                Stream.of("--archive.url", url(), "--archive.after=1s", "--docker.host=none"),
                Stream.of(more))
            .toArray(String[]::new));
  }

  private TestServer server(String name, String... more) throws Exception {
    return TestServer.spawn(temp.resolve(name), options(more));
  }

  private List<Bucket.Item> objects() throws IOException {
    try (Bucket bucket = s3.bucket(url())) {
      return bucket.list("").stream().filter(item -> !item.key().endsWith("/cluster")).toList();
    }
  }

  private static void awaitMoved(TestServer server) throws Exception {
    Await.until(
        "the files have moved",
        () ->
            Shell.run(
                    "cd \"$0\"; find output output-copies blobs -type f 2>/dev/null",
                    server.dataDir().toString())
                .output()
                .isEmpty());
  }

  private static String run(TestServer server, String word) throws Exception {
    Job job = server.api().run(Client.document(SMALL.formatted(word)));
    assertThat(Client.fetchAll(server, job.getToken()).lines()).containsExactly(word);
    return job.getId();
  }

  private static HttpResponse<String> get(TestServer server, String path) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      URI uri = URI.create("http://" + server.httpAddress() + "/v1/runs/" + path);
      return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  private static void assertReadable(TestServer server, String run, String word) throws Exception {
    assertThat(get(server, run + "/logs").body()).isEqualTo(word + "\n");
    assertThat(get(server, run + "/artifacts:download?task=main&path=file").body())
        .isEqualTo(word + "\n");
  }

  private static void assertUnavailable(TestServer server, String run, String cause)
      throws Exception {
    for (String path : List.of("/logs", "/lines", "/artifacts:download?task=main&path=file")) {
      assertThat(get(server, run + path).body()).contains("-503", cause);
    }
    Await.until("the metric shows it", () -> Scraped.of(server).sum(FAILING) == 1);
  }

  /** Reads a run's logs, rows and artifact over REST, and returns each response's hash by path. */
  private static Map<String, Integer> reads(TestServer server) throws Exception {
    Map<String, Integer> hashes = new TreeMap<>();
    for (String path :
        List.of(
            "logs?task=make",
            "lines?task=make",
            "lines?task=make&from=start",
            "results?task=rows",
            "rows?task=rows&result=0",
            "rows:export?task=rows&result=0",
            "artifacts:download?task=make&path=data")) {
      HttpResponse<String> response = get(server, "r1/" + path);
      assertThat(response.statusCode()).as(() -> path + ": " + response.body()).isEqualTo(200);
      hashes.put(path, response.body().hashCode());
    }
    return hashes;
  }

  @Test
  void everyReaderGetsTheSameFromTheBucketAlsoOnANewServer() throws Exception {
    try (TestServer first = server("first");
        TestServer second = server("second", "--join", first.address(), "--worker.slots=0")) {
      Job job = first.api().run(Client.document(pipeline(temp)));
      GetRequest get = GetRequest.newBuilder().setRun(job.getId()).build();
      Await.until(
          "the last task starts", () -> first.api().get(get).getTasks(2).getAttemptsCount() > 0);
      Map<String, Integer> before = reads(first);
      FetchResponse page =
          first
              .api()
              .fetch(
                  FetchRequest.newBuilder().setToken(job.getToken()).setPageBytes(100_000).build());
      long seen = page.getResponsesList().stream().filter(Response::hasLog).count();
      assertThat(seen).isPositive();
      assertThat(objects()).as("of a live run").noneMatch(item -> item.key().contains("/output/"));

      Files.createFile(temp.resolve("end"));
      awaitMoved(first);
      awaitMoved(second);

      assertThat(objects()).filteredOn(item -> item.key().contains("/output/")).hasSize(3);
      assertThat(reads(first)).isEqualTo(before);
      try (TestServer third = server("third", "--join", first.address())) {
        ClusterClient.awaitThreeVoters(third);
        Await.until(
            "it has the history", () -> !Files.exists(third.dataDir().resolve("history.gap")));
        Client.Fetched rest = Client.fetchAll(third, page.getToken());
        assertThat(rest.lines().size() + seen).isEqualTo(150_001);
        assertThat(rest.numbers().size()).isEqualTo(30_001);
        Files.createFile(temp.resolve("ok"));
        assertThat(ClusterClient.of(third).succeeds("retry", "r1", "--failed"))
            .contains("400000 data");
        first.stop();
        assertThat(reads(second)).isEqualTo(before);
        assertThat(ClusterClient.of(third).succeeds("logs", "r1", "make", "--grep", "^77777$"))
            .isEqualTo("77777\n");
      }
    }
  }

  @Test
  void anOutageOrAWrongSettingIsReportedAndLosesNothing() throws Exception {
    try (TestServer server = server("data")) {
      run(server, "moved");
      awaitMoved(server);
      s3.stop();
      try {
        server.stop();
        server.restart();
        run(server, "waiting");
        assertUnavailable(server, "r1", "object storage");
        assertThat(ClusterClient.of(server).run("doctor", "--timeout", "1m").out())
            .containsPattern("(?i)fail.*archive");
        assertReadable(server, "r2", "waiting");
      } finally {
        s3.restart();
      }
      awaitMoved(server);
      Await.until("the metric recovers", () -> Scraped.of(server).sum(FAILING) == 0);
      assertReadable(server, "r1", "moved");
      assertReadable(server, "r2", "waiting");
    }
    try (TestServer server = server("data", "--archive.url", url() + "/wrong")) {
      assertUnavailable(server, "r1", "/cluster does not exist");
    }
    try (TestServer server = server("data", "--archive.url=none")) {
      assertUnavailable(server, "r1", "lacks the setting archive.url");
    }
  }

  @Test
  void anOutageAndItsEndReachTheAlertChannels() throws Exception {
    List<String> alerts = new CopyOnWriteArrayList<>();
    HttpServer hook = ScheduledBackupTest.receiver(alerts);
    s3.stop();
    try (TestServer _ =
        server(
            "data",
            "--lease=5s",
            "--alerts.ops.url=http://127.0.0.1:" + hook.getAddress().getPort(),
            "--alerts.ops.for=all",
            "--alerts.ops.every=1s")) {
      Await.until("it alerts", () -> !alerts.isEmpty());
      assertThat(alerts.getFirst()).contains("cluster archive failed", "\"component\":\"archive\"");
      s3.restart();
      Await.until(
          "it reports the recovery", () -> alerts.getLast().contains("\"event\":\"recovery\""));
    } finally {
      hook.stop(0);
    }
  }

  private void restore(TestServer from, String name, String option) throws Exception {
    String file = temp.resolve(name + ".backup").toString();
    ClusterClient.of(from).succeeds("backup", file, option);
    Launcher.Result result =
        Launcher.run("restore", file, "--data-dir", temp.resolve(name).toString());
    assertThat(result.exitCode()).as(result.err()).isZero();
  }

  @Test
  void restoredAndOtherClustersLeaveTheObjectsAlone() throws Exception {
    try (TestServer original = server("original")) {
      run(original, "original");
      awaitMoved(original);
      restore(original, "complete", "--outputs");
      restore(original, "copy", "--without-database");
    }
    List<Bucket.Item> before = objects();
    try (TestServer complete = server("complete", "--archive.url=none")) {
      assertReadable(complete, "r1", "original");
    }
    for (String name : List.of("copy", "other")) {
      try (TestServer server = server(name)) {
        String run = run(server, name);
        awaitMoved(server);
        assertReadable(server, run, name);
        assertReadable(server, "r1", name.equals("copy") ? "original" : name);
      }
      try (TestServer _ = server(name, "--retention=2s")) {
        Await.until("only its own objects are deleted", () -> objects().equals(before));
      }
    }
  }

  @Test
  void retentionSparesWhatAJobKeepsOrShares() throws Exception {
    String job = "{name: kept, retention: {runs: 1}, " + SMALL.formatted("same") + "}";
    try (TestServer server = server("data")) {
      server.stub(channel -> new ApiUser("", channel)).apply("kept.yaml", job);
      ClusterClient.of(server).succeeds("run", "kept");
      run(server, "same");
      run(server, "different");
      awaitMoved(server);
    }
    try (TestServer server = server("data", "--retention=2s")) {
      Await.until("the other runs' objects are deleted", () -> objects().size() == 2);
      assertReadable(server, "r1", "same");
      ClusterClient.of(server).succeeds("job", "delete", "kept");
      Await.until("all are deleted", () -> objects().isEmpty());
    }
  }

  private static String pipeline(Path directory) {
    return """
      tasks:
        make: {script: 'seq 150000; seq 400000 >data', artifacts: data, runs-on: worker=n1}
        rows: {needs: make, sql: "select i from range(30000) r(i); select repeat('x', 1500000)"}
        use: {needs: [make, rows], script: 'until [ -e %1$s/end ]; do sleep 0.1; done; wc -l data; test -e %1$s/ok'}
      """
        .formatted(directory);
  }
}
