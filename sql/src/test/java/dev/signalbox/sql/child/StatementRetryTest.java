package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.SqlChild.Result;
import dev.signalbox.sql.child.SqlChild.Setup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class StatementRetryTest {
  private static final List<Value> ONE = List.of(new Value.Int(1));
  private static final String HIDDEN_WRITE =
      "is not retried: it writes through a view or a function";

  @TempDir Path dir;

  @Test
  void theProgramContinuesInItsSessionAfterARetry() throws Exception {
    SqlChild child =
        Setup.in(dir)
            .startRetrying(
                "create temp table t as select 1 a; select a from t, 'late.csv'; create table u (n int)",
                100,
                500);
    child.awaitStderr("statement 2 failed, try 1 of 101");
    Files.move(Files.writeString(dir.resolve("draft"), "b\n2\n"), dir.resolve("late.csv"));
    Result result = child.finish();
    assertThat(result.exitCode()).as(result.stderr()).isZero();
    assertThat(result.rows(2)).containsExactly(ONE);
    assertThat(result.ends()).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          create table t as from 'absent.csv' | it is not a read-only query
          begin; from 'absent.csv'            | it may be part of a transaction
          """)
  void writesAndTransactionsAreNotRetried(String program, String reason) throws Exception {
    assertThat(failure(Setup.in(dir), program)).contains(reason).doesNotContain("try 1");
  }

  @Test
  void aQueryThatReturnedRowsIsNotRetried() throws Exception {
    assertThat(failure(postgres("retry_rows"), "select 1 / (50 - n) from generate_series(1, 99) n"))
        .contains("it has already returned rows")
        .doesNotContain("try 1");
  }

  @Test
  void cancellingEndsTheDelay() throws Exception {
    SqlChild child = Setup.in(dir).startRetrying("from 'absent.csv'", 1, 600_000);
    child.awaitStderr("try 1 of 2");
    child.process.toHandle().destroy();
    assertThat(child.finish().ends().getLast().error()).isEqualTo("cancelled");
  }

  @Test
  void duckDbDoesNotRepeatAWriteInAMacro() throws Exception {
    assertThat(
            failure(
                Setup.in(dir),
                "create sequence s; create macro f() as nextval('s'); select error('drew ' || f())"))
        .contains(HIDDEN_WRITE, "drew 1")
        .doesNotContain("drew 2");
  }

  @Test
  void postgresDoesNotRepeatAWriteInAView() throws Exception {
    Setup postgres = postgres("retry_view");
    assertThat(
            failure(
                postgres,
                "create sequence s; create view v as select nextval('s') n; select n / 0 from v"))
        .contains(HIDDEN_WRITE);
    assertThat(postgres.run("select last_value from s").rows(1)).containsExactly(ONE);
  }

  @Test
  void postgresCommitsWritesAfterARetry() throws Exception {
    Setup postgres = postgres("retry_late");
    SqlChild child =
        postgres.startRetrying("select sign(n) from late; insert into late values (1)", 100, 1000);
    child.awaitStderr("try 1 of 101");
    postgres.run("create table late (n int)");
    assertThat(child.finish().exitCode()).isZero();
    assertThat(postgres.run("select n from late").rows(1)).containsExactly(ONE);
  }

  @Test
  void postgresFunctionsAreNotTrustedWithDblink() throws Exception {
    assertThat(failure(postgres("retry_dblink"), "create extension dblink; select pay()"))
        .contains("it calls a function that may write")
        .doesNotContain("try 1");
  }

  @Test
  void mariaDbDoesNotRepeatAWriteThatCannotBeRolledBack() throws Exception {
    Setup maria =
        Setup.in(dir)
            .datasource(
                "mariadb://tester:%s@localhost:%d/test"
                    .formatted(RealServers.MARIA_DB_PASSWORD, RealServers.mariaDbPort()));
    String program =
        """
        create table payments (n int) engine = MyISAM;
        create function pay() returns int
          begin insert into payments values (1); signal sqlstate '45000'; return 1; end;
        select pay()
        """;
    assertThat(failure(maria, program)).contains(HIDDEN_WRITE);
    assertThat(maria.run("select n from payments").rows(1)).containsExactly(ONE);
  }

  private Setup postgres(String database) throws Exception {
    String server = "postgresql://localhost:" + RealServers.postgresPort() + "/";
    try (var admin = DriverManager.getConnection("jdbc:" + server + "postgres?user=postgres");
        var statement = admin.createStatement()) {
      statement.execute("create database " + database);
    }
    return Setup.in(dir).datasource(server + database + "?user=postgres");
  }

  private static String failure(Setup setup, String program) throws Exception {
    Result result = setup.startRetrying(program, 2, 0).finish();
    assertThat(result.exitCode()).as(result.stderr()).isEqualTo(1);
    return result.stderr();
  }
}
