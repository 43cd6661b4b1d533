package dev.signalbox.copy.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.Check;
import dev.signalbox.core.job.CopyOptions;
import dev.signalbox.core.job.CopyOptions.Alter;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.job.FileKeys;
import dev.signalbox.core.job.LoadOptions;
import dev.signalbox.core.job.Replication;
import dev.signalbox.rows.sql.CopySettings;
import dev.signalbox.sql.child.TestDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The second day of a table: other columns, failed checks, windows, and stale positions. */
abstract class FollowingTablesContract {
  private final TestDatabase database;
  @TempDir Path dir;
  private Copies copies;
  private OwnDriver target;

  FollowingTablesContract(TestDatabase database) {
    this.database = database;
  }

  @BeforeEach
  void open() throws Exception {
    copies = new Copies(dir);
    target = new OwnDriver(database, dir, "America/New_York");
  }

  @AfterEach
  void close() {
    copies.close();
  }

  private void configure(Alter alter, boolean protects, Check... checks) {
    copies.settings =
        new CopySettings(new CopyOptions(alter, false), protects, false, List.of(checks));
  }

  private CopySpec spec(String file, Mode mode) {
    return new CopySpec(
        file,
        target.url,
        "t",
        mode,
        mode == Mode.MERGE ? List.of("id") : List.of(),
        "",
        true,
        mode == Mode.WINDOW ? "day" : "",
        Replication.NONE);
  }

  private Map<String, String> copy(String query, Mode mode) throws Exception {
    return copies.copy(
        Copies.MEMORY, query, spec("", mode), UUID.randomUUID().toString(), Map.of());
  }

  private void load(String text, Mode mode) throws Exception {
    Files.writeString(dir.resolve("a.csv"), text);
    copies.copy(Copies.MEMORY, "", spec("a.csv", mode));
  }

  private String rows(String items) throws SQLException {
    return target.select("select " + items + " from t order by id").stream()
        .map(row -> String.join("|", row.values()))
        .collect(Collectors.joining(" "));
  }

  @Test
  void aMergedTableGetsNewColumnsAndWiderTypesAndKeepsItsIndex() throws Exception {
    copy("select 1 id, 10 n, 1.25::decimal(4,2) price, date '2026-01-31' seen", Mode.MERGE);
    target.execute("create unique index by_n on t (n)");

    copy(
        "select 5000000000 id, 6000000000 n, 123.456 price, timestamp '2026-02-01 10:00:00' seen, 'web' via",
        Mode.MERGE);

    assertThat(copies.log()).contains("\"via\" was added");
    assertThat(rows("id, n, price, via")).isEqualTo("1|10|1.25 5000000000|6000000000|123.456|web");
    assertThat(rows("seen")).matches("2026-01-31( 00:00:00)? 2026-02-01 10:00:00");
    assertThatThrownBy(() -> target.execute("insert into t (id, n) values (2, 10)"))
        .isInstanceOf(SQLException.class);
    assertThatThrownBy(() -> target.execute("insert into t (id, n) values (1, 11)"))
        .isInstanceOf(SQLException.class);
  }

  @Test
  void dailyFilesWidenTheTypesThatTheFirstOneSuggested() throws Exception {
    configure(Alter.OWN, true);
    load("id,amount,price,later\n1,10,0.10,\n2,20,2.50,\n", Mode.APPEND);
    load("id,amount,price,later\n3,10.5,1.125,9\n4,1,1,100\n", Mode.APPEND);

    assertThat(copies.log()).contains("\"amount\" was changed");
    assertThat(rows("amount, price")).isEqualTo("10|0.1 20|2.5 10.5|1.125 1|1");
    assertThat(target.select("select max(later) m from t")).containsExactly(Map.of("m", "100"));
    assertThatThrownBy(() -> load("id,amount\n5,oops\n", Mode.APPEND)).hasMessageContaining("oops");
  }

  @Test
  void aLateRowThatNeedsAWiderTypeDoesNotFailALargeAppend() throws Exception {
    copy("select 0 id", Mode.APPEND);
    copy(
        "select if(range < 15000, range, range + 5000000000) id from range(1, 15001)", Mode.APPEND);

    assertThat(target.select("select count(*) c, max(id) m from t"))
        .containsExactly(Map.of("c", "15001", "m", "5000015000"));
  }

  @Test
  void aKeyThatTheJobLaterDeclaresAsADateMatchesItsOldRows() throws Exception {
    load("id,n\n31/01/2026,1\n01/02/2026,2\n", Mode.MERGE);
    copies.format =
        new FileFormat(
            "",
            "",
            "",
            List.of("%d/%m/%Y"),
            -1,
            List.of(),
            Map.of(),
            "",
            LoadOptions.NONE,
            FileKeys.NONE);
    load("id,n\n01/02/2026,3\n", Mode.MERGE);

    assertThat(rows("id, n")).isEqualTo("2026-01-31|1 2026-02-01|3");
  }

