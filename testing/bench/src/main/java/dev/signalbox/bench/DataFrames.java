package dev.signalbox.bench;

import java.nio.file.Path;
import java.util.List;

/** Times loading a million rows into pandas, compared with SQLFlow's released client. */
final class DataFrames {
  private static final int TRIES = 5;
  private static final int SPEEDUP_AIM = 50;
  private static final String QUERY =
      "select i as id, i % 1000 as shop, i / 7 as amount, 'item ' || i as item,"
          + " timestamp '2026-01-01' + to_seconds(i) as sold from range(1000000) r(i);";

  private DataFrames() {}

  static List<Figure> all() throws Exception {
    Path client = environment("python/testing/make-environment", "testing/e2e/target/pytest");
    Path sqlflow =
        environment("testing/e2e/python/make-clients", "testing/e2e/target/python")
            .resolve("sqlflow");
    try (BenchServer server = BenchServer.start(BenchServer.newDataDir())) {
      double ours = seconds(client, "signalbox", server, TRIES);

      // SQLFlow's client takes minutes, so it runs once, on the already warm server.
      double released = seconds(sqlflow, "sqlflow", server, 1);
      return List.of(
          new Figure(
              "to_pandas_sqlflow",
              released,
              "s",
              ours,
              "the Python client",
              ">= " + SPEEDUP_AIM,
              released >= SPEEDUP_AIM * ours));
    }
  }

  static Path environment(String script, String directory) throws Exception {
    Path path = BenchServer.root().resolve(directory);
    Models.execute(BenchServer.root().resolve(script).toString(), path.toString());
    return path;
  }

  private static double seconds(Path environment, String client, BenchServer server, int tries)
      throws Exception {
    String output =
        Models.execute(
            environment.resolve("bin/python").toString(),
            BenchServer.root().resolve("testing/bench/to_pandas.py").toString(),
            client,
            server.address(),
            Integer.toString(tries),
            QUERY);
    return Double.parseDouble(output.lines().toList().getLast());
  }
}
