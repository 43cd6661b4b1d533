package dev.signalbox.bench;

import dev.signalbox.api.v1.Command;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobSpec;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.TaskSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** Benchmarks many registered jobs, and runs with many tasks. */
final class Jobs {
  private static final int REGISTERED = 10_000;
  private static final int WIDTH = 10_000;
  private static final int LENGTH = 1_000;

  private Jobs() {}

  /** Times applying a directory of job files twice: first as new jobs, then unchanged. */
  static List<Figure> apply() throws Exception {
    Path directory = Files.createTempDirectory("signalbox-bench-jobs");
    try (BenchServer server = BenchServer.start(BenchServer.newDataDir())) {
      for (int i = 0; i < REGISTERED; i++) {
        String job =
            "params: {day: \"2026-01-30\"}\ntasks:\n  load: {script: ./load.sh "
                + i
                + "}\n  report: {needs: load, command: [./report.sh, \"${params.day}\"]}\n";
        Files.writeString(directory.resolve("job-" + i + ".yaml"), job);
      }
      double first = applySeconds(server, directory);
      double again = applySeconds(server, directory);
      return List.of(
          figure("apply_jobs", first, "s", "10,000 new jobs, by the command line", 5),
          figure("apply_unchanged", again, "s", "the same again", 5));
    } finally {
      BenchServer.delete(directory);
    }
  }

  private static double applySeconds(BenchServer server, Path directory) throws Exception {
    String launcher = BenchServer.root().resolve("bin/signalbox").toString();
    ProcessBuilder apply = new ProcessBuilder(launcher, "job", "apply", directory.toString());
    apply.environment().put("SIGNALBOX_SERVER", server.address());
    apply.redirectOutput(ProcessBuilder.Redirect.DISCARD);
    long beganNs = System.nanoTime();
    int exitCode = apply.redirectError(BenchServer.log()).start().waitFor();
    if (exitCode != 0) {
      throw new IOException("job apply ended with " + exitCode);
    }
    return (System.nanoTime() - beganNs) / 1e9;
  }

  /** Ten thousand tasks side by side, and one that waits for them all. */
  static List<Figure> fanOut() throws Exception {
    try (BenchServer server = BenchServer.start(BenchServer.newDataDir())) {
      double single = Runs.warmRate(server);
      JobSpec.Builder job = JobSpec.newBuilder().setName("fan-out");
      IntStream.range(1, WIDTH).forEach(i -> job.addTasks(task("load." + i)));
      TaskSpec.Builder last = task("report");
      IntStream.range(1, WIDTH).forEach(i -> last.addNeeds("load." + i));
      double rate = WIDTH / seconds(server, job.addTasks(last));
      return List.of(
          new Figure(
              "fan_out",
              rate,
              "tasks/s",
              single,
              "runs of one task, on the same server",
              ">= 50 %",
              rate >= 0.5 * single));
    }
  }

  /** A thousand tasks, each of which needs the one before. */
  static List<Figure> chain() throws Exception {
    try (BenchServer server = BenchServer.start(BenchServer.newDataDir())) {
      Runs.warmRate(server);
      JobSpec.Builder job = JobSpec.newBuilder().setName("chain").addTasks(task("t0"));
      IntStream.range(1, LENGTH).forEach(i -> job.addTasks(task("t" + i).addNeeds("t" + (i - 1))));
      double firstMs = seconds(server, job) * 1e3 / LENGTH;
      double ms = seconds(server, job) * 1e3 / LENGTH;
      String of = "a chain of 1,000 tasks; the first one %.2f".formatted(firstMs);
      return List.of(figure("chain", ms, "ms/task", of, 5));
    }
  }

  static TaskSpec.Builder task(String name) {
    return TaskSpec.newBuilder().setName(name).setCommand(Command.newBuilder().addArgv("true"));
  }

  /** The time from submitting the job until its whole run has been fetched. */
  private static double seconds(BenchServer server, JobSpec.Builder job) throws IOException {
    long beganNs = System.nanoTime();
    Job submitted = server.blocking().run(RunRequest.newBuilder().setSpec(job).build());
    FetchResponse last = server.fetchAll(submitted.getToken());
    if (last.getJobStatus().getCode() != JobStatus.Code.SUCCEEDED) {
      throw new IOException(job.getName() + " has not succeeded: " + last.getJobStatus());
    }
    return (System.nanoTime() - beganNs) / 1e9;
  }

  private static Figure figure(String name, double value, String unit, String of, int max) {
    return new Figure(name, value, unit, 0, of, "<= " + max + " " + unit, value <= max);
  }
}
