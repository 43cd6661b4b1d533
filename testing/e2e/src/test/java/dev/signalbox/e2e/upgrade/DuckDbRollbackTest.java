package dev.signalbox.e2e.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Release 0.3.0, which has DuckDB 1.5, opens the databases that this build writes. */
@Tag("slow")
@Tag("legacy")
@Timeout(900)
class DuckDbRollbackTest {
  private static final String WRITE =
      """
      copy (select '2020-01-01'::timestamptz_ns as seen) to 'f.parquet';
      create table t as select range as i, null as n, seen from range(1000), 'f.parquet';
      create index by_i on t (i);
      create view v as select list_transform([i], x -> x + 1)[1] as i, (1, 2) as r, seen from t;
      """;
  private static final String READ = "select sum(i), max(year(seen)) from v";
  private static final String ANSWER = "500500,2020";

  @TempDir Path temp;

  @Test
  void theOldReleaseOpensNewAndChangedDatabases() throws Exception {
    Shell.Result build =
        Shell.run("\"$0\" release-build 0.3.0", Launcher.root().resolve("dev").toString());
    assertThat(build.exitCode()).as(build.output()).isZero();
    Path release = Path.of(build.output().lines().toList().getLast(), "bin/signalbox");
    try (TestServer old = TestServer.spawnRelease(release, temp.resolve("old"));
        TestServer current = TestServer.spawn(temp.resolve("new"))) {
      sql(old, file("existing"), "create table earlier (i int)");
      sql(current, file("existing"), WRITE);
      sql(current, file("created"), WRITE);
      sql(current, "default", "attach 'attached.db'; use attached;" + WRITE);
      // Leaves the write-ahead log behind, as a killed program does.
      sql(current, "default", "pragma disable_checkpoint_on_shutdown;" + WRITE);
      Path databases = Files.createDirectories(old.dataDir().resolve("duckdb"));
      for (String name : List.of("default.duckdb", "default.duckdb.wal")) {
        Files.copy(current.dataDir().resolve("duckdb").resolve(name), databases.resolve(name));
      }

      for (String source :
          List.of("default", file("existing"), file("created"), file("attached"))) {
        assertThat(sql(old, source, READ)).as(source).contains(ANSWER);
      }
    }
  }

  private String file(String name) {
    return "duckdb:" + temp.resolve(name + ".db");
  }

  private String sql(TestServer server, String source, String program) throws Exception {
    Launcher.Result result =
        Launcher.runIn(
            temp,
            "sql",
            "--server",
            server.address(),
            "--datasource",
            source,
            "--output",
            "csv",
            "-e",
            program);
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }
}
