package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.sql.child.SqlChild.Result;
import dev.signalbox.sql.child.SqlChild.Setup;
import dev.signalbox.sql.database.DuckDbStatements;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.Splitter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TO TRAIN and similar statements in a SQL process without the ml extension. */
@Tag("slow")
final class ExtendedStatementsTest {
  @TempDir Path dir;

  @Test
  void anInvalidStatementIsReportedBeforeAnythingRuns() throws Exception {
    Result result =
        Setup.in(dir).run("create table t (a int);\nselect a from t\n  to explain m with sed=1;");
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.frames()).isEmpty();
    assertThat(result.stderr())
        .isEqualTo(
            """
            SB-SQL-411: statement 2 is invalid at line 3, column 21: unknown attribute "sed". Did you mean "seed"?
              3 |   to explain m with sed=1;
                |                     ^
            No statement of the program was run.
            """);
  }

  @Test
  void aBuildWithoutMlRunsNothing() throws Exception {
    // Passing any JVM option makes the fixture start the SQL process from this module's class path,
    // which lacks the ml extension.
    Result result = Setup.in(dir).run("select 1; show train m", "-Xshare:auto");
    assertThat(result.frames()).isEmpty();
    assertThat(result.stderr()).startsWith("SB-SQL-501: this installation cannot run extended");
  }

  @Test
  void aSessionContinuesAfterAnInvalidStatement() throws Exception {
    SqlChild session = Setup.in(dir).session();
    try {
      assertThat(session.ask("select 1 to explain m usnig x").stderr())
          .contains("SB-SQL-410", "line 1, column 23", "Did you mean \"USING\"?");
      assertThat(session.ask("select 1").exitCode()).isZero();
    } finally {
      session.process.getOutputStream().close();
      session.finish();
    }
  }

  @Test
  void onlyWritingStatementsLockTheDefaultDatabaseExclusively() {
    String program =
        """
        show train m;
        select 1 to explain m;
        select 1 to explain m into t;
        select 1 to predict t.c using m;
        select 1 to run image;
        """;
    assertThat(Splitter.split(program, Dialect.DUCKDB).statements())
        .map(DuckDbStatements::looksLikeQuery)
        .containsExactly(true, true, false, false, false);
  }
}
