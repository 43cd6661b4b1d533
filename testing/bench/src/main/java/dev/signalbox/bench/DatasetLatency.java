package dev.signalbox.bench;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.DatasetServiceGrpc;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.LineageGraph;
import dev.signalbox.api.v1.LineageRequest;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.UpdateDatasetRequest;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Measures dataset trigger latency with few and with many jobs, and a large lineage query. */
final class DatasetLatency {
  private static final int JOBS = 10_000;
  private static final int BATCH = 1_000;
  private static final int SAMPLES = 300;
  private static final int QUERIES = 5;
  private static final String PRINT_TIME = "command: [date, '+%s%N']";

  private DatasetLatency() {}

  static List<Figure> all() throws Exception {
    try (BenchServer server = BenchServer.start(BenchServer.newDataDir()).afterWarmUp()) {
      apply(server, List.of(document("consumer", "on: {all: [measured]}")));
      var _ = trigger(server, "warm-up");
      Figure alone = trigger(server, "dataset_trigger_p50");
      Figure pending = besidePendingWindows(server);
      addJobs(server);
      return List.of(
          alone, pending, trigger(server, "dataset_trigger_10k_jobs_p50"), lineage(server));
    }
  }

  /**
   * Measures submit-to-start and trigger latency from the times that producer and consumer print.
   * The trigger latency includes the producer's exit.
   */
  private static Figure trigger(BenchServer server, String name) throws InterruptedException {
    double[] submittedMs = new double[SAMPLES];
    double[] triggeredMs = new double[SAMPLES];
    var producer =
        RunRequest.newBuilder().setDocument(document("producer", "produces: [measured]")).build();
    var newest = ListRequest.newBuilder().setName("consumer").setPageSize(1).build();
    for (int i = 0; i < SAMPLES; i++) {
      double beganMs = Runs.nowMs();
      Job job = server.blocking().run(producer);
      // Wait, because fetching output right away would slow the task start being measured.
      Thread.sleep(20);
      double producedMs = Runs.dated(server, job);
      submittedMs[i] = producedMs - beganMs;
      while (triggeredMs[i] <= 0) {
        for (Run run : server.blocking().list(newest).getRunsList()) {
          triggeredMs[i] =
              Runs.dated(server, Job.newBuilder().setToken(run.getId()).build()) - producedMs;
        }
        if (Runs.nowMs() - beganMs > 60_000) {
          throw new IllegalStateException(job.getId() + " has not started the consumer");
        }
      }
      Thread.sleep(10);
    }
    double ms = median(triggeredMs);
    double baselineMs = median(submittedMs);
    return new Figure(
        name,
        ms,
        "ms",
        baselineMs,
        "from the producer's submission to its start",
        "<= 2x",
        ms <= 2 * baselineMs);
  }

  /**
   * Compares the latency of updating a dataset that has 100 pending updates with one that has
   * 10,000, each for a different day. The updates stay pending because their consumer job also
   * waits for the dataset "late", which is never updated.
   */
  private static Figure besidePendingWindows(BenchServer server) {
    apply(
        server,
        List.of(
            document("few", "on: {all: [few, late]}"),
            document("many", "on: {all: [many, late]}")));
    var datasets = DatasetServiceGrpc.newBlockingStub(server.channel());
    var _ =
        Stream.concat(
                IntStream.range(0, 100).mapToObj(day -> update("few", day)),
                IntStream.range(0, 10_000).mapToObj(day -> update("many", day)))
            .gather(Gatherers.mapConcurrent(32, datasets::update))
            .toList();
    double[][] ms = new double[2][SAMPLES];
    for (int i = 0; i < SAMPLES; i++) {
      // Update days that already have a pending update, so that the backlogs do not grow during the
      // measurement.
      List<UpdateDatasetRequest> both = List.of(update("few", i % 100), update("many", 33 * i));
      for (int side = 0; side < both.size(); side++) {
        long beganNs = System.nanoTime();
        var _ = datasets.update(both.get(side));
        ms[side][i] = (System.nanoTime() - beganNs) / 1e6;
      }
    }
    return new Figure(
        "dataset_update_10k_pending_p50",
        median(ms[1]),
        "ms",
        median(ms[0]),
        "beside 100 pending windows",
        "<= 1.5x",
        median(ms[1]) <= 1.5 * median(ms[0]));
  }

  private static UpdateDatasetRequest update(String dataset, int day) {
    return UpdateDatasetRequest.newBuilder()
        .setDataset(dataset)
        .setWindowStart(LocalDate.ofEpochDay(day).toString())
        .setWindowEnd(LocalDate.ofEpochDay(day + 1L).toString())
        .build();
  }

  /**
   * Adds jobs that each consume two datasets. Updating the datasets first avoids triggering runs.
   */
  private static void addJobs(BenchServer server) {
    var datasets = DatasetServiceGrpc.newBlockingStub(server.channel());
    var _ =
        IntStream.rangeClosed(0, JOBS)
            .mapToObj(i -> UpdateDatasetRequest.newBuilder().setDataset("d" + i).build())
            .gather(Gatherers.mapConcurrent(32, datasets::update))
            .toList();
    IntStream.rangeClosed(1, JOBS)
        .mapToObj(
            i ->
                document(
                    "job-" + i,
                    "on: {all: %s}\nproduces: [d%s]"
                        .formatted(Stream.of("d" + i / 2, "d" + i / 3).distinct().toList(), i)))
        .gather(Gatherers.windowFixed(BATCH))
        .forEach(batch -> apply(server, batch));
  }

  private static Figure lineage(BenchServer server) {
    int nodes = 2 * JOBS + 1;
    var request = LineageRequest.newBuilder().setName("d0").setLimit(nodes).build();
    double slowestMs = 0;
    for (int i = 0; i < QUERIES; i++) {
      long beganNs = System.nanoTime();
      LineageGraph graph = DatasetServiceGrpc.newBlockingStub(server.channel()).getLineage(request);
      slowestMs = Math.max(slowestMs, (System.nanoTime() - beganNs) / 1e6);
      if (graph.getNodesCount() != nodes || graph.getTruncated()) {
        throw new IllegalStateException(
            "the lineage is incomplete, with " + graph.getNodesCount() + " nodes");
      }
    }
    return new Figure(
        "dataset_lineage",
        slowestMs,
        "ms",
        0,
        "10,000 jobs and 10,000 datasets; the slowest of the first five queries",
        "<= 1000 ms",
        slowestMs <= 1_000);
  }

  private static void apply(BenchServer server, List<JobDocument> documents) {
    JobServiceGrpc.newBlockingStub(server.channel())
        .apply(ApplyJobsRequest.newBuilder().addAllDocuments(documents).build());
  }

  private static JobDocument document(String name, String keys) {
    return JobDocument.newBuilder()
        .setName(name)
        .setText("name: " + name + "\n" + keys + "\n" + PRINT_TIME)
        .build();
  }

  private static double median(double[] values) {
    Arrays.sort(values);
    return values[values.length / 2];
  }
}
