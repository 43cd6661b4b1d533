package dev.signalbox.bench;

import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.LogWindow;
import dev.signalbox.api.v1.OutputServiceGrpc;
import dev.signalbox.api.v1.ReadLogRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Times reading the tail of a 1 GB log and of a tiny log, and searching a log. */
final class LogTails {
  static final long LINES = Long.getLong("signalbox.logLines", 10_000_000);
  private static final int LINE_BYTES = 100;
  private static final int WINDOW_LINES = 200;
  private static final int WARM_UP_LINES = 50_000;
  private static final int WARM_UP_CALLS = 300;
  private static final int TINY_RUNS = 9;
  private static final int REPEATS = 51;
  private static final int REGEX_CALLS = 8;
  private static final long POLL_MS = 20;

  private final BenchCluster cluster;

  private LogTails(BenchCluster cluster) {
    this.cluster = cluster;
  }

  static List<Figure> all() throws Exception {
    try (BenchCluster cluster = BenchCluster.start("--output.max", "2GiB")) {
      return new LogTails(cluster).measure();
    }
  }

  private List<Figure> measure() throws Exception {
    String warmUp = finished(start(WARM_UP_LINES));
    for (int i = 0; i < WARM_UP_CALLS; i++) {
      cluster.servers().forEach(server -> tailMs(server, warmUp));
    }
    List<String> tiny = new ArrayList<>();
    for (int i = 0; i < TINY_RUNS; i++) {
      tiny.add(finished(start(WINDOW_LINES)));
    }
    List<Figure> figures = new ArrayList<>();
    String large = start(LINES);
    while (cluster.servers().stream()
        .allMatch(each -> bytes(each, large) < LINES * LINE_BYTES / 2)) {
      Thread.sleep(POLL_MS);
    }
    figures.add(tail("log_tail_growing", large, tiny, true));
    finished(large);
    figures.add(tail("log_tail_remote", large, tiny, false));
    figures.add(tail("log_tail", large, tiny, true));
    figures.add(repeated(large, tiny.getFirst()));
    var search = ReadLogRequest.newBuilder().setRun(large).setSearch("request failed");
    figures.add(search("log_search", search.clone(), 300));
    figures.add(search("log_search_fold", search.clone().setIgnoreCase(true), 300));
    figures.add(search("log_search_regex", search.setSearch("fail(ed|ure)").setRegex(true), 0));
    return figures;
  }

  /** A shell command that writes a log. */
  static String script(long lines) {
    String line = "INFO request served from the cache ".repeat(3).substring(0, LINE_BYTES - 1);
    return "yes '%s' | head -c %d".formatted(line, lines * LINE_BYTES);
  }

  private String start(long lines) {
    return cluster
        .servers()
        .getFirst()
        .blocking()
        .run(BenchServer.command("default", "sh", "-c", script(lines)))
        .getId();
  }

  /** Waits for the run to end without reading its output, and returns the run's id. */
  private String finished(String run) throws InterruptedException {
    GetRequest request = GetRequest.newBuilder().setRun(run).build();
    while (!cluster.servers().getFirst().blocking().get(request).hasEndTime()) {
      Thread.sleep(POLL_MS);
    }
    return run;
  }

  static long bytes(BenchServer server, String run) {
    return server
        .dataDir()
        .resolve("output/0/" + run.substring(1) + "-0-1.frames")
        .toFile()
        .length();
  }

  /** Picks a server that stores the run's output if {@code holder}, else one that does not. */
  private BenchServer server(String run, boolean holder) {
    return cluster.servers().stream()
        .filter(server -> (bytes(server, run) > 0) == holder)
        .findFirst()
        .orElseThrow();
  }

  /** Times one tail read of the large log, against the median for the tiny logs. */
  private Figure tail(String name, String large, List<String> tiny, boolean holder) {
    double baseline =
        median(tiny.stream().mapToDouble(run -> tailMs(server(run, holder), run)).toArray());
    return figure(name, tailMs(server(large, holder), large), baseline);
  }

  /** Compares the medians of repeated tail reads, which vary less than a first read. */
  private Figure repeated(String large, String tiny) {
    double[] largeMs = new double[REPEATS];
    double[] tinyMs = new double[REPEATS];
    for (int i = 0; i < REPEATS; i++) {
      largeMs[i] = tailMs(server(large, true), large);
      tinyMs[i] = tailMs(server(tiny, true), tiny);
    }
    return figure("log_tail_median", median(largeMs), median(tinyMs));
  }

  static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }

  private static Figure figure(String name, double ms, double baseline) {
    return new Figure(name, ms, "ms", baseline, "a log of 200 lines", "<= 2x", ms <= 2 * baseline);
  }

  static double tailMs(BenchServer server, String run) {
    long beganNs = System.nanoTime();
    LogWindow window = read(server, ReadLogRequest.newBuilder().setRun(run));
    double ms = (System.nanoTime() - beganNs) / 1e6;
    if (window.getLinesCount() != WINDOW_LINES) {
      throw new IllegalStateException("the window has " + window.getLinesCount() + " lines");
    }
    return ms;
  }

  private static LogWindow read(BenchServer server, ReadLogRequest.Builder request) {
    return OutputServiceGrpc.newBlockingStub(server.channel()).readLog(request.build());
  }

  /** Searches backwards for a text that the log does not have. */
  private Figure search(String name, ReadLogRequest.Builder request, int aim) {
    BenchServer server = server(request.getRun(), false);
    long beganNs = System.nanoTime();
    LogWindow window;
    int calls = 0;
    do {
      window = read(server, request);
      request.setBefore(window.getPrevious());
    } while (!window.getPrevious().isEmpty() && (!request.getRegex() || ++calls < REGEX_CALLS));
    double megabytes = window.getSizeBytes() * (1 - window.getProgress()) / 1e6;
    double rate = megabytes / ((System.nanoTime() - beganNs) / 1e9);
    return new Figure(
        name, rate, "MB/s", 0, "none", aim > 0 ? ">= " + aim + " MB/s" : "none", rate >= aim);
  }
}
