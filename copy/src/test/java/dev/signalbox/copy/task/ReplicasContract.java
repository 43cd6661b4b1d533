package dev.signalbox.copy.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.dataset.ReplicaOrder;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.warning.Strictness;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.sql.child.TestDatabase;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a replica notices, verifies, leaves out and refuses. */
abstract class ReplicasContract {
  private static final String TABLE =
      "create table t (id integer primary key, changed integer, price decimal(8,2), name varchar(20), placed date)";

  private final TestDatabase database;
  @TempDir Path dir;
  Copies copies;
  OwnDriver source;
  OwnDriver target;

  ReplicasContract(TestDatabase database) {
    this.database = database;
  }

  @BeforeEach
  void open() throws Exception {
    copies = new Copies(dir);
    source = new OwnDriver(database, dir, "Europe/Berlin");
    target =
        new OwnDriver(
            database == TestDatabase.POSTGRES ? TestDatabase.DUCKDB : TestDatabase.POSTGRES,
            dir,
            "America/New_York");
    copies.replica = new ReplicaOrder("shop copy", "shop", 0, List.of(), false);
    source.execute(
        TABLE,
        IntStream.range(0, 1_000)
            .mapToObj(
                id -> "(%d, %1$d, %1$d.5, 'n%1$d', '2026-01-%02d')".formatted(id, 1 + id % 28))
            .collect(Collectors.joining(", ", "insert into t values ", "")));
  }

  @AfterEach
  void close() {
    copies.close();
  }

  /** Copies {@code t} with these further keys of {@code replicate}, as a cluster would. */
  Map<String, String> replicate(String keys) throws Exception {
    return run("table: t, " + keys);
  }

  private Map<String, String> run(String keys) throws Exception {
    String text =
        "{version: 2, datasource: s, into: {datasource: w%s}, replicate: {%s}}"
            .formatted(keys.startsWith("table: v") ? ", keys: id" : "", keys);
    JobFile.Result read =
        JobFile.parse(text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("job", ""));
    assertThat(read).isInstanceOf(JobFile.Result.Good.class);
    var copy = (Action.Copy) ((JobFile.Result.Good) read).spec().tasks().getFirst().action();
    Map<String, String> outputs =
        copies.replicate(sourceUrl(), copy.target().withDatasource(target.url));
    ReplicaOrder order = copies.replica;
    copies.replica =
        new ReplicaOrder(
            order.owner(),
            order.source(),
            Long.parseLong(outputs.getOrDefault("sequence", "0")),
            List.of(),
            false);
    return outputs;
  }

  String sourceUrl() {
    return source.url;
  }

  void assertEqual() throws SQLException {
    assertThat(target.select("select * from t order by id"))
        .as(copies.log())
        .isEqualTo(source.select("select * from t order by id"));
  }

  @Test
  void aVerificationCopiesOnlyTheRangesThatDiffer() throws Exception {
    String keys = "cursor: changed, overlap: 0, verify: 7d, date-column: placed";
    assertThat(replicate(keys)).containsEntry("changed", "all").containsKey("verified");
    source.execute(
        "update t set price = -price where id = 3",
        "update t set name = 'n501' where id = 500",
        "update t set name = 'n500' where id = 501",
        "update t set name = 'N700' where id = 700");
    target.execute("update t set placed = '2026-02-10' where id = 900");
    assertThat(replicate(keys)).containsEntry("changed", "").doesNotContainKey("missed");

    copies.params = Map.of(Replication.VERIFY_PARAMETER, "true");
    Map<String, String> outputs = replicate(keys);

    assertEqual();
    assertThat(outputs)
        .containsEntry("missed", "5")
        .containsEntry(
            "changed", "2026-01-01,2026-01-04/2026-01-06,2026-01-25/2026-01-27,2026-02-10");
    assertThat(Integer.parseInt(outputs.get("rows"))).isLessThan(40);
    assertThat(replicate(keys)).containsEntry("missed", "0").containsEntry("rows", "1");
    copies.params = Map.of();
    assertThat(replicate(keys.replace("7d", "1ms"))).containsEntry("missed", "0");
  }

  @Test
  void theRegisteredJobReportsTheDaysThatAnAdHocRunHasChanged() throws Exception {
    String keys = "cursor: changed, date-column: placed";
    replicate(keys);
    replicate(keys);
    ReplicaOrder registered = copies.replica;
    source.execute("update t set price = 0, changed = 2000 where id = 3");
    copies.replica = new ReplicaOrder("shop copy", "shop", ReplicaOrder.AD_HOC, List.of(), false);
    replicate(keys);
    copies.replica = registered;

    assertThat(replicate(keys)).containsEntry("changed", "2026-01-04");
  }

