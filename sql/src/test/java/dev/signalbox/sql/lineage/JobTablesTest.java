package dev.signalbox.sql.lineage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Check;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.FileSpec;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JobTablesTest {
  private static TaskSpec task(String program, String source) {
    return TaskSpec.of("t", new Action.Sql(program, source));
  }

  private static DatasetUse tables(JobSpec job) {
    return JobTables.addTo(job).tasks().getFirst().get(TaskOption.TABLES);
  }

  private static DatasetUse tables(TaskSpec task) {
    return tables(JobSpec.of("job", task));
  }

  private static List<String> names(@Nullable String tables) {
    return tables == null
        ? List.of()
        : Stream.of(tables.split(" ", -1)).map("db."::concat).toList();
  }

  @Test
  void checksUpdateTheTablesThatTheirTaskWritesAndReadTheOthers() {
    List<Check> checks =
        Stream.of("a", "source")
            .map(table -> new Check("rows", table, table, new Check.Rows(1, 9), "", false))
            .toList();
    JobSpec job =
        JobSpec.of(
            "job",
            TaskSpec.of("t-checks", new Action.Checks("db", "", checks)).withNeeds("t"),
            task("insert into a select * from source; delete from b", "db"));
    assertThat(tables(job)).isEqualTo(new DatasetUse(names("source"), names("a b")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
"""
duckdb | CREATE OR REPLACE TABLE main.Orders AS FROM raw.orders | raw.orders | orders
duckdb | insert or replace into t by name select * from a, b x join c using (id), d | a b c d | t
duckdb | merge into t as o using s on o.id = s.id when matched then update set a = 1, b = 2 when not matched then insert values (1) | s | t
duckdb | copy t (a, b) from 'x.csv'; copy u to 'u.csv'; copy (from v) to 'v.csv' | u v | t
duckdb | create table n as from t; alter table t rename to old; alter table n rename to t; drop table old | | t
duckdb | create table s.n as from a; drop table if exists s.t; alter table s.n rename to t | a | s.t
duckdb | create temp table x as from a; insert into x from b; insert into t from temp.x, x | a b | t
duckdb | create table x as from a; create view v as from x; insert into t from v; drop view v; drop table x | a | t
duckdb | create table if not exists t (a int, b int as (a)); create index i on u (a); alter table v rename a to b | |
duckdb | create table if not exists t as from a; create table u (a int) | a | t u
duckdb | with a as (from a), b(x) as materialized (from a) insert into t from b | a | t
duckdb | with recursive r(n) as (select 1 union all select n from r) from r | |
duckdb | select extract(year from d), a is distinct from b, (replace(a, 'x', 'y')) from read_csv('x'), 'y.csv', information_schema.tables | |
duckdb | select 'insert into a' /* delete from b */; explain insert into c select 1; create macro m() as table from d | |
duckdb | create table t as pivot a on x, y using sum(z) | a | t
duckdb | use other; truncate t; use main; delete from u using other.main.a | other.a | other.t u
duckdb | select * from a TO TRAIN LinearRegressor LABEL y INTO m; select * from b TO PREDICT p.y USING n | a b n | m p
postgres | insert into public."T" select * from a on conflict (id) do update set x = 1, y = 2 returning x, y | a | t
postgres | with moved as (delete from a returning *), u as (update b set x = 1) insert into t select * from moved | | a b t
postgres | update only t o set (x, y) = (1, 2), z = a.z from a, b where true; select 1 from c for update of c | a b c | t
postgres | select * into t from a; select * into temp x from a; delete from x; refresh materialized view concurrently v | a | t v
postgres | do $b$ begin select 1 into n from a; if n > 0 then insert into t values (1); else truncate u, v; end if; end $b$ | a | t u v
postgres | create function f() returns table (a int) as $$ delete from t $$; revoke insert on u from x; create table if not exists c (a int references p (a) on delete cascade) | |
postgres | set search_path to mart, public; begin; create unlogged table t as table public.a; commit | a | mart.t
postgres | create table s.t as select 1; alter table s.t set schema public; alter table p attach partition q for values from (1) to (2) | | p t
mysql | create table n like t; insert ignore n select * from `a`; rename table t to old, n to t; drop table old | a | t
mysql | replace into db.t select * from a; insert into u select * from b on duplicate key update x = 1, y = 2 | a b | t u
mysql | update a join t x on a.id = x.id set x.n = a.n; delete o from u o join b on true | a b | t u
mysql | load data local infile 'x' replace into table t; select 1 into @n from dual; select 1 into outfile 'x' | | t
mysql | create table if not exists t select * from a; create trigger g after insert on a for each row delete from b | a | t
sqlite | update or ignore [t] set a = 1 | | t
hive | insert overwrite table t partition (d = 1) select * from a | a | t
""")
  void findsWhatAProgramReadsAndLeavesChanged(
      String kind, String program, @Nullable String reads, @Nullable String writes) {
    String source = kind + "://127.0.0.1/db";
    assertThat(tables(task(program, source)))
        .isEqualTo(new DatasetUse(names(reads), names(writes)));
    // Every truncation of the SQL must still yield valid table names, because an invalid name would
    // make registering the job fail.
    for (int end = 1; end < program.length(); end++) {
      assertThat(tables(task(program.substring(0, end), source)).produces())
          .allMatch(Bounds::isName);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "default, t",
    "Warehouse, warehouse.t",
    "${vars.db}, db.t",
    "duckdb:/data/${vars.stage}.duckdb, stage.t",
    "jdbc:postgresql://ada@127.0.0.1:5432/shop?user=ada&sslcert=/a/b, shop.t",
    "mysql://ada@127.0.0.1, mysql.t",
    "mysql://ada@127.0.0.1/, mysql.t",
    "postgresql://ada:pw@127.0.0.1/shop,",
    "duckdb::memory:,"
  })
  void theDataSourceIsThePrefix(String source, @Nullable String name) {
    assertThat(tables(task("delete from t", source)).produces())
        .isEqualTo(Stream.ofNullable(name).toList());
  }

  @Test
  void unusualNamesStayApart() {
    assertThat(tables(task("truncate `a b`, `a+b`, 订单, 客户, " + "x".repeat(200), "shop")).produces())
        .hasSize(5)
        .allMatch(Bounds::isName);
  }

  @Test
  void aCopyProducesItsTableUnlessOnlyTheRunKnowsIt() {
    assertThat(tables(into(task("from a", "default"), "raw.\"T\"")))
        .isEqualTo(new DatasetUse(List.of("a"), names("raw.t")));
    assertThat(tables(into(TaskSpec.of("t", CopySpec.LOAD), "public.t")).produces())
        .containsExactly("db.t");
    assertThat(tables(into(task("from a", "default"), "t_${params.day}")).produces()).isEmpty();
    assertThat(
            tables(
                TaskSpec.of(
                    "t",
                    new Action.Sql(
                            "select * from a TO TRAIN LinearRegressor LABEL y INTO m", "default")
                        .into(CopySpec.ofModels("db")))))
        .isEqualTo(new DatasetUse(List.of("a"), names("m")));
  }

  private static TaskSpec into(TaskSpec task, String table) {
    return task.withAction(
        ((Action.Sql) task.action())
            .into(new CopySpec("", "db", table, CopySpec.Mode.REPLACE, List.of(), "", true)));
  }

  @Test
  void aTemplateHasTheLiteralNamesOfAllBranches() {
    String template =
        """
   {# don't #}{% if params.full %}truncate u;{% else %}delete from v{% endif %};
   insert into t select * from a{% if x %} where d = {{ params.d | sql_string('duckdb') }}{% endif %};
   delete from t_{{ params.d }}; delete from {{ vars.s }}.x; delete from y{% if x %}_test{% endif %};
   {% include "more.sql" %}
   """;
    Assets files =
        Assets.of(
            Map.of(
                "q.sql.j2",
                template.getBytes(StandardCharsets.UTF_8),
                "more.sql",
                "truncate w; {% include 'more.sql' %}".getBytes(StandardCharsets.UTF_8)));
    assertThat(
            tables(
                JobSpec.of("job", task("--", "db").withFiles(FileSpec.NONE.withSqlFile("q.sql")))
                    .withAssets(files)))
        .isEqualTo(new DatasetUse(names("a"), names("t u v w")));
  }
}
