package dev.signalbox.bench;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.v1.ActivityRequest;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.RecentRunsRequest;
import dev.signalbox.api.v1.RunStatisticsGrpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The calls of the web UI with 5,000,000 finished runs, against the same calls with 1,000. The
 * environment variable SIGNALBOX_BENCH_HISTORY names a directory that {@link SyntheticHistory} has
 * filled already.
 */
final class HistoryQueries {
  private static final int LARGE = Integer.getInteger("signalbox.historyRuns", 5_000_000);
  private static final int TINY = 1_000;
  private static final int ROUNDS = 21;
  private static final double CALL_MS_MAX = 20;
  private static final int HOUR_SECONDS = 3_600;

  private HistoryQueries() {}

  /** A benchmark over two stopped servers' data directories, with a large and a tiny history. */
  @FunctionalInterface
  interface Comparison {
    List<Figure> compare(Path large, Path tiny) throws Exception;
  }

  static List<Figure> all() throws Exception {
    return withHistories(HistoryQueries::compare);
  }

  static List<Figure> withHistories(Comparison comparison) throws Exception {
    String given = System.getenv("SIGNALBOX_BENCH_HISTORY");
    Path large = given == null ? filled(LARGE) : Path.of(given);
    Path tiny = filled(TINY);
    try {
      return comparison.compare(large, tiny);
    } finally {
      BenchServer.delete(tiny);
      if (given == null) {
        BenchServer.delete(large);
      }
    }
  }

  private static Figure figure(String name, double ms, double tinyMs) {
    return new Figure(
        "history_" + name,
        ms,
        "ms",
        tinyMs,
        "with 1,000 runs",
        "<= 2x or <= 20 ms",
        ms <= Math.max(2 * tinyMs, CALL_MS_MAX));
  }

  private static Path filled(int runs) throws Exception {
    Path directory = BenchServer.newDataDir();
    SyntheticHistory.fill(directory, runs);
    return directory;
  }

  /** Alternates between the servers, so that other load on the machine affects both alike. */
  private static List<Figure> compare(Path large, Path tiny) throws Exception {
    List<Figure> figures = new ArrayList<>();
    BenchServer warmUp = BenchServer.start(tiny);
    overview(warmUp).values().forEach(Runnable::run);
    runList(warmUp).values().forEach(Runnable::run);
    warmUp.stop();
    BenchServer small = BenchServer.start(tiny);
    BenchServer big = BenchServer.start(large);
    try {
      figures.add(figure("ready", big.readyMs(), small.readyMs()));
      Thread.sleep(1_000);
      figures.add(figure("first", onceMs(overview(big)), onceMs(overview(small))));
      figures.add(figure("first_lists", onceMs(runList(big)), onceMs(runList(small))));
      small.afterWarmUp();
      big.afterWarmUp();
      figures.addAll(medians(overview(big), overview(small)));
      figures.addAll(medians(runList(big), runList(small)));
      figures.add(errorSearch(big, small));
      return figures;
    } finally {
      small.stop();
      big.stop();
    }
  }

  /** Searches for an error that no run has, so that the request scans as many runs as allowed. */
  private static Figure errorSearch(BenchServer big, BenchServer small) {
    ListRequest search = request().setError("no such error").build();
    double ms = ms(() -> big.blocking().list(search));
    double tinyMs = ms(() -> small.blocking().list(search));
    return new Figure("history_error", ms, "ms", tinyMs, "with 1,000 runs", "none", true);
  }

  /** Makes each call once, and returns the mean time per call. */
  private static double onceMs(Map<String, Runnable> calls) {
    return ms(() -> calls.values().forEach(Runnable::run)) / calls.size();
  }

  private static List<Figure> medians(Map<String, Runnable> large, Map<String, Runnable> tiny) {
    List<Figure> figures = new ArrayList<>();
    large.forEach(
        (name, call) -> {
          double[] largeMs = new double[ROUNDS];
          double[] tinyMs = new double[ROUNDS];
          for (int round = 0; round < ROUNDS; round++) {
            largeMs[round] = ms(call);
            tinyMs[round] = ms(Objects.requireNonNull(tiny.get(name)));
          }
          Arrays.sort(largeMs);
          Arrays.sort(tinyMs);
          figures.add(figure(name, largeMs[ROUNDS / 2], tinyMs[ROUNDS / 2]));
        });
    return figures;
  }

  private static Map<String, Runnable> overview(BenchServer server) {
    var statistics = RunStatisticsGrpc.newBlockingStub(server.channel());
    Map<String, Runnable> calls = new LinkedHashMap<>();
    calls.put("count", () -> statistics.count(request().build()));
    calls.put("count_7d", () -> statistics.count(request().setEndedAfter(ago(168)).build()));
    calls.put("activity_24h", () -> statistics.activity(activity(24, 1)));
    calls.put("activity_7d", () -> statistics.activity(activity(28, 6)));
    ListRequest failed =
        request().addStates("FAILED").setEndedAfter(ago(24)).setPageSize(8).build();
    calls.put("failed", () -> server.blocking().list(failed));
    calls.put("running", () -> server.blocking().list(request().addStates("RUNNING").build()));
    calls.put("late", () -> server.blocking().list(request().setLate(true).build()));
    return calls;
  }

  /**
   * For each filter of the web UI's run list, the calls that fetch one page and the total count.
   */
  private static Map<String, Runnable> runList(BenchServer server) {
    var statistics = RunStatisticsGrpc.newBlockingStub(server.channel());
    Map<String, ListRequest.Builder> filters = new LinkedHashMap<>();
    filters.put("list", request());
    filters.put("namespace", request().setNamespace("billing"));
    filters.put("sparse", request().setNamespace("default"));
    filters.put("rare_job", request().setName(SyntheticHistory.jobName(200)));
    filters.put("search", request().setSearch("Orders"));
    filters.put("no_match", request().setSearch("no-such-job"));
    filters.put(
        "cause_user", request().addCauses("manual").setStartedBy("etl-user").addStates("FAILED"));
    filters.put("backfill", request().setBackfill("b1"));
    Map<String, Runnable> calls = new LinkedHashMap<>();
    filters.forEach(
        (name, filter) ->
            calls.put(
                name,
                () -> {
                  server.blocking().list(filter.build());
                  statistics.count(filter.build());
                }));
    RecentRunsRequest.Builder recent = RecentRunsRequest.newBuilder().addJobs("never-run");
    IntStream.range(1, 50).forEach(job -> recent.addJobs(SyntheticHistory.jobName(job * 6)));
    calls.put("recent", () -> statistics.recent(recent.build()));
    return calls;
  }

  private static ListRequest.Builder request() {
    return ListRequest.newBuilder();
  }

  private static ActivityRequest activity(int buckets, int hoursEach) {
    return ActivityRequest.newBuilder()
        .setSince(ago(buckets * hoursEach))
        .setBucketSeconds(hoursEach * HOUR_SECONDS)
        .setBuckets(buckets)
        .build();
  }

  private static Timestamp ago(int hours) {
    return Timestamps.fromMillis(System.currentTimeMillis() - Duration.ofHours(hours).toMillis());
  }

  private static double ms(Runnable call) {
    long beganNs = System.nanoTime();
    call.run();
    return (System.nanoTime() - beganNs) / 1e6;
  }
}
