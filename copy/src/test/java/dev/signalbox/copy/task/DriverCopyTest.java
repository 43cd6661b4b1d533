package dev.signalbox.copy.task;

import static dev.signalbox.copy.task.Copies.MEMORY;
import static dev.signalbox.copy.task.Copies.into;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.copy.table.DriverLoad;
import dev.signalbox.copy.table.TypedRows;
import dev.signalbox.core.dataset.ReplicaOrder;
import dev.signalbox.core.job.Check;
import dev.signalbox.core.job.CopyOptions;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.job.ReplicaOptions;
import dev.signalbox.core.job.Replication;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.rows.sql.CopySettings;
import dev.signalbox.sql.database.Database;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies into H2, as an unknown database and as the vendors for which no emulator exists. */
@Tag("integration")
class DriverCopyTest {
  private static final String TABLE =
      """
      create table t (id int, "a b" text, amount int, r double, d decimal(12, 2), dt date, ts timestamp, b blob);
      insert into t values
        (1, 'O''Brien \\ ? é😀', 10, 0.1, 1234567890.12, '1950-02-28', '2024-03-10 02:30:00.123456', '\\xFF\\x00'),
        (2, null, null, null, null, null, null, null);
      insert into t (id, amount) select i, i from range(3, 300) r(i)
      """;

  @TempDir Path dir;
  private Copies copies;

  @BeforeEach
  void open() throws Exception {
    copies = new Copies(dir);
    copies.drivers = RecordingDriver.install(dir).toString();
  }

  @AfterEach
  void close() {
    copies.close();
  }

  private String url(String kind) {
    return "jdbc:" + kind + ":" + dir.resolve("db");
  }

  private static CopySpec loose(String url, String table, Mode mode) {
    return new CopySpec("", url, table, mode, List.of(), "", false);
  }

  private String sent() throws Exception {
    return Files.readString(dir.resolve("db.sql")).replaceAll("(?i)signalbox_stage_\\w+", "S");
  }

  @ParameterizedTest
  @ValueSource(strings = {"other", "sqlserver", "oracle", "bigquery", "databricks"})
  void theTargetFollowsItsSourceInEveryMode(String kind) throws Exception {
    String duck = "duckdb:" + dir.resolve("source.duckdb");
    String url = url(kind);
    boolean delta = kind.equals("databricks");
    copies.copy(duck, TABLE + "; from t", into(url, "t", Mode.REPLACE));
    copies.copy(duck, "from t where id < 9", into(url, "t", Mode.REPLACE));
    copies.copy(
        duck,
        "from t where id >= 9",
        delta ? loose(url, "t", Mode.APPEND) : into(url, "t", Mode.APPEND));
    String day =
        "alter table t add note text; update t set note = 'new', r = 2 where id = 3; insert into t (id, note) values (999, 'late');";
    String wider =
        "alter table t alter amount type decimal(12, 1); update t set amount = 10.5 where id = 3;";
    copies.copy(
        duck, day + wider + "from t where note is not null", into(url, "t", Mode.MERGE, "ID"));
    assertThat(copies.log()).containsIgnoringCase("Added the column \"note\"");
    assertThat(copies.log()).contains("Widened the column");
    copies.copy(duck, "select 1 as id", into(url, "t", Mode.MERGE, "id"));

    // Read the rows without the vendor's rules.
    String h2 = url("other");
    copies.copy(h2, "select * from t", into(duck, "back", Mode.REPLACE));
    String back = "(select * replace (amount::double as amount) from back)";
    assertThat(
            copies.sql(
                duck,
                "(from t except all %1$s) union all (%1$s except all from t)".formatted(back)))
        .isEmpty();
    assertThat(
            copies.sql(
                h2,
                "select TABLE_NAME from INFORMATION_SCHEMA.TABLES where TABLE_NAME ilike 'signalbox%'"))
        .isEmpty();
    if (!kind.equals("other")) {
      assertThat(sent()).contains(expected(kind));
    }
  }