  @Test
  void aTextColumnStaysTextOnADayWhenItsValuesLookLikeDates() throws Exception {
    configure(Alter.OWN, true);
    copies.format =
        new FileFormat(
            "",
            "",
            "",
            List.of("%d/%m/%Y"),
            -1,
            List.of(),
            Map.of(),
            "",
            LoadOptions.NONE,
            FileKeys.NONE);
    for (Mode mode : List.of(Mode.REPLACE, Mode.APPEND)) {
      for (String note : List.of("soon", "01/02/2026", "later")) {
        load("id,note\n1," + note + "\n", mode);
        assertThat(rows("note")).contains(note);
      }
    }
  }

  @Test
  void onlyAKeyLetsADesignedTableChangeAndAKeyForbidsAnyChange() throws Exception {
    target.execute("create table t (id integer)");
    configure(Alter.OWN, true);
    for (Mode mode : List.of(Mode.REPLACE, Mode.APPEND, Mode.MERGE)) {
      assertThatThrownBy(() -> copy("select 1 id, 2 n", mode)).hasMessageContaining("alter: true");
      assertThatThrownBy(() -> copy("select 10.5 id", mode)).hasMessageContaining("alter: true");
    }
    configure(Alter.ANY, true);
    copy("select 1 id, 2 n", Mode.APPEND);
    assertThat(rows("*")).isEqualTo("1|2");

    target.execute("drop table t");
    configure(Alter.NONE, true);
    copy("select 1 id", Mode.APPEND);
    for (Mode mode : List.of(Mode.REPLACE, Mode.APPEND)) {
      assertThatThrownBy(() -> copy("select 1 id, 2 n", mode))
          .hasMessageContainingAll("no column", "alter: false");
      assertThatThrownBy(() -> copy("select 10.5 id", mode)).hasMessageContaining("alter: false");
    }
  }

  @Test
  void inputWithoutAColumnOfTheTableReplacesNothing() throws Exception {
    load("id,item\n1,bolt\n", Mode.REPLACE);
    copies.format =
        new FileFormat(
            "", "", "", List.of(), 0, List.of(), Map.of(), "", LoadOptions.NONE, FileKeys.NONE);
    for (String text : List.of("2,nut\n3,pin\n", "Service unavailable\n")) {
      for (Mode mode : List.of(Mode.REPLACE, Mode.APPEND)) {
        assertThatThrownBy(() -> load(text, mode))
            .hasMessageContaining("none of the table's columns");
      }
    }
    configure(Alter.OWN, true);
    assertThatThrownBy(() -> copy("select 1 other", Mode.REPLACE))
        .hasMessageContaining("none of the table's columns");
    assertThat(rows("*")).isEqualTo("1|bolt");
  }

  @Test
  void aFailedCheckLeavesTheOldRowsAndShowsTheNewOnes() throws Exception {
    String sql = "select a.id, a.n from t a join t b on a.id = b.id where a.n < 0";
    configure(
        Alter.OWN,
        true,
        new Check("enough", "t", "t", new Check.Rows(1, 9), "", false),
        new Check("positive", "t", "t", new Check.Query(sql), "", false),
        new Check("elsewhere", "missing", "missing", new Check.Rows(1, 9), "", false));
    copy("select 1 id, 1 n", Mode.REPLACE);
    for (Mode mode : List.of(Mode.REPLACE, Mode.APPEND, Mode.MERGE)) {
      assertThat(copy("select 2 id, -5 n", mode))
          .containsOnly(Map.entry(Check.COUNT_OUTPUT + 1, "1"));
      assertThat(copies.log()).contains("id=2, n=-5");
      assertThat(rows("*")).isEqualTo("1|1");
    }
  }

  @Test
  void aWindowIsReplacedHoweverOftenItRuns() throws Exception {
    for (String type : List.of("date", "timestamptz")) {
      target.execute("drop table if exists t");
      for (int day : List.of(1, 2, 1, 2, 1)) {
        copies.params =
            Map.of(
                "window_start",
                "2026-03-0" + day + "T00:00:00-08:00",
                "window_end",
                "2026-03-0" + (day + 1) + "T00:00:00-08:00");
        copy(
            "select %d id, '2026-03-0%1$d %s'::%s as day"
                .formatted(day, type.equals("date") ? "" : "23:30:00-08", type),
            Mode.WINDOW);
      }
      assertThatThrownBy(() -> copy("select 3 id, '2026-03-05'::" + type + " as day", Mode.WINDOW))
          .hasMessageContaining("outside the window");
      assertThat(rows("id")).isEqualTo("1 2");
    }
  }

