package dev.signalbox.bench;

import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.Response;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunManyRequest;
import dev.signalbox.api.v1.RunManyResponse;
import dev.signalbox.api.v1.RunRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Measures the end-to-end throughput and latency of runs. */
final class Runs {
  private static final int COUNT = 4_000;

  /** The number of runs after which the server's JIT compilation has settled. */
  private static final int WARM_UP = 12_000;

  private static final int FLAT_COUNT = 2_000;
  private static final int BATCH = 500;
  private static final String XARGS = "xargs -P2 spawning true";

  private Runs() {}

  static List<Figure> trues() throws Exception {
    try (BenchServer server = Submissions.parked()) {
      endToEnd(server, WARM_UP);
      double spawnsBefore = xargs(COUNT);
      double rate = endToEnd(server, COUNT);
      double spawns = Math.max(spawnsBefore, xargs(COUNT));
      double fetched = fetchedEach(server, COUNT);
      return List.of(
          new Figure("runs_true", rate, "runs/s", spawns, XARGS, ">= 50 %", rate >= 0.5 * spawns),
          new Figure("runs_true_fetched", fetched, "runs/s", spawns, XARGS, "none", true));
    }
  }

  /** Returns the runs per second after a warm-up of {@link #COUNT} runs. */
  static double warmRate(BenchServer server) {
    endToEnd(server, COUNT);
    return endToEnd(server, COUNT);
  }

  /** The median time from a submission to the start of its task. */
  static double warmStartMs(BenchServer server) throws InterruptedException {
    double[] ms = latenciesMs(server, 500);
    return ms[ms.length / 2];
  }

  /** Submits runs in batches, waits until all have ended, and returns the runs per second. */
  static double endToEnd(BenchServer server, int count) {
    return endToEnd(server, count, BenchServer.command("default", "true"));
  }

  static double endToEnd(BenchServer server, int count, RunRequest request) {
    long beganNs = System.nanoTime();
    Map<String, String> tokens = new HashMap<>();
    submit(server, count, request).forEach(job -> tokens.put(job.getId(), job.getToken()));
    ListRequest live =
        ListRequest.newBuilder()
            .addStates("QUEUED")
            .addStates("RUNNING")
            .setQueue("default")
            .setPageSize(1)
            .build();
    // Repeatedly wait for the newest unfinished run. Runs start in submission order, so it is among
    // the last to end, and few calls are needed.
    List<Run> newest = server.blocking().list(live).getRunsList();
    while (!newest.isEmpty()) {
      server.fetchAll(Objects.requireNonNull(tokens.get(newest.getFirst().getId())));
      newest = server.blocking().list(live).getRunsList();
    }
    return count / ((System.nanoTime() - beganNs) / 1e9);
  }

  /** As {@link #endToEnd}, with at least one fetch for each run. */
  private static double fetchedEach(BenchServer server, int count) {
    long beganNs = System.nanoTime();
    submit(server, count, BenchServer.command("default", "true"))
        .reversed()
        .forEach(job -> server.fetchAll(job.getToken()));
    return count / ((System.nanoTime() - beganNs) / 1e9);
  }

  private static List<Job> submit(BenchServer server, int count, RunRequest request) {
    RunManyRequest.Builder batch = RunManyRequest.newBuilder();
    for (int i = 0; i < BATCH; i++) {
      batch.addRequests(request);
    }
    List<Job> jobs = new ArrayList<>(count);
    for (int i = 0; i < count / BATCH; i++) {
      RunManyResponse response = server.blocking().runMany(batch.build());
      for (RunManyResponse.Item item : response.getItemsList()) {
        if (item.hasError()) {
          throw new IllegalStateException(item.getError().getMessage());
        }
        jobs.add(item.getJob());
      }
    }
    return jobs;
  }

  private static double xargs(int count) throws IOException, InterruptedException {
    long beganNs = System.nanoTime();
    Process process =
        new ProcessBuilder("sh", "-c", "seq " + count + " | xargs -P2 -n1 true").start();
    process.waitFor();
    return count / ((System.nanoTime() - beganNs) / 1e9);
  }

  /** Measures the time from submission until the task starts and prints the current time. */
  static List<Figure> submitToStart() throws Exception {
    try (BenchServer server = Submissions.parked()) {
      latenciesMs(server, 200);
      double[] fresh = latenciesMs(server, 300);
      endToEnd(server, WARM_UP / 4);
      double[] warm = latenciesMs(server, 500);
      double[] direct = directMs(200);
      return List.of(
          started("submit_to_start_p50", warm, 0.5, direct, 4),
          started("submit_to_start_p99", warm, 0.99, direct, 12),
          started("submit_to_start_fresh_p50", fresh, 0.5, direct, Double.NaN));
    }
  }

  private static Figure started(
      String name, double[] ms, double part, double[] direct, double aimMs) {
    double value = ms[(int) (ms.length * part)];
    return new Figure(
        name,
        value,
        "ms",
        direct[(int) (direct.length * part)],
        "a child of this JVM, from before its start",
        Double.isNaN(aimMs) ? "none" : "<= " + aimMs + " ms",
        Double.isNaN(aimMs) || value <= aimMs);
  }

  private static double[] latenciesMs(BenchServer server, int count) throws InterruptedException {
    double[] ms = new double[count];
    for (int i = 0; i < count; i++) {
      double began = nowMs();
      Job job = server.blocking().run(BenchServer.command("default", "date", "+%s%N"));
      ms[i] = dated(server, job) - began;
      // Let the previous run finish completely, so that the server is idle.
      Thread.sleep(10);
    }
    Arrays.sort(ms);
    return ms;
  }

  /** Waits for the run to end, and returns the time that it printed. */
  static double dated(BenchServer server, Job job) {
    FetchResponse page =
        server.fetchUntil(
            job.getToken(), each -> each.getResponsesList().stream().anyMatch(Response::hasLog));
    server.fetchAll(page.getToken());
    return page.getResponsesList().stream()
        .filter(Response::hasLog)
        .mapToDouble(response -> Double.parseDouble(response.getLog().getText()) / 1e6)
        .findFirst()
        .orElseThrow();
  }

  private static double[] directMs(int count) throws IOException, InterruptedException {
    double[] ms = new double[count];
    for (int i = 0; i < count; i++) {
      double began = nowMs();
      Process process = new ProcessBuilder("date", "+%s%N").start();
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      process.waitFor();
      ms[i] = Double.parseDouble(said.strip()) / 1e6 - began;
    }
    Arrays.sort(ms);
    return ms;
  }

  static double nowMs() {
    java.time.Instant now = java.time.Instant.now();
    return now.getEpochSecond() * 1e3 + now.getNano() / 1e6;
  }

  /** Compares the cost of a run with 1,000 and with 100,000 other live runs. */
  static List<Figure> flat() throws Exception {
    try (BenchServer server = Submissions.parked()) {
      endToEnd(server, FLAT_COUNT);
      Memory.fill(server, 1_000);
      double few = endToEnd(server, FLAT_COUNT);
      Memory.fill(server, 99_000);
      double many = endToEnd(server, FLAT_COUNT);
      return List.of(
          new Figure(
              "flat",
              1e6 / many,
              "us/run",
              1e6 / few,
              "the same with 1,000 live runs instead of 100,000",
              "<= 1.25x",
              many >= few / 1.25));
    }
  }
}
