package dev.signalbox.bench;

import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.RunRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Compares Python and dbt tasks in a cached environment with the same work run from a shell. */
final class PythonTasks {
  private PythonTasks() {}

  static List<Figure> all() throws Exception {
    Path tools = BenchServer.root().resolve("testing/e2e/target/dbt");
    Models.execute(
        BenchServer.root().resolve("testing/e2e/python/make-dbt").toString(), tools.toString());
    Path project = Files.createTempDirectory("signalbox-python");
    try (BenchServer server = BenchServer.start(BenchServer.newDataDir()).afterWarmUp()) {
      Models.execute("cp", "-R", BenchServer.root() + "/examples/project/.", project.toString());
      Files.writeString(
          project.resolve("dbt/profiles.yml"),
          "weather: {target: a, outputs: {a: {type: duckdb, path: a.duckdb, threads: 4}}}");
      String job =
          """
    name: bench
    workdir: %s
    env: {SIGNALBOX_PYTHON_CACHE: %<s/cache, PATH: "%s/bin:/usr/bin:/bin", UV_OFFLINE: 1,
          UV_FIND_LINKS: %<s/wheels, DBT_PARTIAL_PARSE: false}
    """
              .formatted(project, tools);
      String shell =
          "export DBT_PARTIAL_PARSE=false DBT_SEND_ANONYMOUS_USAGE_STATS=false; cd " + project;
      double[] python =
          compare(
              server,
              31,
              job
                  + "python: etl.weather:extract\nparams: {until: 2015-12-31, into: dbt/seeds/raw_weather.csv}",
              shell
                  + "; exec cache/*/bin/python -c \"from etl.weather import *; extract(date(2015, 12, 31), Path('dbt/seeds/raw_weather.csv'))\"");
      double[] dbt =
          compare(
              server,
              5,
              job + "dbt: {project: dbt}",
              shell + "/dbt; exec ../cache/*/bin/dbt build");
      return List.of(
          new Figure(
              "python_task",
              python[0],
              "ms",
              python[1],
              "python -c",
              "<= 50 ms more",
              python[0] <= python[1] + 50),
          new Figure(
              "dbt_task", dbt[0], "ms", dbt[1], "dbt build", "<= 1.1", dbt[0] <= 1.1 * dbt[1]),
          frame(server));
    } finally {
      BenchServer.delete(project);
    }
  }

  private static Figure frame(BenchServer server) throws Exception {
    Path environment =
        DataFrames.environment("python/testing/make-environment", "testing/e2e/target/pytest");
    String output =
        Models.execute(
            "env",
            "VIRTUAL_ENV=" + environment,
            BenchServer.root() + "/bin/signalbox",
            "run",
            "--server=" + server.address(),
            BenchServer.root() + "/testing/bench/frames.py");
    String[] words = output.substring(output.indexOf("figure ")).split("\\s", -1);
    double ours = Double.parseDouble(words[1]);
    double peer = Double.parseDouble(words[2]);
    return new Figure("python_frame", ours, "ms", peer, "pyarrow", "<= 1.5", ours <= 1.5 * peer);
  }

  /** The medians of alternating runs, in milliseconds. A task counts from submission to result. */
  private static double[] compare(BenchServer server, int count, String job, String script)
      throws Exception {
    RunRequest request =
        RunRequest.newBuilder().setDocument(JobDocument.newBuilder().setText(job)).build();
    double[][] times = new double[2][count];
    // Round -1 is a warm-up that builds the Python environment. Round 0 overwrites its timings.
    for (int round = -1; round < count; round++) {
      long beganNs = System.nanoTime();
      JobStatus status = server.fetchAll(server.blocking().run(request).getToken()).getJobStatus();
      if (status.getCode() != JobStatus.Code.SUCCEEDED) {
        throw new IllegalStateException(status.getMessage());
      }
      long betweenNs = System.nanoTime();
      Models.execute("sh", "-c", script);
      times[0][Math.max(0, round)] = (betweenNs - beganNs) / 1e6;
      times[1][Math.max(0, round)] = (System.nanoTime() - betweenNs) / 1e6;
    }
    Arrays.stream(times).forEach(Arrays::sort);
    return new double[] {times[0][count / 2], times[1][count / 2]};
  }
}
