package dev.signalbox.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Times Python pipelines that pass frames, from the command line's start to its exit. */
final class PythonPipelines {
  private static final int ROUNDS = 4;
  private static final String FLOWS =
      """
      import pandas as pd
      @task
      def make(n: int) -> pd.DataFrame: return pd.DataFrame({"x": [n] * 1000})
      @task
      def step(frame: pd.DataFrame) -> pd.DataFrame: return frame + 1
      @task
      def one() -> int: return 1
      @task
      def check(frame: pd.DataFrame) -> None: assert frame.x.sum() == 18000
      @task
      def total(frames: list[pd.DataFrame]) -> None:
          assert pd.concat(frames).x.sum() == 500 * ITEMS * (ITEMS - 1)
      @job
      def chain():
          frame = make(one())
          for _ in range(17): frame = step(frame)
          check(frame)
      """;
  private static final String MAP =
      """
      @job
      def mapped(): total(make.map(n=list(range(ITEMS))))
      """;
  private static final String DAGSTER_MAP =
      """
      from dagster import DynamicOut, DynamicOutput
      @task(out=DynamicOut(int))
      def numbers():
          for n in range(ITEMS): yield DynamicOutput(n, str(n))
      @job
      def mapped(): total(numbers().map(make).collect())
      """;

  private final Path bin =
      DataFrames.environment("testing/bench/make-orchestrators", "testing/e2e/target/orchestrators")
          .resolve("bin");
  private final Build build = Build.current().with("PATH", bin.toString());
  private final Path directory = BenchServer.newDataDir();

  private PythonPipelines() throws Exception {}

  /**
   * Compares one server, and three secured ones, with Prefect and with two executors of Dagster.
   */
  static List<Figure> compare() throws Exception {
    PythonPipelines bench = new PythonPipelines();
    Path bootstrap = bench.directory.resolve("bootstrap");
    bench.build.run("auth bootstrap " + bootstrap);
    int port = BenchCluster.freePorts(1).getFirst();
    Process prefect =
        bench
            .prefect(port, "prefect", "server", "start", "--no-ui", "--port", "" + port)
            .redirectOutput(BenchServer.log())
            .start();
    try (BenchServer server = BenchServer.startFrom(bench.build, BenchServer.newDataDir());
        BenchCluster cluster = BenchCluster.startFrom(bench.build, "--bootstrap=" + bootstrap)) {
      Build single = bench.build.with("SIGNALBOX_SERVER", server.afterWarmUp().address());
      Build secured = admin(bench.build, cluster, bootstrap);
      awaitPort(prefect, port);
      List<Figure> figures = new ArrayList<>();
      for (String job : List.of("chain", "mapped")) {
        double[] best =
            best(
                bench.prefect(port, "python", "-c", "import flows; flows.%s()".formatted(job)),
                bench.signalbox(single, job, 50),
                bench.signalbox(secured, job, 50),
                bench.dagster("dagster", "job", "execute", "-f", "flows.py", "-a", job),
                bench.dagster(
                    "python",
                    "-c",
                    "import dagster, flows; flows.%s.execute_in_process(instance=dagster.DagsterInstance.get())"
                        .formatted(job)));
        figures.add(figure("pipeline_" + job, best[1], best[0], 1));
        figures.add(figure("pipeline_" + job + "_cluster", best[2], best[0], 2));
        figures.add(
            beside(
                "pipeline_" + job + "_dagster", best[1], best[3], "Dagster, a process per task"));
        figures.add(
            beside("pipeline_" + job + "_one_process", best[1], best[4], "Dagster in one process"));
      }
      return figures;
    } finally {
      prefect.destroy();
      prefect.waitFor();
      BenchServer.delete(bench.directory);
    }
  }

