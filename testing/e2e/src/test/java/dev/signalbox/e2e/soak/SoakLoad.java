package dev.signalbox.e2e.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * The jobs and the requests of clients. Each piece of work is an item, such as order-7. Tasks
 * append their items to a witness file, so that the verdict does not depend on the servers.
 */
final class SoakLoad {
  private static final int TICK_S = 3;
  private static final Pattern RUN = Pattern.compile("\"id\": ?\"r(\\d+)\"");
  private static final Instant FIRST_WINDOW = Instant.parse("2026-01-01T00:00:00Z");

  /** SEEN(x) records the item x. The retries are for attempts that a kill loses. */
  private static final String JOBS =
      """
      name: tick
      schedule: {every: 3s, catchup: all, overlap: allow}
      env: {TICK: "${params.tick}"}
      retries: 3
      script: SEEN(tick-$TICK)
      ---
      name: order
      params: {item: none}
      concurrency: ${params.item}
      defaults: {retries: 3}
      tasks:
        make:
          script: mkdir out; head -c 20000 /dev/urandom >out/data; seq 300
          artifacts: [out/]
        use:
          needs: make
          runs-on: separate
          env: {ITEM: "${params.item}"}
          script: test -s out/data && SEEN($ITEM)
      ---
      name: review
      params: {item: none}
      tasks:
        ask: {wait-for: {approval: "Publish?"}}
        publish:
          needs: ask
          env: {ITEM: "${params.item}"}
          retries: 3
          script: SEEN($ITEM)
      ---
      name: flaky
      params: {item: none}
      alerts: ops
      env: {ITEM: "${params.item}"}
      retries: {count: 3, delay: 1s}
      script: SEEN($ITEM); case $ITEM in *[13579]) exit 1; esac
      ---
      name: file
      on: {files: "inbox:*.csv", every: 15s}
      env: {NAME: "${params.file_name}"}
      retries: 3
      script: SEEN($NAME); rm -f "DIRECTORY/inbox/$NAME"
      ---
      name: hourly
      on: {all: [clicks]}
      produces: sessions
      env: {UPDATES: "${run.updates}"}
      retries: 3
      script: for item in $(echo "$UPDATES" | grep -o 'window-[0-9]*'); do SEEN($item); done
      ---
      name: daily
      on: {all: [sessions]}
      window: 1d
      retries: 3
      script: echo done
      ---
      name: customer
      on: {all: [sales]}
      key: customer
      produces: bills
      env: {UPDATES: "${run.updates}"}
      retries: 3
      script: for item in $(echo "$UPDATES" | grep -o 'key-[0-9]*'); do SEEN($item); done
      """;

  interface Action {
    void perform(int number) throws Exception;
  }

  /** A client, which performs an action and then pauses. */
  record Client(int pauseMs, Action action) {}

  /** The items that the cluster has accepted. */
  final Set<String> expected = ConcurrentHashMap.newKeySet();

  /** The highest run number seen, which is the number of runs so far. */
  final AtomicLong runs = new AtomicLong();

  private final SoakCluster cluster;
  private final Path directory;
  private final Path witness;
  private final long firstTickS;

  SoakLoad(SoakCluster cluster, Path directory) throws Exception {
    this.cluster = cluster;
    this.directory = directory;
    witness = Files.createFile(directory.resolve("witness.txt"));
    post(
        "/v1/connections",
        "{'name': 'inbox', 'kind': 'directory', 'options': {'url': '%s', 'settle': '1s'}}"
            .formatted(Files.createDirectory(directory.resolve("inbox"))));
    String seen =
        "echo \"$1 \\$SIGNALBOX_RUN \\$SIGNALBOX_ATTEMPT_NUMBER\" >>\"DIRECTORY/witness.txt\"";
    String jobs = JOBS.replaceAll("SEEN\\((.*?)\\)", seen).replace("DIRECTORY", "" + directory);
    for (String job : jobs.split("---\n", -1)) {
      apply(job);
    }
    firstTickS = Math.ceilDiv(Instant.now().getEpochSecond(), TICK_S) * TICK_S;
  }

