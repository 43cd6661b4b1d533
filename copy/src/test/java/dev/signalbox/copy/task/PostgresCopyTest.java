package dev.signalbox.copy.task;

import static dev.signalbox.copy.task.Copies.into;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.TestDatabase;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("exhaustive")
class PostgresCopyTest extends CopyContract {
  @Override
  String createDatabase() throws Exception {
    return TestDatabase.POSTGRES.createUrl(dir);
  }

  @Test
  void replaceKeepsGrantsAndViewsOfATableWithoutIndexes() throws Exception {
    sql("create table t (n int); grant select on t to public");
    copy("select 1 n", Mode.REPLACE);
    assertThat(sql("select has_table_privilege('public', 't', 'select')"))
        .containsExactly("[true]");
    sql("drop table t; create table t (n int); create view v as table t");
    copies.copy(url, "select 2 n", into(url, "t", Mode.REPLACE));
    assertThatThrownBy(() -> copy("select 1 m", Mode.REPLACE))
        .hasMessageContaining("the table has no column \"m\"");
    assertThat(sql("table v")).containsExactly("[2]");
  }

  @Test
  void postgresTypesAreCopiedExactlyRegardlessOfSessionSettings() throws Exception {
    sql(
        "create type mood as enum ('ok'); create table s as select 0.1::float8 + 0.2 x, '::1'::inet i, '{}'::jsonb j, 'ok'::mood m, 'a'::char(3) c, 1 / 3.0 n");
    copies.copy(
        url + "?options=-c%20extra_float_digits=-5",
        "table s",
        into(url, "public.\"T\"", Mode.REPLACE));
    assertThat(copies.log()).contains("\"m\" (mood) is stored as text");
    assertThat(sql("select *, host(i) from \"T\"")).isEqualTo(sql("select *, host(i) from s"));
  }

  @Test
  void postgresTypesAreKeptWhenRowsAreDecoded() throws Exception {
    sql(
        "create table s as select '{}'::jsonb j, '::1'::inet i, int4range(1, 3) r, 1.50::numeric n, '{{1},{2}}'::int[] a");
    copies.copy(url, "select * from s", into(url, "piped", Mode.APPEND));
    copies.copy(url, "begin; select * from s", into(url, "t", Mode.APPEND));

    String all =
        "select concat_ws(' ', pg_typeof(j), pg_typeof(i), pg_typeof(r), pg_typeof(a), x) from %s x";
    assertThat(sql(all.formatted("t"))).isEqualTo(sql(all.formatted("piped")));
  }

  @Test
  void ambiguousDstHourIsLogged() throws Exception {
    sql(
        "create table t (at timestamptz); do $$ begin execute format('alter database %I set timezone = %L', current_database(), 'America/New_York'); end $$");
    copy("select timestamp '2026-11-01 01:30:00' \"at\"", Mode.APPEND);

    assertThat(copies.log()).contains("2026-11-01T01:30 occurs twice");
  }

  @Test
  void failedWideningNamesTheColumn() throws Exception {
    copy("select 1 n", Mode.REPLACE);
    sql("create view v as select n from t");

    assertThatThrownBy(() -> copy("select 1.5 n", Mode.REPLACE))
        .hasMessageContainingAll("alter \"n\" type DECIMAL", "used by a view", "Change the table");
  }

  @Test
  void narrowerColumnsAreChecked() throws Exception {
    sql(
        "create domain cents as numeric(9,2); create table t (d numeric(9,2), c cents, s timestamp(0), v varchar(2), f real, a numeric(9,1)[])");
    for (String item :
        List.of(
            "1.234 d",
            "1.234 c",
            "timestamp '2026-01-01 10:00:00.5' s",
            "'ab '::varchar v",
            "0.123456789::float8 f",
            "array[1.25] a")) {
      assertThatThrownBy(
              () -> copies.copy(url, "select " + item, into(url, "t", Mode.APPEND)), item)
          .hasMessageContaining("row 1, column");
    }
  }