  @Test
  void aWatermarkWithoutItsTableIsRejected() throws Exception {
    copies.settings = new CopySettings(CopyOptions.NONE, false, true, List.of());
    assertThatThrownBy(() -> copy("select 4 id", Mode.MERGE)).hasMessageContaining("state clear");
    copy("select 4 id", Mode.APPEND);
    assertThat(copies.log()).contains("Warning: the table is gone");
  }

  @Test
  void aWatermarkWarnsOfAnEmptiedTable() throws Exception {
    copy("select 1 id", Mode.MERGE);
    copies.settings = new CopySettings(CopyOptions.NONE, true, true, List.of());
    for (Mode mode : List.of(Mode.MERGE, Mode.APPEND)) {
      target.execute("delete from t");
      copy("select 4 id", mode);
      assertThat(copies.log()).contains("Warning: the table was empty", "state clear");
      copy("select 5 id", mode);
      assertThat(copies.log()).doesNotContain("Warning");
    }
  }

  @Test
  void newKeysWithTheSumOfDeletedOnesHideNoDelete() throws Exception {
    OwnDriver source = new OwnDriver(database, dir, "Europe/Berlin");
    source.execute(
        "create table t (id integer primary key, changed integer)",
        "insert into t values (1, 1), (4, 2), (9, 3)");
    copies.replicate(source.url, Copies.replica(target.url, "t", "0", true));
    source.execute("delete from t where id < 9", "insert into t values (2, 4), (3, 5)");

    assertThat(copies.replicate(source.url, Copies.replica(target.url, "t", "0", true)))
        .containsEntry("full", "false");
    assertThat(rows("id")).isEqualTo("2 3 9");
  }

  @Test
  void aReplicaListsItsTablesAndHealsARowThatCameTooLate() throws Exception {
    OwnDriver source = new OwnDriver(database, dir, "Europe/Berlin");
    source.execute(
        "create table t (id integer primary key, changed integer)",
        "create table t_old (id integer)",
        "create view t_view as select * from t",
        "insert into t values (1, 50), (2, 60)");
    assertThat(list(source, "t*", "*_old")).containsValue("[\"t\"]");

    copies.replicate(source.url, Copies.replica(target.url, "t", "5", true));
    source.execute("insert into t values (3, 1)");
    copies.replicate(source.url, Copies.replica(target.url, "t", "5", true));
    assertThat(copies.log()).contains("raise \"overlap\"");

    source.execute("delete from t where id = 1", "insert into t values (4, 70)");
    assertThat(copies.replicate(source.url, Copies.replica(target.url, "t", "5", false)))
        .containsEntry("rows", "2");
    assertThat(rows("id")).isEqualTo("1 2 3 4");
  }

  Map<String, String> list(OwnDriver source, String tables, String... exclude) throws Exception {
    var all = new Replication(List.of(tables), List.of(exclude), true, List.of(), "", true, "");
    return copies.replicate(
        source.url, new CopySpec("", target.url, "", Mode.REPLACE, List.of(), "", true, "", all));
  }

  OwnDriver source(String... statements) throws SQLException {
    OwnDriver source = new OwnDriver(database, dir, "Europe/Berlin");
    source.execute(statements);
    return source;
  }

  @Test
  void aReplicaGetsItsSourcesNewKeyAndKeepsItsIndexAndView() throws Exception {
    OwnDriver source =
        source(
            "create table t (old integer primary key, changed integer)",
            "insert into t values (1, 1)");
    copies.replicate(source.url, Copies.replica(target.url, "t", "0", true));
    target.execute(
        "create unique index u on t (changed)", "create view v as select changed from t");
    source.execute(
        "drop table t",
        "create table t (id varchar(9) primary key, changed integer)",
        "insert into t values ('a', 1), ('b', 2)");
    assertThatThrownBy(
            () -> copies.replicate(source.url, Copies.replica(target.url, "t", "0", false)))
        .hasMessageContaining("lacks the key column \"id\"");
    copies.replicate(source.url, Copies.replica(target.url, "t", "0", true));
    assertThat(rows("id")).isEqualTo("a b");
    assertThat(target.select("select * from v")).hasSize(2);
    assertThatThrownBy(() -> target.execute("insert into t (id, changed) values ('c', 1)"))
        .isInstanceOf(SQLException.class);
    if (database != TestDatabase.DUCKDB) {
      assertThatThrownBy(() -> target.execute("insert into t (id, changed) values ('a', 3)"))
          .isInstanceOf(SQLException.class);
    }
  }