  /** What H2 would also take in another form, but the vendor would not. */
  private static List<String> expected(String kind) {
    return switch (kind) {
      case "sqlserver" ->
          List.of(
              "(\"id\" INTEGER, \"a b\" NVARCHAR(MAX), \"amount\" INTEGER, \"r\" DOUBLE PRECISION, \"d\" DECIMAL(12,2), \"dt\" DATE, \"ts\" DATETIME2(7), \"b\" VARBINARY(MAX))",
              "alter table \"t\" add \"note\" NVARCHAR(MAX)\n",
              "values (sb_s.\"id\");\n");
      case "oracle" ->
          List.of(
              "(\"ID\" NUMBER(10), \"A B\" VARCHAR2(4000 CHAR), \"AMOUNT\" NUMBER(10), \"R\" BINARY_DOUBLE, \"D\" NUMBER(12,2), \"DT\" DATE, \"TS\" TIMESTAMP(6), \"B\" BLOB)",
              "alter table \"T\" modify (\"AMOUNT\" NUMBER(38,1))\n",
              "values (?, ?, ?, ?, ?, ?, ?, ?)\n",
              "values (sb_s.\"ID\")\n");
      case "bigquery" ->
          List.of(
              "`a b` STRING, `amount` INTEGER, `r` FLOAT64, `d` NUMERIC, `dt` DATE, `ts` DATETIME, `b` BYTES)",
              "begin transaction;\ndelete from `t` where 1 = 1;\ninsert into `t`");
      default ->
          List.of("`ts` TIMESTAMP_NTZ, `b` BINARY) using delta", "insert overwrite table `t`");
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"other", "sqlserver", "oracle"})
  void aFailedCopyChangesNothing(String kind) throws Exception {
    String url = url(kind);
    copies.sql(url, "create table t (id int primary key, n int); insert into t values (1, 1)");
    Map<String, CopySpec> failures =
        Map.of(
            "select 2 id from range(2)", into(url, "t", Mode.REPLACE),
            "select i id from range(2) r(i)", into(url, "t", Mode.APPEND),
            "select 2 id, 0.5 n", into(url, "t", Mode.REPLACE),
            "select 2 id, 1 other", into(url, "t", Mode.APPEND),
            "select 3 id from range(2)", into(url, "t", Mode.MERGE, "id"),
            "select 3 id, null::int n", into(url, "t", Mode.MERGE, "n"),
            "select 'infinity'::date d", loose(url, "t", Mode.REPLACE));
    for (var failure : failures.entrySet()) {
      assertThatThrownBy(
              () -> copies.copy(MEMORY, failure.getKey(), failure.getValue()), failure.getKey())
          .hasMessageContaining("SB-COPY");
      assertThat(copies.sql(url, "select * from t")).as(failure.getKey()).containsExactly("[1,1]");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"other", "sqlserver", "oracle", "bigquery", "databricks"})
  void aReplaceThatIsNotAtomicGivesTheTableTheColumnsOfTheResult(String kind) throws Exception {
    String url = url(kind);
    copies.sql(url, "create table t (old int, n int)");
    copies.copy(MEMORY, "select 'a' as n", loose(url, "t", Mode.REPLACE));
    assertThat(copies.sql(url, "select * from t")).containsExactly("[\"a\"]");
  }

  @Test
  void aRetryAppendsOnlyToAnEmptiedTable() throws Exception {
    CopySpec append = into(url("other"), "t", Mode.APPEND);
    copies.copy(MEMORY, "select 1 n", append, "run", Map.of("last", "1"));
    assertThat(copies.copy(MEMORY, "select 2 n", append, "run", Map.of("last", "2")))
        .containsEntry("last", "1");
    assertThat(copies.sql(url("other"), "select * from t; delete from t")).containsExactly("[1]");
    copies.copy(MEMORY, "select 3 n", append, "run", Map.of());
    assertThat(copies.sql(url("other"), "select * from t")).containsExactly("[3]");
  }

  @Test
  void aUserWhoMayCreateNoStagingTableNeedsAtomicFalse() throws Exception {
    String url = url("sqlserver");
    copies.sql(url, "create schema locked; create table locked.t (n int)");
    assertThatThrownBy(() -> copies.copy(MEMORY, "select 1 n", into(url, "locked.t", Mode.APPEND)))
        .hasMessageContaining("permission denied");
    copies.copy(MEMORY, "select 1 n", loose(url, "locked.t", Mode.APPEND));
    copies.copy(MEMORY, "select 2 n", loose(url, "locked.t", Mode.REPLACE));
    copies.copy(MEMORY, "select 3 n", loose(url, "locked.t", Mode.APPEND));
    assertThat(copies.sql(url, "select * from locked.t")).containsExactly("[2]", "[3]");
    assertThat(sent()).doesNotContain("drop table");
    copies.copy(MEMORY, "select 'a' m", loose(url, "locked.t", Mode.REPLACE));
    assertThat(copies.sql(url, "select m from locked.t")).containsExactly("[\"a\"]");
  }

