package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.JsonFormat;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.ListResultsRequest;
import dev.signalbox.api.v1.ListResultsResponse.Result;
import dev.signalbox.api.v1.LogWindow;
import dev.signalbox.api.v1.LogWindow.Line;
import dev.signalbox.api.v1.OutputServiceGrpc;
import dev.signalbox.api.v1.ReadLogRequest;
import dev.signalbox.api.v1.ReadRowsRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shared;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.ThreeServers;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests paged log reads, SQL results and {@code logs --tail --grep} on three servers. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LogWindowTest {
  @RegisterExtension static final Shared<ThreeServers> SHARED = Shared.cluster();

  private static final String BROWSER_ACCEPT =
      "text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,image/webp,*/*;q=0.8";

  private Path temp;
  private ThreeServers cluster;

  @BeforeEach
  void connect(@TempDir Path directory) throws Exception {
    temp = directory;
    cluster = SHARED.get();
    // A newly joined server copies the output of every run until it has caught up. Wait for that,
    // because these tests need a server without a copy of their run's output.
    for (TestServer server : cluster.all()) {
      Await.until(
          "the earlier runs are copied",
          () -> !Files.exists(server.dataDir().resolve("history.gap")));
    }
  }

  private String submit(RunRequest request) {
    return cluster.submit(request, java.util.UUID.randomUUID().toString()).getId();
  }

  private String finished(RunRequest request) throws Exception {
    GetRequest run = GetRequest.newBuilder().setRun(submit(request)).build();
    // Wait for every server: if the leader were killed now, a follower might not see the run's end.
    for (TestServer server : cluster.all()) {
      Await.until("the run's end", () -> server.api().get(run).hasEndTime());
    }
    return run.getRun();
  }

  private static Path file(TestServer server, String store, String run, String suffix) {
    return server.dataDir().resolve(store + "/0/" + run.substring(1) + "-0-1." + suffix);
  }

  private List<TestServer> servers(String run, boolean holders) {
    return cluster.all().stream()
        .filter(server -> Files.exists(file(server, "output", run, "frames")) == holders)
        .toList();
  }

  private static OutputServiceGrpc.OutputServiceBlockingStub outputs(TestServer server) {
    return server.stub(OutputServiceGrpc::newBlockingStub);
  }

  private static LogWindow read(TestServer server, ReadLogRequest.Builder request) {
    return outputs(server).readLog(request.build());
  }

  private static ReadLogRequest.Builder log(String run) {
    return ReadLogRequest.newBuilder().setRun(run);
  }

  private static List<Result> results(TestServer server, String run) {
    return outputs(server)
        .listResults(ListResultsRequest.newBuilder().setRun(run).build())
        .getResultsList();
  }

  private static HttpResponse<String> get(TestServer server, String path) throws Exception {
    URI uri = URI.create("http://" + server.httpAddress() + "/v1/runs/" + path);
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(
          HttpRequest.newBuilder(uri).header("Accept", BROWSER_ACCEPT).build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }

  /** Searches a log over REST. On a slow machine, the matches may span several pages. */
  private static List<String> search(TestServer server, String run, String text) throws Exception {
    List<String> found = new ArrayList<>();
    var window = LogWindow.newBuilder().setNext("start");
    while (!window.getAtEnd()) {
      String from = URLEncoder.encode(window.getNext(), StandardCharsets.UTF_8);
      String body = get(server, "%s/lines?search=%s&from=%s".formatted(run, text, from)).body();
      JsonFormat.parser().merge(body, window.clear());
      window.getLinesList().forEach(line -> found.add(line.getText()));
    }
    return found;
  }

  private String[] logs(String... arguments) throws IOException {
    List<String> all = new ArrayList<>(List.of("logs", "--server", cluster.get(0).address()));
    all.addAll(List.of(arguments));
    return all.toArray(String[]::new);
  }

  private String waitFor(String gate) {
    return "until [ -e '%s' ]; do sleep 0.05; done; ".formatted(temp.resolve(gate));
  }

  @Test
  void everyServerGivesTheSameWindowWithoutCopyingTheLog() throws Exception {
    String run = finished(Client.script("large", "seq 200000"));
    for (TestServer holder : servers(run, true)) {
      Await.until("the index", () -> Files.exists(file(holder, "output", run, "index")));
    }
    TestServer other = servers(run, false).getFirst();

    LogWindow tail = read(other, log(run).setLimit(2));

    assertThat(tail.getLinesList()).extracting(Line::getText).containsExactly("199999", "200000");
    assertThat(tail.getLines(1).getNumber()).isEqualTo(200_000);
    assertThat(tail.getComplete() && tail.getAtEnd()).isTrue();
    for (TestServer server : cluster.all()) {
      assertThat(read(server, log(run).setLimit(2))).isEqualTo(tail);
    }
    assertThat(search(other, run, "123456")).containsExactly("123456");
    assertThat(file(other, "output-copies", run, "frames")).doesNotExist();
    assertThat(servers(run, false)).contains(other);
  }

  @Test
  void waitingReaderSeesPendingTextThenTheLineThenTheEnd() throws Exception {
    String script = "printf 50; " + waitFor("line") + "echo 0; " + waitFor("end");
    String run = submit(Client.script("slow", script));
    Await.until("output", () -> !servers(run, true).isEmpty());
    TestServer other = servers(run, false).getFirst();
    var waiting = log(run).setWaitSeconds(60);
    LogWindow pending = read(other, waiting.setFrom("start"));
    assertThat(pending.getPendingList()).extracting(Line::getText).containsExactly("50");

    var next = CompletableFuture.supplyAsync(() -> read(other, waiting.setFrom(pending.getNext())));
    Files.createFile(temp.resolve("line"));
    assertThat(next.get().getLinesList()).extracting(Line::getText).containsExactly("500");
    assertThat(next.get().getComplete()).isFalse();

    Files.createFile(temp.resolve("end"));
    assertThat(read(other, waiting.setFrom(next.get().getNext())).getComplete()).isTrue();
  }

  @Test
  void badRequestsSayWhatIsWrong() throws Exception {
    String run = finished(Client.script("small", "echo hello"));
    Map<String, String> errors =
        Map.of(
            "lines?from=-1", "pass a value from an earlier response",
            "lines?from=start&before=1", "at most one",
            "lines?limit=5001", "from 0 to 5000",
            "lines?regex=true&search=(", "not a valid RE2 expression",
            "lines?task=mian", "Did you mean",
            "lines?attempt=2", "has no attempt 2",
            "rows?result=0", "SB-OUTPUT-404");
    for (var error : errors.entrySet()) {
      HttpResponse<String> response = get(cluster.get(0), run + "/" + error.getKey());
      assertThat(response.statusCode()).as(error.getKey()).isIn(400, 404);
      assertThat(response.body()).contains(error.getValue());
    }
  }

  @Test
  void browserDownloadsALogAsPlainText() throws Exception {
    String run = finished(Client.script("markup", "echo '<html>'"));

    HttpResponse<String> download = get(cluster.get(0), run + "/logs?task=main&attempt=1");

    assertThat(download.body()).isEqualTo("<html>\n");
    assertThat(download.headers().allValues("Content-Type").getFirst()).startsWith("text/plain");
    assertThat(download.headers().firstValue("X-Content-Type-Options")).hasValue("nosniff");
  }

  @Test
  void resultsArePagedAndExportedSafelyOrNotAtAll() throws Exception {
    String sql =
        """
        select '=1+1' as "@a", -5 as n, -1.50 as d, '-5' as t, 'é,"x"' as q, null as z;
        select i from range(200000) r(i);
        select error('broken') from range(1);
        """;
    String run = finished(Client.sql("results", sql, ""));
    TestServer other = servers(run, false).getFirst();
    List<Result> results = results(other, run);
    assertThat(results).extracting(Result::getRowCount).containsExactly(1L, 200_000L, 0L);
    assertThat(results.get(2).getEnd().getError()).contains("broken");
    var rows = ReadRowsRequest.newBuilder().setRun(run).setResult(results.get(1).getId());
    rows.setPageToken(outputs(other).readRows(rows.build()).getNextPageToken());
    assertThat(outputs(cluster.get(1)).readRows(rows.build()).getRows(0).getValues(0).getInt())
        .isEqualTo(100);

    String export = run + "/rows:export?result=";
    HttpResponse<String> csv = get(other, export + results.get(0).getId());
    assertThat(csv.body())
        .isEqualTo(
            "\ufeff\"'@a\",\"n\",\"d\",\"t\",\"q\",\"z\"\r\n"
                + "\"'=1+1\",-5,-1.50,\"'-5\",\"é,\"\"x\"\"\",\r\n");
    assertThat(csv.headers().firstValue("Content-Disposition"))
        .hasValue("attachment; filename=\"" + run + "-main-1.csv\"");
    assertThat(get(other, export + results.get(1).getId()).body().lines().count())
        .isEqualTo(200_001);

    // Corruption in the middle of the output file must abort the download.
    TestServer holder = servers(run, true).getFirst();
    try (var file =
        FileChannel.open(file(holder, "output", run, "frames"), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(new byte[] {-1, -1, -1, -1, -1, -1, -1, -1}), file.size() / 2);
    }
    assertThatThrownBy(() -> get(holder, export + results.get(1).getId()))
        .isInstanceOf(IOException.class);
  }

  @Test
  void resultThatWasCutShortIsNotExported() throws Exception {
    String sql =
        "select case when i < 900000 then i else error('late') end from range(1000000) r(i)";
    String run = finished(Client.sql("late", sql, ""));

    HttpResponse<String> rejected =
        get(
            cluster.get(0),
            run + "/rows:export?result=" + results(cluster.get(0), run).getFirst().getId());

    assertThat(rejected.statusCode()).isEqualTo(409);
    assertThat(rejected.body()).contains("SB-OUTPUT-409", "statement 1 failed");
  }

  @Test
  void tailAndGrepCombineWithTasksStreamsAndFollow() throws Exception {
    String job =
        """
        name: two
        tasks:
          a: {script: "seq 12000; echo Oops >&2"}
          b: {needs: [a], script: "echo one; %s echo OOPS again; printf last"}
        """
            .formatted(waitFor("go"));
    String run = submit(Client.document(job));
    Await.until("task b", () -> read(cluster.get(0), log(run).setTask("b")).getLinesCount() > 0);
    Path out = temp.resolve("out");
    Path err = temp.resolve("err");
    Process follower =
        Launcher.start(out, err, logs(run, "-f", "--tail", "2", "--stream", "stdout"));
    Await.until("the tail", () -> Files.readString(out).contains("one"));
    Files.createFile(temp.resolve("go"));

    assertThat(follower.waitFor()).isZero();
    assertThat(out).hasContent("a | 11999\na | 12000\nb | one\nb | OOPS again\nb | last\n");
    assertThat(Launcher.run(logs(run, "--grep", "^oops", "-i")))
        .isEqualTo(new Launcher.Result(0, "b | OOPS again\n", "a | Oops\n"));
    assertThat(Launcher.run(logs(run, "a", "--grep", "77$", "--tail", "2")).out())
        .isEqualTo("11877\n11977\n");
    assertThat(Launcher.run(logs(run, "b", "--tail", "2")).out()).isEqualTo("OOPS again\nlast");
    assertThat(Launcher.run(logs(run, "a", "--tail", "11000", "--stream", "stdout")).out().lines())
        .hasSize(11_000)
        .startsWith("1001");
  }

  @Test
  void lostOutputIsReportedAndIsNotAnEmptyLog() throws Exception {
    String run = finished(Client.script("lost", "echo hello"));
    for (TestServer holder : servers(run, true)) {
      Files.delete(file(holder, "output", run, "frames"));
    }

    Launcher.Result tail = Launcher.run(logs(run, "--tail", "5"));

    assertThat(tail.exitCode()).isEqualTo(3);
    assertThat(tail.err()).contains("SB-OUTPUT-002");
    assertThatThrownBy(() -> results(cluster.get(1), run)).hasMessageContaining("SB-OUTPUT-002");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void secondCopyIsReadWhenAServerDiesAndWithoutOneTheCallFails() throws Exception {
    String run = finished(Client.script("away", "echo hello"));
    List<TestServer> holders = servers(run, true);
    TestServer other = servers(run, false).getFirst();

    holders.getFirst().restartAsProcess();
    holders.getFirst().kill();
    assertThat(read(other, log(run)).getLines(0).getText()).isEqualTo("hello");

    Files.delete(file(holders.getLast(), "output", run, "frames"));
    assertThatThrownBy(() -> read(other, log(run))).hasMessageContaining("SB-OUTPUT-503");
  }
}
