package dev.signalbox.copy.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.warning.Strictness;
import dev.signalbox.sql.child.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ReplicasTest {
  @Nested
  class FromPostgres extends ReplicasContract {
    private String user = "postgres";

    FromPostgres() {
      super(TestDatabase.POSTGRES);
    }

    @Override
    String sourceUrl() {
      return source.url.replace("postgres@", user + "@");
    }

    @Test
    void rowSecurityAndColumnGrantsHideNothingInSilence() throws Exception {
      user = "reader_" + UUID.randomUUID().toString().substring(0, 8);
      source.execute(
          "create role " + user + " login", "grant select (id, changed) on t to " + user);
      String keys = "cursor: changed, exclude-columns: [price, name, placed]";
      replicate(keys);
      source.execute(
          "alter table t enable row level security", "create policy few on t using (id < 2)");

      copies.strictness = Strictness.accepting(List.of());
      assertThatThrownBy(() -> replicate(keys)).hasMessageContaining("the job is strict");
      assertThat(target.select("select id from t")).hasSize(1_000);
      copies.strictness = Strictness.NONE;
      replicate(keys);
      assertThat(copies.log()).contains("Warning: row-level security", "row-security: true");
      assertThat(target.select("select id from t")).hasSize(2);
      replicate(keys + ", row-security: true");
      assertThat(copies.log()).doesNotContain("Warning");
    }

    @ParameterizedTest
    @ValueSource(strings = {"date", "timestamp", "timestamptz"})
    void theTotalsBelowATimeDifferOnlyAfterAChange(String type) throws Exception {
      source.execute(
          "alter table t add at " + type,
          "update t set at = timestamptz '2026-01-01 00:30+00' + id * interval '20 minutes'");
      String keys = "cursor: at, overlap: 30h";
      replicate(keys);
      assertThat(replicate(keys)).doesNotContainKey("missed");

      source.execute("update t set changed = 0 where id = 5");
      assertThat(replicate(keys + ", verify: 7d")).containsEntry("missed", "1");
      source.execute("update t set at = at - interval '2 days' where id = 5");

      assertThat(replicate(keys)).containsEntry("missed", "1");
    }

    @ParameterizedTest
    @CsvSource(
        delimiter = '|',
        quoteCharacter = '"',
        textBlock =
            """
            true  | alter type mood rename value 'ok' to 'fine'
            true  | alter table t alter price type decimal(8,2) using price * 2
            true  | create table n (like t including all); insert into n select id, changed, price, upper(name), placed from t; drop table t; alter table n rename to t
            false | vacuum full t
            false | alter table t alter name set default 'x'; create index on t (changed); analyze t
            false | create table heir () inherits (t); insert into heir (id, changed) values (1000, 1000)
            """)
    void onlyAMigrationThatCanChangeValuesCausesAFullRead(String full, String migration)
        throws Exception {
      source.execute("alter table t add feeling mood default 'ok'", "vacuum full t");
      replicate("cursor: changed, overlap: 0");
      source.execute(migration);

      assertThat(replicate("cursor: changed, overlap: 0")).containsEntry("full", full);
      assertEqual();
      assertThat(replicate("cursor: changed, overlap: 0")).containsEntry("full", "false");
    }

    @Test
    void aNewPartitionIsNoMigrationButARewriteOfAllIs() throws Exception {
      source.execute(
          "alter table t rename to first",
          "create table t (like first including all) partition by range (id)",
          "alter table t attach partition first for values from (0) to (1000)");
      replicate("cursor: changed, overlap: 0");
      source.execute("create table second partition of t for values from (1000) to (2000)");
      assertThat(replicate("cursor: changed, overlap: 0")).containsEntry("full", "false");

      source.execute("alter table t alter name type varchar(20) using upper(name)");
      replicate("cursor: changed, overlap: 0");

      assertEqual();
    }

    @Test
    void anExchangedPartitionIsReadAgainButADroppedOneIsNoMigration() throws Exception {
      source.execute(
          "alter table t rename to first",
          "create table t (like first including all) partition by range (id)",
          "alter table t attach partition first for values from (0) to (1000)",
          "create table old partition of t for values from (-1000) to (0)");
      replicate("cursor: changed, overlap: 0");
      source.execute(
          "drop table old", "create table second partition of t for values from (1000) to (2000)");
      assertThat(replicate("cursor: changed, overlap: 0")).containsEntry("full", "false");

      source.execute(
          "create table rebuilt (like first including all)",
          "insert into rebuilt select id, changed, price, upper(name), placed from first",
          "drop table first",
          "alter table t attach partition rebuilt for values from (0) to (1000)");
      replicate("cursor: changed, overlap: 0");

      assertEqual();
    }

    @Test
    void aKeyThatAnInheritingTableRepeatsIsRejected() throws Exception {
      source.execute("create table heir () inherits (t)");
      replicate("cursor: changed, overlap: 0");
      source.execute("insert into heir (id, changed) values (1, 5000)");

      assertThatThrownBy(() -> replicate("cursor: changed, overlap: 0"))
          .hasMessageContaining("[1] occurs twice");
    }

    @Test
    void aLateRowThatNeedsAnotherTypeMakesTheCopyReadAgain() throws Exception {
      source.execute(
          "insert into t select i, i, i, 'n', '2026-01-01' from generate_series(1000, 12000) i");
      replicate("cursor: changed");
      assertThat(copies.log()).doesNotContain("Reading again");
      assertEqual();
      target.execute("drop table t");
      source.execute("insert into t values (12001, 12001, 'NaN', 'n', '2026-01-01')");

      assertThat(replicate("cursor: changed")).containsEntry("rows", "12002");

      assertThat(copies.log()).contains("Reading again");
      assertThat(target.select("select cast(price as text) p from t where id > 11999 order by id"))
          .containsExactly(Map.of("p", "12000.00"), Map.of("p", "NaN"));
    }

    @Test
    void anInstantIsAnnouncedAsItsHourAndAChangedLabelIsFound() throws Exception {
      source.execute(
          "alter table t add at timestamptz default '2026-01-05 23:30+00', add feeling mood default 'ok'",
          "update t set feeling = 'b' where id = 7");
      String keys = "cursor: changed, verify: 1ms, date-column: at";
      replicate(keys);
      source.execute(
          "alter type mood rename value 'b' to 'bad'", "update t set changed = 5000 where id = 8");
      replicate(keys.replace("1ms", "1ms, overlap: 0"));
      assertThat(target.select("select id from t where feeling = 'bad'")).hasSize(1);
      source.execute("update t set feeling = 'ok' where id = 7");

      assertThat(replicate(keys))
          .containsEntry("changed", "2026-01-05T23Z")
          .containsEntry("missed", "1");
    }
  }

  @Nested
  class FromMariaDb extends ReplicasContract {
    FromMariaDb() {
      super(TestDatabase.MARIADB);
    }

    @Test
    void aZeroDateNeedsAKey() throws Exception {
      replicate("cursor: changed");
      source.execute(
          "set sql_mode = ''; update t set placed = '0000-00-00', changed = 2000 where id = 1");

      assertThatThrownBy(() -> replicate("cursor: changed")).hasMessageContaining("zero-dates");
      replicate("cursor: changed, zero-dates: as-null");
      assertThat(target.declarations("t")).endsWith("date");
      assertThat(target.select("select id from t where placed is null"))
          .containsExactly(Map.of("id", "1"));
    }

    @Test
    void aFarCursorValueInWholeSecondsOfDuckDbStopsNothing() throws Exception {
      source = new OwnDriver(TestDatabase.DUCKDB, dir, "Europe/Berlin");
      source.execute(
          "create table t (id int primary key, changed timestamp_s)",
          "insert into t values (1, '2026-01-01'), (2, '2026-01-02'), (3, '9999-12-31')");
      replicate("cursor: changed");

      assertThat(replicate("cursor: changed"))
          .containsEntry("rows", "2")
          .doesNotContainKey("missed");
    }

    @Test
    void invisibleColumnsAreCopied() throws Exception {
      source.execute(
          "drop table t",
          "create table t (n serial invisible primary key, changed int, own int invisible default 4)",
          "insert into t values (1), (2)");
      replicate("cursor: changed");
      source.execute("delete from t where n = 1");

      assertThat(replicate("cursor: changed")).containsEntry("full", "false");
      assertThat(target.select("select * from t"))
          .containsExactly(Map.of("n", "2", "changed", "2", "own", "4"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "create table child (id int references t)"})
    void whatATeamPutsOnAReplicaSurvivesAWiderColumn(String foreignKey) throws Exception {
      replicate("cursor: changed");
      String role = "analyst_" + UUID.randomUUID().toString().substring(0, 8);
      target.execute(
          foreignKey,
          "create role " + role,
          "create view v with (security_barrier) as select id, price from t",
          "create materialized view m as select max(price) top from v",
          "create index on m (top); comment on view v is 'Staged'; comment on column v.price is 'Net'",
          "grant select (id) on v to "
              + role
              + "; alter materialized view m owner to "
              + role
              + "; grant select on v to "
              + role,
          "create policy p on t using (price > 0); alter default privileges grant select on tables to public");
      String objects =
          "select relname, reloptions::text, has_table_privilege('public', oid, 'select') p, relowner, obj_description(oid) o, col_description(oid, 2) c, relhasindex, (select count(*) from pg_policy) + (select count(*) from pg_constraint where contype = 'f') n from pg_class where relname = 'v' or relname = 'm' order by 1";
      List<Map<String, String>> before = target.select(objects);
      source.execute(
          "alter table t modify price decimal(14,4)",
          "update t set price = 1234567.8912 where id = 1");

      replicate("cursor: changed");

      assertEqual();
      assertThat(target.select(objects)).isEqualTo(before);
      assertThat(
              target.select(
                  "select price from v where id = 1 and has_table_privilege('"
                      + role
                      + "', 'v', 'select')"))
          .containsExactly(Map.of("price", "1234567.8912"));
    }

    @Test
    void aTriggerOnAReplicaInMariaDbSurvivesAWiderColumn() throws Exception {
      target = new OwnDriver(TestDatabase.MARIADB, dir, "America/New_York");
      replicate("cursor: changed");
      target.execute("create trigger g before delete on t for each row set @seen = old.id");
      source.execute(
          "alter table t modify price decimal(14,4)",
          "update t set price = 1234567.8912 where id = 1");

      replicate("cursor: changed");

      assertEqual();
      assertThat(target.select("show triggers")).hasSize(1);
    }
  }

  @Nested
  @Tag("exhaustive")
  class FromDuckDb extends ReplicasContract {
    FromDuckDb() {
      super(TestDatabase.DUCKDB);
    }
  }

  @Nested
  @Tag("exhaustive")
  class FromSqlite extends ReplicasContract {
    FromSqlite() {
      super(TestDatabase.SQLITE);
    }
  }
}
