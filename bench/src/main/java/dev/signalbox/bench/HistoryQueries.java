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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * The calls of the web UI with 5,000,000 finished runs, against the same calls with 1,000. The
 * environment variable SIGNALBOX_BENCH_HISTORY names a directory that {@link SyntheticHistory} has
 * filled already.
 */
final class HistoryQueries {
  private static final int LARGE = 5_000_000;
  private static final int TINY = 1_000;
  private static final int ROUNDS = 21;
  private static final double CALL_MS_MAX = 20;
  private static final int HOUR_SECONDS = 3_600;

  private HistoryQueries() {}

  static List<Figure> all() throws Exception {
    String given = System.getenv("SIGNALBOX_BENCH_HISTORY");
    Path large = given == null ? filled(LARGE) : Path.of(given);
    Path tiny = filled(TINY);
    try {
      measure(tiny); // Warms up this JVM.
      Map<String, Double> tinyMs = measure(tiny);
      List<Figure> figures = new ArrayList<>();
      measure(large)
          .forEach(
              (name, ms) ->
                  figures.add(figure(name, ms, Objects.requireNonNull(tinyMs.get(name)))));
      return figures;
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

  /**
   * The first overview one second after a start, the first use of all filters, and then the median
   * of each call.
   */
  private static Map<String, Double> measure(Path directory) throws Exception {
    BenchServer server = BenchServer.start(directory);
    try {
      Map<String, Double> times = new LinkedHashMap<>();
      times.put("ready", server.readyMs());
      Thread.sleep(1_000);
      Map<String, Runnable> overview = overview(server);
      times.put("first", ms(() -> overview.values().forEach(Runnable::run)));
      Map<String, Runnable> calls = new LinkedHashMap<>(overview);
      Map<String, Runnable> lists = runList(server);
      times.put("first_lists", ms(() -> lists.values().forEach(Runnable::run)));
      calls.putAll(lists);
      calls.forEach(
          (name, call) ->
              times.put(
                  name,
                  DoubleStream.generate(() -> ms(call))
                      .limit(ROUNDS)
                      .sorted()
                      .toArray()[ROUNDS / 2]));
      return times;
    } finally {
      server.stop();
    }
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

  /** Each filter as the run list uses it: a page and its count. */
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
