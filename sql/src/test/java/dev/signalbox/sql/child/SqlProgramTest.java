package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.SqlChild.Result;
import dev.signalbox.sql.child.SqlChild.Setup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
class SqlProgramTest {
  @TempDir Path dir;

  @Test
  void statementsRunInOrderAndEachReportsItsOutcome() throws Exception {
    Result result =
        Setup.in(dir)
            .run(
                """
                create table t (a int, b varchar);
                insert into t values (1, 'x'), (2, null);
                -- the rows
                select a, b from t order by a;
                """);

    assertThat(result.stderr()).isEmpty();
    assertThat(result.exitCode()).isZero();
    assertThat(result.ends()).extracting(Frame.StatementEnd::statement).containsExactly(1, 2, 3);
    assertThat(result.ends()).extracting(Frame.StatementEnd::rows).containsExactly(-1L, 2L, 2L);
    assertThat(result.ends()).allSatisfy(end -> assertThat(end.error()).isEmpty());
    assertThat(result.ends()).allSatisfy(end -> assertThat(end.durationNs()).isPositive());
    assertThat(result.all(Frame.Head.class))
        .containsExactly(
            new Frame.Head(
                3,
                List.of(
                    new Frame.Column("a", "INTEGER", "INTEGER"),
                    new Frame.Column("b", "VARCHAR", "VARCHAR"))));
    assertThat(result.rows(3))
        .containsExactly(
            List.of(new Value.Int(1), Value.Text.of("x")),
            List.of(new Value.Int(2), Value.Null.NULL));
  }

  @Test
  void columnsWithTheValuesPrefixBecomeTaskOutputs() throws Exception {
    Path values = dir.resolve("values");
    Result result =
        Setup.in(dir)
            .run(
                """
                select 1 as "values.rows", 'not this' as b;
                select count(*) as "values.rows", max(i) / 2 as "values.half" from range(4) t(i);
                select 'shop ' || i as "values.shops" from range(3) t(i);
                select list(i) as "values.list", null as "values.none" from range(2) t(i);
                select i as "values.empty" from range(0) t(i);
                """);
    assertThat(result.stderr()).isEmpty();
    assertThat(Files.readAllLines(values))
        .containsExactly(
            "empty=", "half=1.5", "list=0,1", "none=", "rows=4", "shops=shop 0,shop 1,shop 2");
    Files.delete(values);

    assertThat(handsOn("select i as \"values.a\" from range(500000) t(i)"))
        .contains("3000000 bytes");
    assertThat(handsOn("select e'a\\nb' as \"values.a\"")).contains("has a line break");
    assertThat(handsOn("select 'a'::blob as \"values.a\"")).contains("is binary");
    assertThat(handsOn("select 1 as \"values.a\"; select error('no')")).contains("no");
    assertThat(values).doesNotExist();
  }

  private String handsOn(String program) throws Exception {
    Result result = Setup.in(dir).run(program);
    assertThat(result.exitCode()).isOne();
    return result.stderr();
  }

  @Test
  void aFetchErrorReportsItsCause() throws Exception {
    Setup setup = Setup.in(dir);
    String fails = "select %s,\ncase when i = 900 then error('boom') end from range(9000000) t(i)";
    assertThat(setup.run("create sequence s").exitCode()).isZero();

    assertThat(setup.run(fails.formatted("1")).stderr()).contains("Invalid Input Error: boom");
    assertThat(setup.run(fails.formatted("nextval('s')")).stderr())
        .contains("Invalid Input Error: boom");
  }

  @Test
  void aQueryThatChangesSomethingDoesSoOnce() throws Exception {
    Setup setup = Setup.in(dir).setup("create temp table mine as select 7 as n");
    assertThat(setup.run("create sequence s").exitCode()).isZero();

    Result result = setup.run("from mine; select nextval('s'); from mine; select nextval('s')");

    assertThat(result.ends()).hasSize(4);
    assertThat(result.all(Frame.Rows.class))
        .flatExtracting(Frame.Rows::rows)
        .containsExactly(
            List.of(new Value.Int(7)),
            List.of(new Value.Int(1)),
            List.of(new Value.Int(7)),
            List.of(new Value.Int(2)));
    assertThat(result.stderr()).isEmpty();
  }