  @Test
  void aReplicaWithoutDeletesFollowsAMovedKey() throws Exception {
    String table =
        "create table t (id integer, shop varchar(9), changed integer, primary key (%s))";
    OwnDriver source =
        source(table.formatted("id"), "insert into t values (1, 'a', 1), (2, 'a', 2)");
    copies.replicate(source.url, Copies.replica(target.url, "t", "0", false));
    source.execute(
        "drop table t",
        table.formatted("id, shop"),
        "insert into t values (2, 'a', 2), (2, 'b', 3)");
    copies.replicate(source.url, Copies.replica(target.url, "t", "0", false));
    assertThat(rows("id")).isEqualTo("1 2 2");
  }

  @Test
  void aBadKeyOfAViewIsRejectedHoweverOldItsRowIs() throws Exception {
    OwnDriver source =
        source(
            "create table base (id integer, changed integer)",
            "create view t as select * from base",
            "insert into base values (1, 50), (2, 60)");
    for (boolean deletes : List.of(true, false)) {
      CopySpec spec =
          Copies.replica(target.url, "t", "0", deletes).resolved(Mode.REPLACE, List.of("id"));
      copies.replicate(source.url, spec);
      for (String id : List.of("null", "1")) {
        source.execute("insert into base values (" + id + ", 1)");
        assertThatThrownBy(() -> copies.replicate(source.url, spec))
            .hasMessageContaining("the key [" + id + "]");
        source.execute("delete from base where changed = 1");
      }
    }
  }

  @Test
  void aMissingCursorIsAWarning() throws Exception {
    OwnDriver source = source("create table t (id integer primary key)");
    copies.replicate(source.url, Copies.replica(target.url, "t", "0", true));
    assertThat(copies.log()).contains("the table has no cursor column \"changed\"");
  }

  @Test
  void aWindowThatCreatesItsTableWarnsAndADateAloneIsAWindow() throws Exception {
    copies.params = Map.of("window_date", "2026-03-01");
    copy("select 1 id, date '2026-03-01' as day", Mode.WINDOW);
    assertThat(copies.log()).contains("Warning: the table is new", "signalbox backfill");
    copy("select 2 id, date '2026-03-01' as day", Mode.WINDOW);
    assertThat(copies.log()).doesNotContain("Warning");
    assertThat(rows("id")).isEqualTo("2");
  }

  @Test
  void aDateAloneWarnsThatItsDayIsInUtcIfTheColumnHasTimes() throws Exception {
    copies.params = Map.of("window_date", "2026-03-01");
    copy("select 1 id, timestamp '2026-03-01 12:00:00' as day", Mode.WINDOW);
    assertThat(copies.log()).contains("Warning: the run has only window_date", "UTC");
  }

  private Map<String, String> replicateDay(OwnDriver source, int day) throws Exception {
    copies.params =
        Map.of("window_start", "2026-03-0" + day, "window_end", "2026-03-0" + (day + 1));
    return copies.replicate(source.url, Copies.windowReplica(target.url, "t", "seen"));
  }

  @Test
  void aRowThatMovesToAnotherWindowIsNotDoubled() throws Exception {
    OwnDriver source =
        source(
            "create table t (id integer, shop varchar(9), seen date, primary key (id, shop))",
            "insert into t values (1, 'a', '2026-03-01'), (1, 'b', '2026-03-01')");
    replicateDay(source, 1);
    source.execute("update t set seen = '2026-03-02' where shop = 'b'");
    assertThat(replicateDay(source, 2)).containsEntry("moved", "2026-03-01");
    assertThat(replicateDay(source, 2)).doesNotContainKey("moved");
    assertThat(target.select("select * from t"))
        .containsExactlyInAnyOrderElementsOf(source.select("select * from t"));
  }

  @Test
  void aWindowOfLocalTimesIsInTheSourcesTimeZone() throws Exception {
    for (TestDatabase kind : List.of(TestDatabase.POSTGRES, TestDatabase.SQLITE)) {
      OwnDriver source = new OwnDriver(kind, dir, "Asia/Tokyo");
      source.execute(
          "create table t (id integer, seen timestamp)",
          IntStream.range(0, 24)
              .mapToObj(hour -> "(%d, '2026-03-02 %1$02d:30:00')".formatted(hour))
              .collect(Collectors.joining(", ", "insert into t values ", "")));
      for (int day : List.of(2, 1, 2, 1)) {
        replicateDay(source, day);
      }
      assertThat(target.select("select id from t")).hasSize(24).doesNotHaveDuplicates();
      target.execute("drop table t");
    }
  }
}
