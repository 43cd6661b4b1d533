package dev.signalbox.bench;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.ListResponse;
import dev.signalbox.api.v1.Run;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** Measures the start lag, throughput and idle cost of scheduled jobs. */
final class Schedules {
  /** The percentage of the full benchmark size. Smaller sizes are only for development. */
  private static final int PERCENT = Integer.getInteger("signalbox.bench.percent", 100);

  private static final int BATCH = 5_000;
  private static final int LATE_JOBS = 1_000 * PERCENT;
  private static final int PER_SECOND = 100;
  private static final int SECONDS = 30;
  private static final int EACH_SECOND = 10 * PERCENT;
  private static final int BURST_SECONDS = 60;
  private static final int MANY = 10_000 * PERCENT;

  private Schedules() {}

  /** Measures start lag with 100 schedules due per second, one every 10 ms. */
  static List<Figure> lag() throws Exception {
    try (BenchServer server = BenchServer.start(BenchServer.newDataDir())) {
      long everySeconds = LATE_JOBS / PER_SECOND;
      long sinceMs = System.currentTimeMillis() - 1_000 * everySeconds;
      long stepMs = 1_000 / PER_SECOND;
      apply(
          server,
          LATE_JOBS,
          job ->
              "{every: "
                  + everySeconds
                  + "s, start: \""
                  + Instant.ofEpochMilli(sinceMs + job * stepMs)
                  + "\"}");
      Thread.sleep(20_000);
      Instant from = Instant.now();
      Thread.sleep(SECONDS * 1_000);
      double[] lags = lagsMs(server, from, from.plusSeconds(SECONDS - 2));
      String beside = LATE_JOBS + " schedules, " + lags.length + " fired";
      return List.of(
          new Figure("firing_lag_p50", at(lags, 0.5), "ms", 0, beside, "none", true),
          new Figure(
              "firing_lag_p99",
              at(lags, 0.99),
              "ms",
              0,
              beside,
              "<= 100 ms, none lost",
              at(lags, 0.99) <= 100 && lags.length >= PER_SECOND * (SECONDS - 3)));
    }
  }

  /** Makes many jobs due at once, repeatedly, and checks that each scheduled time gets a run. */
  static List<Figure> burst() throws Exception {
    try (BenchServer server = BenchServer.start(BenchServer.newDataDir())) {
      Instant first = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 30);
      Instant last = first.plusSeconds(BURST_SECONDS - 1);
      String schedule =
          "{every: 1s, start: \""
              + first
              + "\", end: \""
              + last
              + "\", catchup: all, overlap: allow}";
      apply(server, EACH_SECOND, job -> schedule);
      int wanted = EACH_SECOND * BURST_SECONDS;
      long giveUpNs = System.nanoTime() + 600_000_000_000L;
      List<Run> runs = List.of();
      while (ended(runs) < wanted && System.nanoTime() < giveUpNs) {
        Thread.sleep(10_000);
        runs = runs(server);
      }
      double tookSeconds = (seconds(runs.getFirst()) - first.toEpochMilli() / 1e3);
      long once = runs.stream().map(run -> run.getName() + " " + due(run)).distinct().count();
      boolean met = once == wanted && runs.size() == wanted && ended(runs) == wanted;
      return List.of(
          new Figure(
              "schedule_burst",
              runs.size(),
              "runs",
              wanted,
              "due; the last one ended after " + Math.round(tookSeconds) + " s",
              "each once",
              met));
    }
  }

  private static double seconds(Run run) {
    return run.getEndTime().getSeconds() + run.getEndTime().getNanos() / 1e9;
  }

  private static long ended(List<Run> runs) {
    return runs.stream().filter(run -> run.getState().equals("SUCCEEDED")).count();
  }

  /** Measures the cost of many schedules that are rarely due. */
  static List<Figure> many() throws Exception {
    Path dataDir = BenchServer.newDataDir();
    BenchServer server = BenchServer.startWith("-Xmx4g", dataDir, "--limits.jobs", "1000000");
    apply(server, BATCH, Schedules::monthly);
    double before = Memory.heapBytes(server.pid());
    apply(server, MANY, Schedules::monthly);
    Thread.sleep(30_000);
    double heap = Memory.heapBytes(server.pid()) - before;
    server.stop();
    try (BenchServer again = BenchServer.startWith("-Xmx4g", dataDir)) {
      String of = MANY + " schedules";
      double limit = 1e9 * PERCENT / 100;
      return List.of(
          new Figure("schedules_heap", heap / 1e6, "MB", 0, of, "<= 1000 MB", heap <= limit),
          new Figure(
              "schedules_ready",
              again.readyMs(),
              "ms",
              0,
              of,
              "<= 10000 ms",
              again.readyMs() <= 10_000));
    }
  }

  private static String monthly(int job) {
    return "\"" + job % 60 + " " + job / 60 % 24 + " " + (job / 1_440 % 28 + 1) + " * *\"";
  }

  private static double at(double[] sorted, double part) {
    return sorted[(int) (sorted.length * part)];
  }

  /** The delay from each run's scheduled time to the start of its task. */
  private static double[] lagsMs(BenchServer server, Instant from, Instant to) {
    List<Double> lags = new ArrayList<>();
    for (Run run : runs(server)) {
      Instant due = due(run);
      if (!due.isBefore(from) && due.isBefore(to)) {
        Run whole = server.blocking().get(GetRequest.newBuilder().setRun(run.getId()).build());
        var started = whole.getTasks(0).getAttempts(0).getStartTime();
        lags.add(started.getSeconds() * 1e3 + started.getNanos() / 1e6 - due.toEpochMilli());
      }
    }
    return lags.stream().mapToDouble(Double::doubleValue).sorted().toArray();
  }

  private static Instant due(Run run) {
    return OffsetDateTime.parse(run.getParamsOrThrow("tick")).toInstant();
  }

  private static List<Run> runs(BenchServer server) {
    List<Run> runs = new ArrayList<>();
    ListRequest.Builder page = ListRequest.newBuilder().setPageSize(1_000);
    ListResponse next = server.blocking().list(page.build());
    runs.addAll(next.getRunsList());
    while (!next.getNextPageToken().isEmpty()) {
      next = server.blocking().list(page.setPageToken(next.getNextPageToken()).build());
      runs.addAll(next.getRunsList());
    }
    return runs;
  }

  private static void apply(BenchServer server, int count, IntFunction<String> schedule) {
    var jobs = JobServiceGrpc.newBlockingStub(server.channel());
    for (int first = 0; first < count; first += BATCH) {
      ApplyJobsRequest.Builder batch = ApplyJobsRequest.newBuilder();
      for (int job = first; job < Math.min(count, first + BATCH); job++) {
        batch.addDocuments(document("job-" + job, schedule.apply(job)));
      }
      jobs.apply(batch.build());
    }
  }

  private static JobDocument document(String name, String schedule) {
    return JobDocument.newBuilder()
        .setName(name)
        .setText("name: " + name + "\nschedule: " + schedule + "\ncommand: [\"true\"]\n")
        .build();
  }
}
