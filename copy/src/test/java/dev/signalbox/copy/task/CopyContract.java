package dev.signalbox.copy.task;

import static dev.signalbox.copy.task.Copies.MEMORY;
import static dev.signalbox.copy.task.Copies.into;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.sql.child.SqlChild;
import dev.signalbox.sql.child.TestDatabase;
import dev.signalbox.sql.database.RejectedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Contract tests for copies, run against each built-in database. */
abstract class CopyContract {
  private static final long SEED = Long.getLong("signalbox.seed", 52);

  @TempDir Path dir;
  Copies copies;
  String url;

  abstract String createDatabase() throws Exception;

  @BeforeEach
  void open() throws Exception {
    copies = new Copies(dir);
    url = createDatabase();
  }

  @AfterEach
  void close() {
    copies.close();
  }

  List<String> sql(String program) throws Exception {
    return copies.sql(url, program);
  }

  void copy(String query, Mode mode, String... keys) throws Exception {
    copies.copy(MEMORY, query, into(url, "t", mode, keys));
  }

  @Test
  void everyTypeSurvivesARoundTripThroughEachOtherDatabase() throws Exception {
    List<String> original =
        copies.sql("default", new GeneratedTable(SEED).sql() + "; from original order by id");
    copies.copy("default", "from original", into(url, "first", Mode.REPLACE));
    copies.copy("default", "from original", into(url, "first", Mode.REPLACE));
    assertThat(copies.log()).doesNotContain("created again");
    for (TestDatabase other : TestDatabase.values()) {
      String second = other.createUrl(dir);
      copies.copy(url, "select * from first", into(second, "second", Mode.MERGE, "id"));
      copies.sql("default", "create or replace table back as from original limit 0");
      copies.copy(second, "select * from second", into("default", "back", Mode.APPEND));
      List<String> back = copies.sql("default", "from back order by id");
      assertThat(back).hasSameSizeAs(original);
      for (int row = 0; row < back.size(); row++) {
        assertThat(back.get(row))
            .as("-Dsignalbox.seed=%d through %s", SEED, other)
            .isEqualTo(original.get(row));
      }
    }
  }

  @Test
  void replaceKeepsKeysDefaultsAndViews() throws Exception {
    sql(
        "create table t (id int primary key, n int default 7); insert into t values (1, 1), (5, 5); create view v as select * from t");
    copy("select 1 as \"ID\"", Mode.REPLACE);
    assertThatThrownBy(() -> copy("select 2 id from range(2)", Mode.REPLACE))
        .hasMessageContaining("SB-COPY-500");
    assertThatThrownBy(() -> copy("select 2 other", Mode.REPLACE))
        .hasMessageContaining("no column \"other\"");
    assertThatThrownBy(() -> copies.copy(MEMORY, "select 1 id", into(url, "v", Mode.REPLACE)))
        .hasMessageContaining("is a view");
    assertThat(sql("select * from v")).containsExactly("[1,7]");
  }

  @ParameterizedTest
  @EnumSource(names = {"REPLACE", "APPEND"})
  void aMissingSchemaIsCreatedUnlessItIsADatabase(Mode mode) throws Exception {
    if (this instanceof DuckDbCopyTest || this instanceof PostgresCopyTest) {
      copies.copy(MEMORY, "select 1 id", into(url, "marts.t", mode));
      assertThat(sql("select * from marts.t")).containsExactly("[1]");
    } else {
      assertThatThrownBy(() -> copies.copy(MEMORY, "select 1 id", into(url, "marts.t", mode)))
          .hasMessageContaining("does not exist");
    }
  }

  @Test
  void replaceFollowsTheColumnsOfTheResult() throws Exception {
    copy("select 1 a", Mode.REPLACE);
    copy("select 1.5::double a", Mode.REPLACE);
    assertThat(copies.log()).contains("created again");
    assertThat(sql("select * from t")).containsExactly("[1.5]");
    copy("select 'x' b where false", Mode.REPLACE);
    assertThat(sql("select b from t")).isEmpty();
  }