  @Test
  void aStatementWithoutOutputHasNoResult() throws Exception {
    Result result =
        Setup.in(dir).run("checkpoint; pragma enable_profiling; select true as \"Success\"");

    assertThat(result.all(Frame.Head.class)).extracting(Frame.Head::statement).containsExactly(3);
  }

  @Test
  void storedDataIsVisibleToTheNextProgram() throws Exception {
    assertThat(Setup.in(dir).run("create table t as select 7 as n").exitCode()).isZero();

    assertThat(Setup.in(dir).run("from t").rows(1)).containsExactly(List.of(new Value.Int(7)));
  }

  @Test
  void anErrorIsShownInTheUsersOwnTextAndEndsTheProgram() throws Exception {
    Result result =
        Setup.in(dir)
            .run(
                """
                select 1;

                -- é comment
                select 'é',
                \t1 + nope from range(3);
                select 3;
                """);

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.ends()).hasSize(2);
    Frame.StatementEnd end = result.ends().getLast();
    assertThat(end.statement()).isEqualTo(2);
    assertThat(end.error())
        .startsWith("Binder Error: Referenced column \"nope\" not found")
        .doesNotContain("LINE");
    assertThat(end.sqlState()).isEqualTo("42000");
    assertThat(result.stderr())
        .startsWith("SB-SQL-422: statement 2 failed at line 5, column 6: Binder Error: Referenced")
        .contains("\n  5 | \t1 + nope from range(3);\n    | \t    ^\n")
        .endsWith("The statements after it did not run.\n");
  }

  @Test
  void anErrorFarIntoALongLineIsFound() throws Exception {
    String columns = "'" + "x".repeat(300) + "' as a, ";
    Result result = Setup.in(dir).run("select " + columns + "nope, " + "'y' as z");

    assertThat(result.stderr()).contains("at line 1, column " + (8 + columns.length()) + ":");
    List<String> lines = result.stderr().lines().toList();
    int caret = lines.get(2).indexOf('^');
    assertThat(lines.get(1).substring(caret)).startsWith("nope,");
  }

  @Test
  void errorPositionIsCorrectAfterCharactersOfAnyWidth() throws Exception {
    assertThat(Setup.in(dir).run("select 1; select '日本é', nope").stderr())
        .contains("at line 1, column 25:");
    // With emoji, DuckDB's driver garbles the error message and drops its position marker. The
    // position is still found, because the unknown name occurs only once in the line.
    assertThat(Setup.in(dir).run("select 1;\nselect '😀', \"no😀pe\"").stderr())
        .contains("failed at line 2, column 13: Binder Error: Referenced column \"no😀pe\"")
        .doesNotContain("LINE");
    assertThat(Setup.in(dir).run("select 1;\nselect '😀 nope', nope").stderr())
        .contains("failed at line 2, column 18: Binder Error")
        .doesNotContain("LINE");
  }

  @Test
  void syntaxErrorsAndErrorsWithoutAPositionShareOneFormat() throws Exception {
    Result syntax = Setup.in(dir).run("selec 1");
    assertThat(syntax.stderr()).contains("at line 1, column 1: Parser Error").contains("| ^");
    assertThat(syntax.ends().getFirst().sqlState()).isEqualTo("42601");

    Result noPlace =
        Setup.in(dir).run("create table u (i int primary key); insert into u values (1),\n(1)");
    assertThat(noPlace.stderr())
        .startsWith("SB-SQL-422: statement 2 failed at line 1: Constraint Error")
        .doesNotContain("^")
        .doesNotContain("did not run");
    assertThat(noPlace.ends().getLast().sqlState()).isEqualTo("23000");
  }

  @Test
  void paramsAreNeverInterpretedAsSql() throws Exception {
    String nasty = "it's \"x\"'); drop table t; -- \\ \n{1,2} é";
    Result result =
        Setup.in(dir)
            .params(Map.of("who", nasty, "odd\"name", "y", "n", "42"))
            .run("select getvariable('who'), getvariable('odd\"name'), getvariable('n')::int + 1");

    assertThat(result.rows(1))
        .containsExactly(List.of(Value.Text.of(nasty), Value.Text.of("y"), new Value.Int(43)));
  }

  @Test
  void anUnknownDataSourceIsNamedButNotItsPassword() throws Exception {
    Result result = Setup.in(dir).datasource("jdbc:oracle:thin:scott/tiger@host").run("select 1");

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.frames()).isEmpty();
    assertThat(result.stderr())
        .startsWith(
            "SB-SQL-404: no driver for the data source oracle:…: put the jar of a JDBC driver")
        .doesNotContain("tiger");
  }

  @Test
  void duckDbUrlsOpenMemoryAndFiles() throws Exception {
    Setup setup = Setup.in(dir);

    assertThat(setup.datasource("duckdb::memory:").run("select 1").exitCode()).isZero();
    Setup file = setup.datasource("jdbc:duckdb:own.db");
    assertThat(file.run("create table t as select 5 as n").exitCode()).isZero();
    assertThat(file.run("from t").rows(1)).containsExactly(List.of(new Value.Int(5)));
    assertThat(dir.resolve("own.db")).exists();
    assertThat(dir.resolve("d/default.duckdb")).doesNotExist();
  }

  @Test
  void aFileThatIsNoDatabaseIsRejectedClearly() throws Exception {
    Files.writeString(dir.resolve("x.db"), "no database".repeat(1_000));

    Result result = Setup.in(dir).datasource("duckdb:x.db").run("select 1");

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.stderr()).startsWith("SB-SQL-503: cannot open the DuckDB database x.db: ");
  }

  @Test
  void anEmptyProgramSucceeds() throws Exception {
    Result result = Setup.in(dir).run("-- nothing to do\n;\n");

    assertThat(result.exitCode()).isZero();
    assertThat(result.frames()).isEmpty();
  }

  @Test
  void anInvalidTaskOrderFileIsRejected() throws Exception {
    Path order = dir.resolve("order");
    Files.writeString(order, "\u0007 no order");

    Result result = SqlChild.ofOrder(order, dir, Map.of()).finish();

    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.stderr()).startsWith("SB-SQL-400: cannot read the SQL request ");
  }

  @Test
  void aRowTooLongForAFrameComesWhole() throws Exception {
    Result result = Setup.in(dir).run("select repeat('é', 2000000) as t, range(200000) as l");

    assertThat(result.exitCode()).isZero();
    List<Value> row = result.rows(1).getFirst();
    assertThat(row.getFirst()).isEqualTo(Value.Text.of("é".repeat(2_000_000)));
    assertThat(((Value.Array) row.get(1)).values())
        .hasSize(200_000)
        .endsWith(new Value.Int(199_999));
  }

  @Test
  void statementsAutocommitUnlessTheProgramBeginsATransaction() throws Exception {
    Result result =
        Setup.in(dir)
            .run(
                "create table t (i int); insert into t values (1); begin; insert into t values"
                    + " (2); rollback; begin; insert into t values (3); commit; from t order by i");

    assertThat(result.rows(9))
        .containsExactly(List.of(new Value.Int(1)), List.of(new Value.Int(3)));
  }

  @Test
  void anErrorWhileFetchingHasItsOwnMessageAndPosition() throws Exception {
    String rows = "create table t as from range(700000) r(i);\n";
    String query = "select 1 as a,\n  cast(if(i > 600000, 'x' || i, '1') as int) from t";

    Result result = Setup.in(dir).run(rows + query);

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.rows(2)).hasSizeBetween(1, 600_001);
    assertThat(result.stderr())
        .contains("statement 2 failed at line 3, column 3")
        .contains("Could not convert string 'x6")
        .contains("cast(if(i > 600000");
    assertThat(result.ends().getLast().sqlState()).isEqualTo("22018");
  }

  @Test
  void inATransactionAnErrorHasItsMessage() throws Exception {
    String program = "begin; create table t as select 'x' as x; select x::int from t, range(%d)";

    assertThat(handsOn(program.formatted(10))).contains("Could not convert string 'x'");
    assertThat(handsOn(program.formatted(9_000_000))).contains("Could not convert string 'x'");
  }
}