  @Test
  void aColumnThatIsAddedAgainAndAChangedViewAreReadInFull() throws Exception {
    source.execute("alter table t add column tag varchar(9) default 'old'");
    replicate("cursor: changed, overlap: 0");
    source.execute(
        "alter table t drop column tag", "alter table t add column tag varchar(9) default 'new'");
    replicate("cursor: changed, overlap: 0");
    assertEqual();
    assertThat(replicate("cursor: changed, overlap: 0")).containsEntry("full", "false");

    String view = "create view v as select id, changed, %s(name) as name from t";
    for (String function : List.of("lower", "upper")) {
      source.execute("drop view if exists v", view.formatted(function));
      run("table: v, cursor: changed, overlap: 0");
    }
    assertThat(target.select("select name from v where id = 1"))
        .containsExactly(Map.of("name", "N1"));
    source.execute("drop view v", view.formatted("upper"));
    assertThat(run("table: v, cursor: changed, overlap: 0")).containsEntry("full", "false");
  }

  @Test
  void anOrdinaryRunCorrectsARestoreAndAnImplausibleCursor() throws Exception {
    String keys = "cursor: changed, overlap: 0";
    source.execute(
        "update t set changed = 1000 + id, name = null where id < 60",
        "insert into t (id, changed) values (1000, 2000)");
    replicate(keys);
    for (List<String> change :
        List.of(
            List.of(
                "update t set changed = id, price = 1 where id < 60",
                "insert into t (id, changed) values (1001, 2000000000)"),
            List.of("update t set changed = 3000, price = 2 where id < 60"))) {
      source.execute(change.toArray(String[]::new));

      assertThat(replicate(keys)).containsEntry("missed", "60");
      assertThat(copies.log()).contains("Warning: rows had changed");
      assertEqual();
    }
    assertThat(replicate(keys)).doesNotContainKey("missed");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withoutVerifyAValueThatOnlyTheReplicaLacksStaysAway(boolean erased) throws Exception {
    String keys = "cursor: changed, overlap: 0";
    source.execute("update t set name = null where id < 60");
    replicate(keys);
    if (erased) {
      target.execute("update t set name = null where id < 120");
    } else {
      source.execute("update t set name = 'filled' where id < 60");
    }
    List<Map<String, String>> before = target.select("select * from t order by id");

    replicate(keys);

    assertThat(copies.log()).contains("Warning: older rows of the replica", "\"name\"");
    assertThat(target.select("select * from t order by id")).isEqualTo(before);
    assertThat(replicate(keys + ", verify: 7d")).containsEntry("missed", "60");
    assertEqual();
    replicate(keys);
    assertThat(copies.log()).doesNotContain("Warning");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "cursor: changed, "})
  void eachDateColumnOfATableCounts(String cursor) throws Exception {
    String keys = cursor + "date-column: [t.placed, t.shipped]";
    source.execute("alter table t add column shipped date", "update t set shipped = placed");
    replicate(keys);
    source.execute(
        "update t set shipped = '2026-02-03', changed = 2000 where id = 1",
        "update t set shipped = '2026-02-07', changed = 2000 where id = 5");
    assertThat(replicate(keys))
        .containsEntry("changed", "2026-01-02,2026-01-06,2026-02-03,2026-02-07");
    source.execute("delete from t where id = 5");
    assertThat(replicate(keys)).containsEntry("changed", "2026-01-06,2026-02-07");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ", deletes: false"})
  void aColumnThatComesOrGoesInOldRowsNamesOnlyTheCorrectedDays(String deletes) throws Exception {
    String keys = "cursor: changed, date-column: placed" + deletes;
    replicate(keys);
    source.execute(
        "alter table t add column note varchar(9)",
        "insert into t (id, changed, placed, note) values (1000, 1000, '2026-02-01', 'new')");
    assertThat(replicate(keys)).containsEntry("changed", "2026-02-01");

    source.execute(
        "alter table t add column channel varchar(9) default 'web'",
        "update t set price = 0, changed = 2000 where id = 3");
    assertThat(replicate(keys)).containsEntry("changed", "2026-01-04,columns");
    assertThat(replicate(keys)).containsEntry("changed", "");
    if (deletes.isEmpty()) {
      source.execute("alter table t drop column channel");
      assertThat(replicate(keys)).containsEntry("changed", "columns");
    }
  }

  @Test
  void aTableWithoutADateSaysWhenItsChangedRowsWereWritten() throws Exception {
    String keys = "cursor: placed, date-column: ordered";
    replicate(keys);
    source.execute("insert into t (id, placed) values (1000, '2026-02-01')");
    assertThat(replicate(keys)).doesNotContainKey("rewritten");

    source.execute(
        "update t set price = 0, placed = '2026-02-02' where id = 3", "delete from t where id = 6");
    assertThat(replicate(keys)).containsEntry("rewritten", "2026-01-04,2026-01-07");
    source.execute("delete from t where id = 7");
    assertThat(replicate("cursor: placed")).doesNotContainKey("rewritten");
    if (database == TestDatabase.POSTGRES || database == TestDatabase.MARIADB) {
      source.execute(
          "create table sale (t integer, foreign key (t) references t (id))",
          "delete from t where id = 8");
      assertThat(replicate(keys)).doesNotContainKey("rewritten");
    }
  }

  @Test
  void aRestoredTargetHasLostUnknownDays() throws Exception {
    String keys = "cursor: changed, date-column: placed";
    replicate(keys);
    target.execute("create table dump as select * from _signalbox_replicas");
    assertThat(replicate(keys)).containsEntry("changed", "");
    target.execute(
        "delete from _signalbox_replicas", "insert into _signalbox_replicas select * from dump");

    assertThat(replicate(keys)).containsEntry("changed", "all");
    assertThat(replicate(keys)).containsEntry("changed", "");
  }

  @Test
  void aFullCopyAnnouncesOnlyTheDaysThatDiffer() throws Exception {
    replicate("date-column: t.placed");
    source.execute(
        "delete from t where id = 1",
        "update t set placed = '2026-03-01' where id = 4",
        "alter table t add column later integer");

    assertThat(replicate("date-column: t.placed"))
        .containsEntry("changed", "2026-01-02,2026-01-05,2026-03-01");
    assertThat(replicate("date-column: t.placed")).containsEntry("changed", "");
    // The cluster comes back from a backup.
    copies.replica = new ReplicaOrder("shop copy", "shop", 1, List.of(), false);
    assertThat(replicate("date-column: t.placed")).containsEntry("changed", "all");
  }

  @Test
  void columnsAndRowsAreLeftOutAndConverted() throws Exception {
    String keys =
        "cursor: changed, exclude-columns: [pri*, t.placed], where: {t: id < 3}, convert: {name: upper(name)}";
    replicate(keys);
    source.execute("update t set id = 5000 where id = 1");
    copies.params = Map.of(Replication.VERIFY_PARAMETER, "true");

    assertThat(replicate(keys)).containsEntry("missed", "0");
    assertThat(target.select("select * from t"))
        .containsExactlyInAnyOrder(
            Map.of("id", "0", "changed", "0", "name", "N0"),
            Map.of("id", "2", "changed", "2", "name", "N2"));
    replicate(keys.replace("t.placed", "t.placed, pasword"));
    assertThat(copies.log()).contains("Warning: no replicated table has the column \"pasword\"");
  }

  @Test
  void theKeysForATableThatHasLeftOrIsExcludedAreNoMistake() throws Exception {
    source.execute("create table kept (id integer primary key)");
    replicate("date-column: t.placed");
    source.execute("drop table t");
    copies.replica = new ReplicaOrder("shop copy", "shop", 0, List.of(), true);

    String keys = "tables: '*', list-only: true, date-column: t.placed, where: {t: id < 3}";
    run(keys);
    assertThat(copies.log()).isEqualToIgnoringWhitespace("The tables: kept, t");
    run(keys + ", exclude: t");
    assertThat(copies.log()).isEqualToIgnoringWhitespace("The tables: kept");
  }

  @Test
  void aRenamedDateColumnConcernsOnlyItsTable() throws Exception {
    copies.replica = new ReplicaOrder("shop copy", "shop", 0, List.of(), true);
    run("tables: '*', list-only: true, date-column: t.ordered");
    assertThat(copies.log()).doesNotContain("Warning");

    copies.replica = new ReplicaOrder("shop copy", "shop", 0, List.of("*"), false);
    replicate("date-column: t.ordered");
    assertThat(copies.log()).contains("Warning: the table lacks the date column \"t.ordered\"");
  }

  @Test
  void anotherStrictJobsSourceDoesNotReplaceTheRows() throws Exception {
    replicate("deletes: true");
    source = new OwnDriver(database, dir, "Europe/Berlin");
    source.execute(TABLE);
    copies.replica = new ReplicaOrder("crm copy", "crm", 0, List.of(), false);

    copies.strictness = Strictness.accepting(List.of());
    assertThatThrownBy(() -> replicate("deletes: true")).hasMessageContaining("the job is strict");
    assertThat(copies.log()).contains("written by the job shop");
    assertThat(target.select("select id from t")).hasSize(1_000);
    // Merged rows do not change the replica's owner.
    copies.strictness = Strictness.NONE;
    replicate("deletes: false");
    copies.strictness = Strictness.accepting(List.of());
    assertThatThrownBy(() -> replicate("deletes: true")).hasMessageContaining("the job is strict");
    // The data source has moved, and keeps its name.
    copies.replica = new ReplicaOrder("renamed copy", "shop", 0, List.of(), false);
    replicate("deletes: true");
    assertEqual();
  }

  @Test
  void anotherJobMayReachTheSourceByAnotherAddress() throws Exception {
    replicate("deletes: true");
    source = new OwnDriver(database, dir, "Europe/Berlin");
    source.execute(TABLE, "insert into t (id) values (1)");
    copies.replica = new ReplicaOrder("nightly copy", "standby", 0, List.of(), false);

    replicate("deletes: true");

    assertThat(copies.log()).contains("Warning: ", "written by the job shop");
    assertThat(target.select("select id from t")).hasSize(1);
    replicate("deletes: true");
    assertThat(copies.log()).doesNotContain("Warning");
  }
}