  @Test
  void sourceThatFailsLateChangesNothing() throws Exception {
    copy("select 7 n", Mode.REPLACE);
    assertThatThrownBy(
            () ->
                copies.copy(
                    url,
                    "select 1 / (50000 - i) n from generate_series(1, 50000) i",
                    into(url, "t", Mode.APPEND)))
        .hasMessageContaining("division by zero");
    assertThat(sql("table t")).containsExactly("[7]");
  }

  @Test
  void extremeValuesSurviveDuckDb() throws Exception {
    sql(
        "create table s as select date '0044-03-15 BC' a, timestamp 'infinity' b, timestamptz '12000-01-01 00:00Z' c, time '24:00' d, 'NaN'::numeric e, '-Infinity'::float8 f, array[[1,2],[3,4]] g, 1e50 h, array[1 / 3.0] i; create table t (like s)");
    copies.copy(url, "table s", into("default", "s", Mode.REPLACE));
    copies.copy("default", "from s", into(url, "t", Mode.APPEND));
    assertThat(sql("table t")).isEqualTo(sql("table s"));
  }

  @Test
  void targetNameResolvesAsInTheQuery() throws Exception {
    sql(
        "create schema trial; create table t as select 1 n; create table trial.t (n int); create table u (n int)");
    copies.copy(url, "set search_path = trial; select 2 n", into(url, "t", Mode.REPLACE));
    copies.copy(url, "set search_path = trial, public; select 3 n", into(url, "u", Mode.REPLACE));
    copies.copy(url, "set search_path = trial; select 4.5 n", into(url, "fresh", Mode.REPLACE));
    assertThat(sql("table public.t; table trial.t; table public.u; table trial.fresh"))
        .containsExactly("[1]", "[2]", "[3]", "[4.5]");
  }

  @Test
  void namesThatWouldBeCutAreRejected() {
    String name = "é".repeat(32);
    assertThatThrownBy(
            () -> copies.copy(Copies.MEMORY, "select 1 n", into(url, name, Mode.REPLACE)))
        .hasMessageContaining("63 bytes");
    assertThatThrownBy(() -> copy("select 1 " + name, Mode.REPLACE))
        .hasMessageContaining("63 bytes");
  }

  @Test
  void sequencesAreAdvancedAndNeverSetBack() throws Exception {
    sql(
        "create sequence s start 90; create table t (a serial, b int generated always as identity, c int default nextval('s'))");
    copies.copy(url, "select 1 a, 20 b, 30 c", into(url, "t", Mode.REPLACE));
    assertThat(sql("insert into t default values returning *")).containsExactly("[2,21,90]");
  }

  @Test
  void widenedTableKeepsItsGrants() throws Exception {
    copy("select 1 n", Mode.REPLACE);
    sql("grant select on t to public");
    copies.copy(url, "select 3000000000 n", into(url, "t", Mode.REPLACE));
    assertThat(sql("select n, has_table_privilege('public', 't', 'select') from t"))
        .containsExactly("[3000000000,true]");
  }

  /** Builds the column directly, because the test's PostgreSQL lacks negative scales. */
  @Test
  void decimalWithANegativeScaleIsChecked() throws Exception {
    TargetColumn hundreds =
        new TargetColumn(
            "n", "numeric(6,-2)", ColumnType.parse("numeric(6,-2)"), 0, "numeric(6,-2)", false);
    assertThat(copies.fits(url, hundreds, new Value.Int(99_999_900))).isTrue();
    assertThat(copies.fits(url, hundreds, new Value.Int(150))).isFalse();
    assertThat(copies.fits(url, hundreds, new Value.Int(100_000_000))).isFalse();
  }

  @Test
  void replaceLeavesInheritingTablesAlone() throws Exception {
    sql("create table t (n int); create table heir () inherits (t); insert into heir values (9)");
    try {
      assertThatThrownBy(() -> copy("select 1 n", Mode.REPLACE)).hasMessageContaining("heir");
      assertThat(sql("select n from heir")).containsExactly("[9]");
    } finally {
      sql("drop table heir");
    }
  }
}
