package dev.signalbox.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Times chains of trivial Python calls, as steps of one task and as tasks of their own. */
final class DurableSteps {
  private static final String STEPS =
      """
      from signalbox import flow, step
      @step
      def add(n: int) -> int: return n + 1
      @flow
      def steps(count: int):
          n = 0
          for _ in range(count): n = add(n)
          assert n == count
      """;
  private static final String TASKS =
      """
      from signalbox import job, task
      @task
      def add(n: int) -> int: return n + 1
      @task
      def check(n: int) -> None: assert n == 40
      @job
      def tasks():
          n = 0
          for _ in range(40): n = add(n)
          check(n)
      """;

  private final Path bin =
      DataFrames.environment("python/testing/make-environment", "testing/e2e/target/pytest")
          .resolve("bin");
  private final Build build = Build.current().with("PATH", bin.toString());
  private final Path directory = BenchServer.newDataDir();

  private DurableSteps() throws Exception {}

  /** Compares steps with those of DBOS, with three secured servers, and with a shorter chain. */
  static List<Figure> steps() throws Exception {
    DurableSteps bench = new DurableSteps();
    Path dbos = DataFrames.environment("testing/bench/make-dbos", "testing/e2e/target/dbos");
    Path bootstrap = bench.directory.resolve("bootstrap");
    bench.build.run("auth bootstrap " + bootstrap);
    try (BenchServer server = BenchServer.startFrom(bench.build, BenchServer.newDataDir());
        BenchCluster cluster = BenchCluster.startFrom(bench.build, "--bootstrap=" + bootstrap)) {
      Build single = bench.build.with("SIGNALBOX_SERVER", server.afterWarmUp().address());
      Build secured = PythonPipelines.admin(bench.build, cluster, bootstrap);
      bench.apply(single, STEPS);
      bench.apply(secured, STEPS);
      double further = bench.msPerStep(bench.bin, single, "steps", 1_000);
      double few = bench.ms(bench.bin, single, "steps", 40);
      double fewOfDbos = bench.ms(dbos.resolve("bin"), single, "dbos", 40);
      double ofDbos = bench.msPerStep(dbos.resolve("bin"), single, "dbos", 1_000);
      double ofCluster = bench.msPerStep(bench.bin, secured, "steps", 1_000);
      double ofMany = bench.msPerStep(bench.bin, single, "steps", 10_000);
      return List.of(
          figure("steps_40", few, fewOfDbos, "DBOS", 2),
          figure("steps_further", further, ofDbos, "DBOS", 1),
          figure("steps_cluster", ofCluster, further, "one server", 3),
          figure("steps_10000", ofMany, further, "of 1,000", 1));
    } finally {
      BenchServer.delete(bench.directory);
    }
  }

  /** Compares forty tasks with those of the last release. The builds take turns. */
  static List<Figure> tasks() throws Exception {
    DurableSteps bench = new DurableSteps();
    Build release = Build.release().with("PATH", bench.bin.toString());
    try (BenchServer newer = start(bench.build);
        BenchServer older = start(release)) {
      Build ofNewer = bench.build.with("SIGNALBOX_SERVER", newer.afterWarmUp().address());
      Build ofOlder = release.with("SIGNALBOX_SERVER", older.afterWarmUp().address());
      bench.apply(ofNewer, TASKS);
      bench.apply(ofOlder, TASKS);
      double ours = Double.MAX_VALUE;
      double released = Double.MAX_VALUE;
      for (int round = 0; round < 4; round++) {
        ours = Math.min(ours, bench.ms(bench.bin, ofNewer, "tasks", 40));
        released = Math.min(released, bench.ms(bench.bin, ofOlder, "tasks", 40));
      }
      return List.of(figure("python_chain", ours, released, "last release", 0.5));
    } finally {
      BenchServer.delete(bench.directory);
    }
  }

  private static BenchServer start(Build of) throws Exception {
    return BenchServer.startFrom(of.withoutCaches(), BenchServer.newDataDir());
  }

  private static Figure figure(String name, double ms, double other, String baseline, double aim) {
    return new Figure(name, ms, "ms", other, baseline, "<= " + aim, ms <= aim * other);
  }

  private void apply(Build client, String source) throws Exception {
    Path project = Files.createDirectories(directory.resolve("project"));
    Files.writeString(project.resolve("flows.py"), source);
    Build.output(client.command(List.of("job", "apply", "flows.py")).directory(project.toFile()));
  }

  /** The time that each step after the first 40 adds. */
  private double msPerStep(Path python, Build client, String kind, int count) throws Exception {
    double all = ms(python, client, kind, count);
    return (all - ms(python, client, kind, 40)) / (count - 40);
  }

  private double ms(Path python, Build client, String kind, int count) throws Exception {
    Path script = BenchServer.root().resolve("testing/bench/steps.py");
    ProcessBuilder program =
        client
            .command(List.of())
            .command(python + "/python", script.toString(), kind, Integer.toString(count));
    return 1000 * Double.parseDouble(Build.output(program.directory(directory.toFile())));
  }
}