  @Test
  void mergeUpdatesAndInserts() throws Exception {
    copy("from (values ('a', 1, 1), ('b', 1, 2)) v(k, j, n)", Mode.MERGE, "k", "j");
    copy("from (values ('A', 1, 3), ('b', 1, 4)) v(k, j, n)", Mode.MERGE, "k", "j");
    copy("select 'a' k, 1 j", Mode.MERGE, "k", "j");
    assertThatThrownBy(() -> copy("select 'a' k, 9 n from range(2)", Mode.MERGE, "k"))
        .hasMessageContaining("[\"a\"] occurs twice");
    assertThatThrownBy(() -> copy("select 9 n", Mode.MERGE, "k"))
        .hasMessageContaining("not a column of the result");
    assertThat(sql("select k, n from t order by n"))
        .containsExactly("[\"a\",1]", "[\"A\",3]", "[\"b\",4]");
  }

  @Test
  void mergeOfSomeColumnsKeepsTheOthers() throws Exception {
    sql(
        "create table t (id int primary key, name varchar(9) not null, n int); insert into t values (1, 'a', 1)");
    copy("select 1 id, 9 n", Mode.MERGE, "id");

    assertThat(sql("select * from t")).containsExactly("[1,\"a\",9]");
  }

  @Test
  void repeatedAppendAddsNothingAndReturnsTheFirstAttemptsOutputs() throws Exception {
    CopySpec spec = into(url, "t", Mode.APPEND);
    copies.copy(url, "select 1 n", spec, "one", Map.of("last", "1"));
    assertThat(copies.copy(url, "select 1 n union select 2", spec, "one", Map.of("last", "2")))
        .isEqualTo(Map.of("last", "1", "rows", "1"));
    copies.copy(url, "select 3 n", spec, "two", Map.of());
    assertThat(sql("select n from t order by n")).containsExactly("[1]", "[3]");
    sql("delete from t");
    copies.copy(url, "select 4 n", spec, "two", Map.of());
    assertThat(sql("select n from t")).containsExactly("[4]");
  }

  @Test
  void tableCanBeItsOwnSource() throws Exception {
    copy("select 1::bigint n", Mode.REPLACE);
    copies.copy(url, "select n + 1 n from t", into(url, "t", Mode.APPEND));
    copies.copy(url, "select n * 10 n from t", into(url, "t", Mode.REPLACE));
    assertThat(sql("select n from t order by n")).containsExactly("[10]", "[20]");
  }

  @Test
  void valueThatWouldChangeIsAnError() throws Exception {
    sql("create table t (i int, d decimal(9,2), f double precision, born date)");
    for (String item :
        List.of(
            "1.5 i",
            "'007' i",
            "'' i",
            "1.234 d",
            "9007199254740993 f",
            "timestamp '2026-01-01 10:00:00' born",
            "'01/02/2026' born")) {
      assertThatThrownBy(() -> copy("select " + item, Mode.APPEND), item)
          .hasMessageContainingAll("SB-COPY-500", "row 1, column");
    }
    copy("select 2.0 i, 1.230 d", Mode.APPEND);
    assertThat(sql("select i, d from t")).containsExactly("[2,1.23]");
  }

  /**
   * Kills the copy after a random delay. The assertions hold for any moment of the kill, so the
   * result does not depend on timing.
   */
  @ParameterizedTest
  @EnumSource(names = {"REPLACE", "APPEND", "MERGE"})
  void killedCopyLeavesTheOldTableOrTheNewOne(Mode mode) throws Exception {
    copies.copy(MEMORY, "select range id, 1 n from range(20000)", into(url, "fresh", Mode.REPLACE));
    sql("create table t (id bigint, n int); create index i on t (id)");
    CopySpec spec = mode == Mode.MERGE ? into(url, "t", mode, "id") : into(url, "t", mode);
    String count = "select count(*), count(n) from t";
    String whole = List.of("[20000,20000]", "[20002,20000]", "[20001,20000]").get(mode.ordinal());
    Random random = new Random(SEED + mode.ordinal());
    long windowMs = 500;
    for (int round = 0; round < Integer.getInteger("signalbox.kills", 2); round++) {
      sql("delete from t; insert into t values (-1, null), (0, null)");
      CopyOrder order = new CopyOrder(spec, "round" + round, Map.of());
      SqlChild child =
          SqlChild.Setup.in(dir)
              .datasource(url)
              .env(Map.of(CopyOrder.SETTING, order.encode()))
              .start("select 1; select * from fresh");
      assertThat(child.awaitEnd().exitCode()).isZero();
      child.process.waitFor(random.nextLong(windowMs), TimeUnit.MILLISECONDS);
      child.process.destroyForcibly().waitFor();
      String left = sql(count).getFirst();
      assertThat(left).isIn("[2,0]", whole);
      windowMs = left.equals(whole) ? windowMs / 2 + 1 : windowMs * 2;
      copies.copy(url, "select * from fresh", spec, order.id(), Map.of());
      assertThat(sql(count)).containsExactly(whole);
    }
  }