  @Test
  void aLoadDeletesOtherRowsInItsTransactionAndAltersOnlyIfAllowed() throws Exception {
    String url = url("other");
    copies.copy(MEMORY, "select i id, 'old' s from range(4) r(i)", into(url, "t", Mode.REPLACE));
    CopyOrder order = new CopyOrder(into(url, "t", Mode.MERGE, "id"), "run", Map.of());
    var settings =
        new CopySettings(new CopyOptions(CopyOptions.Alter.NONE, false), false, false, List.of());
    var forbidden =
        new CopyOrder(
            order.spec(), order.format(), "run", Map.of(), order.rules(), "", false, settings);
    try (Database database = copies.open(url);
        TypedRows rows = ids(9);
        TypedRows keys = ids(1);
        TypedRows other = new TypedRows(dir);
        DriverLoad fixed = new DriverLoad(copies.session(database), forbidden);
        DriverLoad load = new DriverLoad(copies.session(database), order)) {
      other.begin(List.of(new Column("id", "BIGINT"), new Column("other", "BIGINT")));
      assertThatThrownBy(() -> fixed.stage(other)).hasMessageContaining("has no column \"other\"");
      load.stage(rows);
      assertThat(copies.sql(url, "select * from " + load.staged().table())).containsExactly("[9]");
      load.publish(Map.of(), "id not in (select id from " + load.stageOther(keys).table() + ")");
    }
    assertThat(copies.sql(url, "select * from t")).containsExactly("[1,\"old\"]", "[9,null]");
  }

  private TypedRows ids(long value) throws Exception {
    TypedRows rows = new TypedRows(dir);
    rows.begin(List.of(new Column("id", "BIGINT")));
    rows.add(List.of(new Value.Int(value)));
    return rows;
  }

  @Test
  void aReplaceChangesNoOtherTable() throws Exception {
    String url = url("other");
    copies.sql(
        url,
        "create table t (id int primary key); create table c (id int references t on delete cascade)");
    assertThatThrownBy(() -> copies.copy(MEMORY, "select 1 id", into(url, "t", Mode.REPLACE)))
        .hasMessageContaining("foreign key");
  }

  @Test
  void oracleGetsNoEmptyStringAndLongTextIsAClob() throws Exception {
    CopySpec replace = into(url("oracle"), "t", Mode.REPLACE);
    assertThatThrownBy(() -> copies.copy(MEMORY, "select '' s", replace))
        .hasMessageContaining("cannot be stored");
    copies.copy(MEMORY, "select repeat('é', 2001) s", replace);
    assertThat(sent()).contains("create table \"T\" (\"S\" CLOB)");
  }

  @Test
  void aJobOfRelease05KeepsItsColumnsAndOraclesEmptyStrings() throws Exception {
    copies.origin = JobOrigin.BEFORE_0_6;
    copies.copy(MEMORY, "select '' s", loose(url("oracle"), "o", Mode.APPEND));
    assertThat(copies.log()).contains("stores empty ones as NULL");

    CopySpec append = loose(url("other"), "t", Mode.APPEND);
    copies.copy(MEMORY, "select 'a'::blob b", append);
    assertThat(copies.sql(url("other"), "select b from t")).containsExactly("[\"a\"]");
    assertThat(copies.log()).contains("\"b\" is text");
    assertThatThrownBy(() -> copies.copy(MEMORY, "select 'a' b, 1 n", append))
        .hasMessageContaining("alter: true");
  }

  @Test
  void theLastResultOfABatchIsCopied() throws Exception {
    String duck = "duckdb:" + dir.resolve("target.duckdb");
    String program =
        "create table t (n int)\nGO\nselect 7 m;\ninsert into t values (1), (2);\nselect n from t;\nGO\n";
    copies.copy(url("sqlserver"), program, into(duck, "t", Mode.REPLACE));
    assertThat(copies.sql(duck, "from t")).containsExactly("[1]", "[2]");
  }