  List<Client> clients() {
    return List.of(
        new Client(1_200, n -> submit("order", n)),
        new Client(8_000, n -> submit("review", n)),
        new Client(10_000, n -> submit("flaky", n)),
        new Client(60_000, _ -> dismissFailures()),
        new Client(1_500, this::addFile),
        // The windows and keys recur, because a dataset keeps a record of each.
        new Client(1_500, n -> update("clicks", "window-" + n, n % 72, "")),
        new Client(3_000, n -> update("sales", "key-" + n, n % 7, "c" + n % 10)),
        new Client(10_000, this::replaceNamespace),
        new Client(2_000, this::browse));
  }

  private void submit(String job, int number) throws InterruptedException {
    String item = job + "-" + number;
    String json = "{'params': {'item': '%s'}, 'requestId': '%s'}".formatted(item, item);
    post("/v1/jobs/" + job + ":run", json);
    expected.add(item);
  }

  private void addFile(int number) throws IOException {
    String item = "file-" + number + ".csv";
    Path partial = Files.writeString(directory.resolve("upload"), item);
    Files.move(partial, directory.resolve("inbox/" + item), StandardCopyOption.ATOMIC_MOVE);
    expected.add(item);
  }

  private void update(String dataset, String item, int hour, String key)
      throws InterruptedException {
    Instant start = FIRST_WINDOW.plus(hour, ChronoUnit.HOURS);
    post(
        "/v1/datasets/" + dataset + ":update",
        "{'windowStart': '%s', 'windowEnd': '%s', 'key': '%s', 'fields': {'item': '%s'}, 'requestId': '%s'}"
            .formatted(start, start.plus(1, ChronoUnit.HOURS), key, item, item));
    expected.add(item);
  }

  /** Registers a scheduled job in a new namespace, and deletes that of the previous one. */
  private void replaceNamespace(int number) throws InterruptedException {
    apply(
        "name: build\nnamespace: branch%d\nschedule: {every: 8s}\nscript: echo built"
            .formatted(number));
    cluster.call("DELETE", "/v1/jobs/branch%d%%2Fbuild".formatted(number - 1), "", 404);
  }

  private void browse(int number) throws InterruptedException {
    List<String> paths = List.of("jobs", "runs:failures", "datasets/sessions", "lineage");
    cluster.call("GET", "/v1/" + paths.get(number % paths.size()), "", 404);
    // Listing every run also fills each server's cache of listed runs in the first half.
    runNumbers("/v1/runs?pageSize=100").forEach(run -> runs.accumulateAndGet(run, Math::max));
  }

  void approveAll() throws InterruptedException {
    for (long run : runNumbers("/v1/runs:approvals")) {
      // A stale list can name a run that has ended, or even expired.
      cluster.call("POST", "/v1/runs/r" + run + ":approve", "{\"task\": \"ask\"}", 400, 404, 409);
    }
  }

  /** Retention keeps a failed run until then. */
  private void dismissFailures() throws InterruptedException {
    for (long run : runNumbers("/v1/runs?name=flaky&unresolved=true")) {
      cluster.call("POST", "/v1/runs/r" + run + ":dismiss", "{}", 404);
    }
  }

  private List<Long> runNumbers(String path) throws InterruptedException {
    String json = cluster.call("GET", path, "");
    return RUN.matcher(json).results().map(match -> Long.valueOf(match.group(1))).toList();
  }

  /** Adds the scheduled times until now to the expected items. */
  void expectTicks() {
    for (long second = firstTickS; second < Instant.now().getEpochSecond(); second += TICK_S) {
      expected.add("tick-" + Instant.ofEpochSecond(second));
    }
  }

  List<String> witnessed() throws IOException {
    String text = Files.readString(witness);
    // A task may be writing the last line.
    return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
  }

  private void apply(String job) throws InterruptedException {
    String text = ("version: 2\n" + job).replace("\"", "\\\"").replace("\n", "\\n");
    cluster.call("POST", "/v1/jobs:apply", "{\"documents\": [{\"text\": \"" + text + "\"}]}");
  }

  /** The JSON has apostrophes for quotation marks. */
  private void post(String path, String json) throws InterruptedException {
    cluster.call("POST", path, json.replace('\'', '"'));
  }
}