  @Test
  void csvKeepsTheTypesOfTheTableThatItReplaces() throws Exception {
    sql("create table t (zip text, price decimal(10,2))");
    Files.writeString(dir.resolve("a.csv"), "zip,price\n12345,1.25\n");
    Files.writeString(dir.resolve("b.csv"), "zip,price\nx,N/A\n");

    copies.load("a.csv", url, "t", Mode.REPLACE);

    assertThatThrownBy(() -> copies.load("b.csv", url, "t", Mode.REPLACE))
        .hasMessageContaining("is not a number");
    assertThat(sql("select * from t")).containsExactly("[\"12345\",1.25]");
  }

  @Test
  void emptyFirstLoadDoesNotTurnNumericColumnsIntoText() throws Exception {
    String source = TestDatabase.SQLITE.createUrl(dir);
    CopySpec spec = into(url, "t", Mode.APPEND);
    copies.sql(source, "create table s (price decimal(10,2), born date, note text)");

    assertThatThrownBy(() -> copies.copy(source, "select price * 2 twice from s", spec))
        .hasMessageContainingAll("SB-COPY-400", "\"twice\"");
    copies.copy(source, "select * from s", spec);
    copies.sql(source, "insert into s values (9.5, '2026-01-01', 'a'), (100.5, null, null)");
    copies.copy(source, "select * from s", spec);

    assertThat(copies.log()).doesNotContain("as text");
    assertThat(sql("select max(price) from t")).containsExactly("[100.5]");
  }

  @Test
  void sumsAndMoneyAreNumbers() throws Exception {
    copy(
        "select sum(x) s, (x + 0.25)::decimal(18,2) m from (values (9), (100)) v(x) group by x",
        Mode.REPLACE);

    assertThat(sql("select max(s), max(m) from t")).containsExactly("[100,100.25]");
  }

  @Test
  void laterAverageMayHaveMoreDigits() throws Exception {
    String source = TestDatabase.POSTGRES.createUrl(dir);

    copies.copy(source, "select 30.0 / 2 a", into(url, "t", Mode.APPEND));
    copies.copy(source, "select 1.0 / 3 a", into(url, "t", Mode.APPEND));

    assertThat(sql("select min(a) from t").getFirst()).contains("0.33333333333333333333");
  }

  void load(String text, Mode mode) throws Exception {
    Files.writeString(dir.resolve("a.csv"), text);
    copies.load("a.csv", url, "t", mode);
  }

  @Test
  void replaceKeepsATableThatTheValuesFit() throws Exception {
    sql("create table t (n bigint, note varchar(9), loaded int default 7)");
    copy("select unnest([3, null])::double n, 5 note", Mode.REPLACE);
    assertThat(sql("select * from t where n > 0")).containsExactly("[3,\"5\",7]");
    assertThatThrownBy(() -> copy("select 0.5::double n", Mode.REPLACE))
        .hasMessageContainingAll("row 1, column \"n\"", "\"0.5\" would be rounded");
    assertThatThrownBy(() -> copy("select 1 n, 2 other", Mode.REPLACE))
        .hasMessageContaining("no column \"other\"");
    copy("select null::text n where false", Mode.REPLACE);
    copy("select 4 n", Mode.APPEND);
    assertThat(sql("select * from t")).containsExactly("[4,null,7]");
  }

  @Test
  void replaceWidensATableThatACopyCreated() throws Exception {
    load("zip,price\n01067,10\n", Mode.REPLACE);
    load("zip,price\n12345,10.5\n", Mode.REPLACE);
    assertThat(sql("select * from t")).containsExactly("[\"12345\",10.5]");
    assertThatThrownBy(() -> load("zip,price\n1,N/A\n", Mode.REPLACE))
        .hasMessageContainingAll("line 2, column \"price\"", "is not a number")
        .hasMessageNotContaining("query");
    sql("drop table t");
    copy("select 1.25::decimal(4,2) d, 1 id", Mode.REPLACE);
    copy("select 1234.25::decimal(12,2) d, 1 id", Mode.REPLACE);
    assertThat(sql("select d from t")).containsExactly("[1234.25]");
  }