  private List<String> ids(String kind, String table) throws Exception {
    return copies.sql(url(kind), "select concat(id, '-', n) from " + table + " order by 1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"other", "sqlserver", "oracle"})
  void aReplicaFollowsChangesAndDeletesUnlessTheyFailItsCheck(String kind) throws Exception {
    String shop = "sqlite:" + dir.resolve("shop.db");
    CopySpec spec = Copies.replica(url(kind), "t", "0", true);
    Check check = new Check("few", "t", "t", new Check.Rows(0, 3), "", false);
    copies.settings = new CopySettings(CopyOptions.NONE, true, false, List.of(check));
    copies.sql(
        shop,
        "create table t (id integer primary key, changed integer, n integer); insert into t values (1, 1, 1), (2, 2, 2), (3, 3, 3)");
    copies.replicate(shop, spec);
    copies.sql(
        shop,
        "delete from t where id = 1; update t set n = 9, changed = 4 where id = 3; insert into t values (4, 5, 4)");
    assertThat(copies.replicate(shop, spec)).containsEntry("rows", "2");

    copies.sql(shop, "insert into t values (5, 6, 5)");
    assertThat(copies.replicate(shop, spec)).containsEntry(Check.COUNT_OUTPUT + 0, "4");
    assertThat(ids(kind, "t")).containsExactly("[\"2-2\"]", "[\"3-9\"]", "[\"4-4\"]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"other", "sqlserver", "oracle"})
  void aReplicaReportsItsChangedDaysAndIsVerified(String kind) throws Exception {
    String shop = "sqlite:" + dir.resolve("shop.db");
    var options =
        new ReplicaOptions(
            List.of(), Map.of(), Map.of(), List.of("dt"), 1, ReplicaOptions.ZeroDates.UNSET, false);
    var spec =
        new CopySpec(
            "",
            url(kind),
            "",
            Mode.REPLACE,
            List.of(),
            "",
            true,
            "",
            Copies.replica("", "t", "0", true).replication().with(options));
    copies.sql(
        shop,
        "create table t (id integer primary key, changed integer, n integer, dt date); insert into t values (1, 1, 1, '2026-03-01'), (2, 2, 2, '2026-03-03'), (3, 3, 3, '2026-03-05')");
    copies.replicate(shop, spec);
    copies.sql(shop, "delete from t where id = 1; update t set n = 9 where id = 2");
    copies.replica = new ReplicaOrder("", "", 1, List.of(), false);

    assertThat(copies.replicate(shop, spec))
        .containsEntry("missed", "1")
        .hasEntrySatisfying(
            "changed", days -> assertThat(days).matches("2026-03-01(T00)?,2026-03-03(T00)?"));
    assertThat(ids(kind, "t")).containsExactly("[\"2-9\"]", "[\"3-3\"]");
  }

  @Test
  void aWindowReplacesOnlyItsRows() throws Exception {
    var spec =
        new CopySpec(
            "", url("other"), "t", Mode.WINDOW, List.of(), "", true, "dt", Replication.NONE);
    for (int day : List.of(1, 2, 1)) {
      copies.params =
          Map.of("window_start", "2026-03-0" + day, "window_end", "2026-03-0" + (day + 1));
      copies.copy(Copies.MEMORY, "select %d id, 0 n, date '2026-03-0%1$d' dt".formatted(day), spec);
    }
    assertThat(ids("other", "t")).containsExactly("[\"1-0\"]", "[\"2-0\"]");
  }

  @Test
  void aWindowReplicaWarnsOfANewTableAndDoublesNoMovedRow() throws Exception {
    String shop = "duckdb:" + dir.resolve("shop.duckdb");
    copies.sql(
        shop,
        "create table t (id int primary key, n int, dt date); insert into t values (1, 0, '2026-03-01'), (2, 0, '2026-03-01')");
    copies.params = Map.of("window_start", "2026-03-01", "window_end", "2026-03-02");
    copies.replicate(shop, Copies.windowReplica(url("other"), "t", "dt"));
    String first = copies.log();
    copies.sql(shop, "update t set n = 1, dt = '2026-03-02' where id = 2");
    copies.params = Map.of("window_start", "2026-03-02", "window_end", "2026-03-03");
    assertThat(copies.replicate(shop, Copies.windowReplica(url("other"), "t", "dt")))
        .hasEntrySatisfying("moved", days -> assertThat(days).matches("2026-03-01(T00)?"));
    assertThat(ids("other", "t")).containsExactly("[\"1-0\"]", "[\"2-1\"]");
    assertThat(first).contains("signalbox backfill");
  }

  @Test
  void aDesignedTableNamesAlterAndAnEmptyOneWarnsAWatermark() throws Exception {
    copies.sql(url("other"), "create table t (id int)");
    CopySpec append = into(url("other"), "t", Mode.APPEND);
    copies.settings = new CopySettings(CopyOptions.NONE, true, true, List.of());
    assertThatThrownBy(() -> copies.copy(MEMORY, "select 10.5 id", append))
        .hasMessageContaining("alter: true");
    copies.copy(MEMORY, "select 1 id", append);
    assertThat(copies.log()).contains("Warning: the table was empty");
  }
}
