package dev.signalbox.bench;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.RunRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Compares a dbt task of 2,000 models with {@code dbt build}, and its page with a small run's. */
final class LargeDbtProject {
  private static final int MODELS = 2_000;
  private static final int SMALL_MODELS = 20;
  private static final int LAYERS = 10;
  private static final int ROUNDS = Integer.getInteger("signalbox.dbtRounds", 1);

  private LargeDbtProject() {}

  static List<Figure> all() throws Exception {
    Path tools = BenchServer.root().resolve("testing/e2e/target/dbt");
    Models.execute(
        BenchServer.root().resolve("testing/e2e/python/make-dbt").toString(), tools.toString());
    Path top = Files.createTempDirectory("signalbox-dbt");
    try (BenchServer server = BenchServer.start(BenchServer.newDataDir()).afterWarmUp()) {
      register(server, tools, top.resolve("small"), SMALL_MODELS);
      register(server, tools, top.resolve("large"), MODELS);
      String small = run(server, "small");
      String large = "";
      double[][] seconds = new double[2][ROUNDS];
      for (int round = 0; round < ROUNDS; round++) {
        long beganNs = System.nanoTime();
        large = run(server, "large");
        long betweenNs = System.nanoTime();
        Models.execute(
            "sh",
            "-c",
            "cd %s/large; exec %s/bin/dbt build --target-path plain --no-partial-parse --no-send-anonymous-usage-stats >out"
                .formatted(top, tools));
        seconds[0][round] = (betweenNs - beganNs) / 1e9;
        seconds[1][round] = (System.nanoTime() - betweenNs) / 1e9;
      }
      double ours = LogTails.median(seconds[0]);
      double plain = LogTails.median(seconds[1]);
      Figure task =
          new Figure(
              "dbt_large_task", ours, "s", plain, "dbt build", "<= 1.1", ours <= 1.1 * plain);
      return Stream.concat(
              Stream.of(task), WebUi.compareRuns("dbt_large_page", server, large, small).stream())
          .toList();
    } finally {
      BenchServer.delete(top);
    }
  }

  /**
   * Registers a dbt project. Each model reads two from the previous layer; every tenth has a test.
   */
  private static void register(BenchServer server, Path tools, Path project, int models)
      throws IOException {
    Path directory = Files.createDirectories(project.resolve("models"));
    Files.writeString(
        project.resolve("dbt_project.yml"), "name: p\nprofile: p\nmodels: {+materialized: table}");
    Files.writeString(
        project.resolve("profiles.yml"),
        "p: {target: a, outputs: {a: {type: duckdb, path: plain.duckdb, threads: 4}}}");
    SplittableRandom random = new SplittableRandom(1);
    StringBuilder tests = new StringBuilder("models:\n");
    int width = models / LAYERS;
    for (int i = 0; i < models; i++) {
      int layer = i / width * width;
      Files.writeString(
          directory.resolve("m" + i + ".sql"),
          layer == 0
              ? "select 1 as id"
              : "select id from {{ ref('m%d') }} union select id from {{ ref('m%d') }}"
                  .formatted(i - width, random.nextInt(layer - width, layer)));
      tests.append(
          i % 10 == 0 ? "- {name: m" + i + ", columns: [{name: id, data_tests: [unique]}]}\n" : "");
    }
    Files.writeString(directory.resolve("tests.yml"), tests);
    String job =
        "tasks: {models: {dbt: {}, workdir: %s, datasource: 'duckdb:%<s/ours.duckdb', env: {PATH: '%s/bin:/usr/bin'}}}"
            .formatted(project, tools);
    var document =
        JobDocument.newBuilder().setName(String.valueOf(project.getFileName())).setText(job);
    var _ =
        JobServiceGrpc.newBlockingStub(server.channel())
            .apply(ApplyJobsRequest.newBuilder().addDocuments(document).build());
  }

  private static String run(BenchServer server, String name) {
    Job job = server.blocking().run(RunRequest.newBuilder().setJob(name).build());
    JobStatus status = server.fetchAll(job.getToken()).getJobStatus();
    if (status.getCode() != JobStatus.Code.SUCCEEDED) {
      throw new IllegalStateException(status.getMessage());
    }
    return job.getId();
  }
}
