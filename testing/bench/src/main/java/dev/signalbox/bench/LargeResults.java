package dev.signalbox.bench;

import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Times moving a million rows into pandas, CSV and another table, with and without Signalbox. */
final class LargeResults {
  private static final String QUERY =
      "select i::bigint as id, (i %% 1000)::int as k, i * 1.5::float8 as x, 'row ' || i as s,"
          + " timestamp '2026-01-01' + i * interval '1 second' as t from generate_series(1, %d) g(i)";

  private LargeResults() {}

  static List<Figure> all() throws Exception {
    String python =
        DataFrames.environment("python/testing/make-environment", "testing/e2e/target/pytest")
            + "/bin/python";
    String postgres = System.getenv().getOrDefault("SIGNALBOX_BENCH_POSTGRES", "");
    if (!postgres.isEmpty()) {
      Models.execute(python, "-m", "pip", "install", "-q", "adbc-driver-postgresql");
    }
    List<Figure> figures = new ArrayList<>();
    try (BenchServer server = BenchServer.start(BenchServer.newDataDir()).afterWarmUp()) {
      Path root = BenchServer.root();
      Models.execute(
              python,
              root + "/testing/bench/rows.py",
              root + "/bin/signalbox",
              server.address(),
              QUERY.formatted(1_000_000),
              postgres)
          .lines()
          .forEach(line -> figures.add(figure(line.split(" ", -1))));
      double[] before = peakMb(server, 1_000_000);
      double[] after = peakMb(server, 10_000_000);
      for (int i = 0; i < 2; i++) {
        String name = i == 0 ? "ten_million_rows_server" : "ten_million_rows_sql";
        figures.add(
            new Figure(
                name,
                after[i],
                "MB",
                before[i],
                "the peak with a million",
                "<= 1.1",
                after[i] <= 1.1 * before[i]));
      }
    }
    return figures;
  }

  private static Figure figure(String[] words) {
    double ours = Double.parseDouble(words[1]);
    double peer = Double.parseDouble(words[2]);
    double aim = words[0].startsWith("duckdb") ? 2 : 1.5;
    return new Figure(
        words[0],
        1000 * ours,
        "ms",
        1000 * peer,
        "without Signalbox",
        "<= " + aim,
        ours <= aim * peer);
  }

  /** The peak resident memory of the server and of a SQL process while a result is fetched. */
  private static double[] peakMb(BenchServer server, int rows) {
    String token = server.blocking().run(SqlPrograms.sql(QUERY.formatted(rows))).getToken();
    FetchResponse page = FetchResponse.newBuilder().setToken(token).build();
    double sql = 0;
    while (!page.getEnd()) {
      page =
          server
              .blocking()
              .fetch(
                  FetchRequest.newBuilder().setToken(page.getToken()).setArrowRows(true).build());
      for (ProcessHandle process : Models.sqlProcesses(server)) {
        sql = Math.max(sql, Models.peakBytes(process));
      }
    }
    SqlPrograms.toEnd(server, page.getToken());
    return new double[] {
      Models.peakBytes(ProcessHandle.of(server.pid()).orElseThrow()) / 1e6, sql / 1e6
    };
  }
}