  static List<Figure> scaling() throws Exception {
    PythonPipelines bench = new PythonPipelines();
    try (BenchServer server = BenchServer.startFrom(bench.build, BenchServer.newDataDir())) {
      Build client = bench.build.with("SIGNALBOX_SERVER", server.afterWarmUp().address());
      seconds(bench.signalbox(client, "mapped", 50));
      double fewMs = 1000 * seconds(bench.signalbox(client, "mapped", 500)) / 500;
      double manyMs = 1000 * seconds(bench.signalbox(client, "mapped", 5000)) / 5000;
      return List.of(
          new Figure(
              "python_map", manyMs, "ms/task", fewMs, "map of 500", "<= 1", manyMs <= fewMs));
    } finally {
      BenchServer.delete(bench.directory);
    }
  }

  private static Figure figure(String name, double ours, double prefect, int aim) {
    return new Figure(name, ours, "s", prefect, "Prefect", "<= " + aim, ours <= aim * prefect);
  }

  private static Figure beside(String name, double ours, double theirs, String baseline) {
    return new Figure(name, ours, "s", theirs, baseline, "none", true);
  }

  /** A client of a secured cluster, whose tasks run as the servers' user. */
  static Build admin(Build build, BenchCluster cluster, Path bootstrap) throws Exception {
    for (BenchServer server : cluster.servers()) {
      server.afterWarmUp();
    }
    BenchServer first = cluster.servers().getFirst();
    String token =
        build.run("auth token create --name=admin --role=admin:* --data-dir=" + first.dataDir());
    Build admin =
        build
            .with("SIGNALBOX_SERVER", first.address())
            .with("SIGNALBOX_TOKEN", token)
            .with("SIGNALBOX_CA_CERT", bootstrap.resolve("ca.crt").toString());
    admin.run("namespace policy set * --user=server");
    return admin;
  }

  private ProcessBuilder signalbox(Build client, String job, int items) throws IOException {
    return in(
        "signalbox", "job, task", MAP, items, client.command(List.of("run", "flows.py:" + job)));
  }

  private ProcessBuilder prefect(int port, String... command) throws IOException {
    command[0] = bin.resolve(command[0]).toString();
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(BenchServer.log());
    builder
        .environment()
        .putAll(
            Map.of(
                "PREFECT_HOME",
                directory.resolve("home").toString(),
                "PREFECT_API_URL",
                "http://127.0.0.1:" + port + "/api",
                "PREFECT_SERVER_ANALYTICS_ENABLED",
                "false",
                "DO_NOT_TRACK",
                "1"));
    return in("prefect", "flow as job, task", MAP, 50, builder);
  }

  private ProcessBuilder dagster(String... command) throws IOException {
    Path home = Files.createDirectories(directory.resolve("dagster-home"));
    Files.writeString(home.resolve("dagster.yaml"), "telemetry: {enabled: false}\n");
    command[0] = bin.resolve(command[0]).toString();
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("DAGSTER_HOME", home.toString());
    return in("dagster", "job, op as task", DAGSTER_MAP, 50, builder);
  }

  /** Writes the project that a command runs in. */
  private ProcessBuilder in(
      String library, String imports, String map, int items, ProcessBuilder command)
      throws IOException {
    Path project = Files.createDirectories(directory.resolve(library + items));
    Files.writeString(
        project.resolve("flows.py"),
        "from %s import %s\nITEMS = %d\n".formatted(library, imports, items) + FLOWS + map);
    return command.directory(project.toFile());
  }

  private static void awaitPort(Process server, int port) throws Exception {
    while (true) {
      try {
        new Socket(InetAddress.getLoopbackAddress(), port).close();
        return;
      } catch (IOException e) {
        if (!server.isAlive()) {
          throw e;
        }
        Thread.sleep(200);
      }
    }
  }

  /** The shortest time of each command, in alternating rounds. */
  private static double[] best(ProcessBuilder... commands) throws Exception {
    double[] best = new double[commands.length];
    Arrays.fill(best, Double.MAX_VALUE);
    for (int round = 0; round < ROUNDS; round++) {
      for (int i = 0; i < commands.length; i++) {
        best[i] = Math.min(best[i], seconds(commands[i]));
      }
    }
    return best;
  }

  private static double seconds(ProcessBuilder command) throws Exception {
    long beganNs = System.nanoTime();
    Build.output(command);
    return (System.nanoTime() - beganNs) / 1e9;
  }
}