  @Test
  void widenedTableKeepsItsIndexAndItsView() throws Exception {
    copy("select 1 id, 2 n", Mode.REPLACE);
    sql("create unique index i on t (id); create view v as select id from t");
    copy("select 1 id, 2 n, 'a' note", Mode.REPLACE);
    assertThat(sql("select note from t")).containsExactly("[\"a\"]");
    assertThatThrownBy(() -> copy("select 1 id, 2 n from range(2)", Mode.REPLACE))
        .hasMessageContaining("SB-COPY-500");
    assertThatThrownBy(() -> copy("select 1 renamed, 2 n, 'a' note", Mode.REPLACE))
        .hasMessageContaining("no column \"renamed\"");
    assertThat(sql("select * from v")).containsExactly("[1]");
  }

  /**
   * A copy infers column types from its first 10,000 rows. Here the only fraction is in row 11,999,
   * so the inferred integer type must be revised.
   */
  @ParameterizedTest
  @EnumSource(names = {"REPLACE", "APPEND", "MERGE"})
  void lateValuesStillDecideTheTypesOfANewTable(Mode mode) throws Exception {
    String source = TestDatabase.SQLITE.createUrl(dir);
    String query =
        "with recursive r(id) as (select 1 union all select id + 1 from r where id < 12000)"
            + " select id, iif(id = 11999, 0.5, 1) n from r";
    copies.copy(
        source, query, mode == Mode.MERGE ? into(url, "t", mode, "id") : into(url, "t", mode));
    assertThat(sql("select count(*), min(n) from t")).containsExactly("[12000,0.5]");
  }

  @Test
  void lateLinesOfAFileDecideItsTypesToo() throws Exception {
    String lines = ("1," + "x".repeat(100) + "\n").repeat(3000);
    load("n,s\n" + lines + "0.5,y\n", Mode.APPEND);
    assertThat(sql("select count(*), min(n) from t")).containsExactly("[3001,0.5]");
    assertThatThrownBy(() -> load("n,s\n" + lines + "1,2,3\n", Mode.REPLACE))
        .hasMessageContaining("line 3002: expected 2 fields");
    assertThat(sql("select count(*) from t")).containsExactly("[3001]");
  }

  @Test
  void failureOfEitherSideWhileRowsStreamChangesNothing() throws Exception {
    sql("create table t (n smallint not null); insert into t values (7)");
    String source = TestDatabase.POSTGRES.createUrl(dir);
    String rows = " n from generate_series(1, 90000) i";
    CopySpec spec = into(url, "t", Mode.REPLACE);
    assertThatThrownBy(() -> copies.copy(source, "select 1 / (30000 - i)" + rows, spec))
        .isInstanceOf(SQLException.class)
        .hasMessageContaining("division by zero");
    assertThatThrownBy(() -> copies.copy(source, "select (i / 30000) * 0.5" + rows, spec))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("row 30000, column \"n\"");
    assertThatThrownBy(
            () -> copies.copy(source, "select nullif(i / 30000, 1)::smallint" + rows, spec))
        .isInstanceOf(RejectedException.class);
    assertThat(sql("select n from t")).containsExactly("[7]");
  }

  @Test
  void largeTableCanBeItsOwnSource() throws Exception {
    copy("select range::int n from range(15000)", Mode.REPLACE);
    sql("create index i on t (n)");
    copies.copy(url, "select n + 0.0 n from t", into(url, "t", Mode.APPEND));
    copies.copy(url, "select n, 'a' note from t", into(url, "t", Mode.REPLACE));
    assertThat(sql("select count(*), max(n), count(note) from t"))
        .containsExactly("[30000,14999,30000]");
  }

  @Test
  void outputColumnSetsTaskOutputsAndIsNotCopied() throws Exception {
    SqlChild.Setup setup =
        SqlChild.Setup.in(dir)
            .env(
                Map.of(
                    CopyOrder.SETTING,
                    new CopyOrder(into(url, "t", Mode.REPLACE), "", Map.of()).encode()));
    assertThat(setup.run("select id, id \"values.last\" from range(3) r(id)").stderr())
        .contains("max(id) OVER ()");
    setup.run("select id, max(id) over () \"values.last\" from range(2) r(id)");
    assertThat(dir.resolve("values")).hasContent("last=1\nrows=2");
    assertThat(sql("select * from t order by id")).containsExactly("[0]", "[1]");
  }
}
