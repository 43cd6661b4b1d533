package dev.signalbox.bench;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.RunRequest;
import java.util.Arrays;
import java.util.List;
import java.util.function.DoubleSupplier;

/**
 * Measures the overhead of resource limits on a short task, in alternating rounds. The baseline is
 * a task without limits, on the build in {@code SIGNALBOX_BENCH_RELEASE} or else on this one.
 */
final class LimitedRuns {
  private static final int RUNS = 2_000;
  private static final int WARM_UP_ROUNDS = 3;
  private static final int ROUNDS = 7;

  private LimitedRuns() {}

  static List<Figure> compare() throws Exception {
    Build other =
        System.getenv("SIGNALBOX_BENCH_RELEASE") == null ? Build.current() : Build.release();
    try (BenchServer current = BenchServer.start(BenchServer.newDataDir()).afterWarmUp();
        BenchServer before = BenchServer.startFrom(other, BenchServer.newDataDir()).afterWarmUp()) {
      List<DoubleSupplier> cases =
          List.of(
              rate(before, "plain", ""),
              rate(current, "plain", ""),
              rate(current, "limited", "resources: {cpus: 0.1, memory: 32MiB}"));
      double[][] rates = new double[cases.size()][ROUNDS];
      for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
        for (int turn = 0; turn < cases.size(); turn++) {
          int which = Math.floorMod(round + turn, cases.size());
          rates[which][Math.max(0, round)] = cases.get(which).getAsDouble();
        }
      }
      return List.of(
          figure("runs_without_resources", rates[1], rates[0], 95),
          figure("runs_with_resources", rates[2], rates[0], 80));
    }
  }

  private static DoubleSupplier rate(BenchServer server, String job, String keys) {
    var document =
        JobDocument.newBuilder()
            .setName(job + ".yaml")
            .setText("name: %s\ncommand: ['true']\n%s".formatted(job, keys));
    var _ =
        JobServiceGrpc.newBlockingStub(server.channel())
            .apply(ApplyJobsRequest.newBuilder().addDocuments(document).build());
    return () -> Runs.endToEnd(server, RUNS, RunRequest.newBuilder().setJob(job).build());
  }

  private static Figure figure(String name, double[] rates, double[] baselines, int percent) {
    double rate = median(rates);
    double baseline = median(baselines);
    return new Figure(
        name,
        rate,
        "runs/s",
        baseline,
        "without resources, on the other build",
        ">= " + percent + " %",
        100 * rate >= percent * baseline);
  }

  private static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }
}
