package dev.signalbox.e2e.projects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Task;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.TestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests dbt node selection, time windows, state, source freshness and operations on real dbt. */
@Tag("slow")
@Tag("dbt")
@Timeout(900)
class DbtCommandsTest {
  @TempDir Path temp;
  private Project project;

  @BeforeEach
  void createProject() throws Exception {
    project = new Project(temp.resolve("project"), TestServer.embedded(temp.resolve("data")));
    project.write(
        "dbt/dbt_project.yml", "name: shop\nprofile: shop\nmodels: {+materialized: table}\n");
    project.write(
        "dbt/models/a.sql",
        "{{ config(event_time='ts') }} select * from {{ source('main', 'raw') }}");
    project.write("dbt/models/b.sql", "select * from {{ ref('a') }}");
    project.write("dbt/models/c.sql", "select * from {{ ref('b') }}");
    project.write(
        "dbt/models/all.yml",
        """
        sources: [{name: main, tables: [{name: raw, loaded_at_field: ts, freshness: {warn_after: {count: 1, period: day}}}]}]
        models: [{name: b, columns: [{name: n, data_tests: [not_null]}]}]
        """);
    project.cli().succeeds("datasource", "set", "w", "duckdb:" + temp.resolve("w.duckdb"));
    sql(
        "create table raw as select range::timestamptz as ts, 1 as n from range(timestamp '2025-01-01 12:00', timestamp '2025-01-04', interval 1 day)");
  }

  @AfterEach
  void stop() {
    project.server().close();
  }

  private List<String> warningsOf(String dbtKeys, String taskKeys, String jobKeys)
      throws Exception {
    apply("shop", dbtKeys, taskKeys, jobKeys);
    project.cli().succeeds("run", "shop");
    return project.latest("shop").getWarningCodesList();
  }

  @Test
  void hazardsAreWarningsOfTheRun() throws Exception {
    project.write(
        "dbt/models/d.sql",
        "select '{{ var('region', 'north') }}' as r {% if var('few', none) %} limit 0 {% endif %}");
    project.write("dbt/tests/odd.sql", "{{ config(severity='warn') }} from {{ ref('c') }}");
    String optional = "params: {p: {required: false}}";
    assertThat(warningsOf("select: a d", "params: {few: '${params.p}', region: ''}", optional))
        .isEmpty();
    assertThat(
            warningsOf(
                "select: a d", "params: {few: '${params.p}'}", "params: {p: {default: false}}"))
        .containsExactly("dbt.false-text");
    assertThat(warningsOf("select: a+ d tpyo", "params: {region: '${params.p}'}", optional))
        .containsExactly("dbt.empty-variable", "dbt.empty-selector", "dbt.test-warned");
    assertThat(project.latest("shop").getWarningsList())
        .contains("task m: no node matches tpyo", "task m: dbt reports the status warn for odd");
  }

  @Test
  void aStrictTaskBuildsNothingIfASelectorMatchesNothing() throws Exception {
    apply("shop", "select: a tpyo", "", "strict: true");
    project.cli().fails("run", "shop");
    assertThat(Project.task(project.latest("shop"), "m").getMessage())
        .contains("dbt.empty-selector: no node matches tpyo");
    assertThat(executed("shop")).isEmpty();
  }

  @Test
  void theRetryOfAStrictTaskRunsATestThatHasWarned() throws Exception {
    sql("create table odd as select 1 as n");
    project.write("dbt/tests/none_odd.sql", "{{ config(severity='warn') }} from odd");
    apply("shop", "", "", "strict: true");
    project.cli().fails("run", "shop");
    assertThat(project.latest("shop").getMessage()).contains("SB-TASK-420", "dbt.test-warned");

    sql("delete from odd");
    project.cli().succeeds("retry", "shop", "--failed");
    assertThat(executed("shop")).containsExactly("m.none_odd");
  }

  @Test
  void oneModelRunsAgainWithOrWithoutWhatFollowsIt() throws Exception {
    apply("shop", "", "", "");
    for (String command : List.of("run shop", "logs shop", "logs shop m --tail 999")) {
      assertThat(project.cli().succeeds(command.split(" ", -1)))
          .contains("OK created")
          .doesNotContain("] :: ", "[dbt.");
    }

    project.cli().succeeds("retry", "shop", "--task", "m.b");
    assertThat(executed("shop")).containsExactly("m.b", "m.not_null_b_n");
    assertThat(Project.task(project.latest("shop"), "m.c").getMessage()).contains("out of date");
    project.cli().succeeds("retry", "shop", "--task", "m.b", "--downstream");
    assertThat(executed("shop")).containsExactly("m.b", "m.not_null_b_n", "m.c");

    assertThat(Stream.of("w.a", "w.b", "w.c").map(name -> project.dataset(name).getUpdatesCount()))
        .containsExactly(1, 3, 2);
    assertThat(project.dataset("w.b").getObservationsList())
        .hasSize(3)
        .allMatch(each -> each.getRows() == 3 && each.hasDurationMs());
    assertThat(project.dataset("w.a").getConsumersList()).isEmpty();
  }

  @Test
  void aFailedTestNamesTheModelThatHasCopiedTheSource() throws Exception {
    sql("update raw set n = null");
    apply("shop", "", "", "");
    assertThat(project.cli().fails("run", "shop"))
        .contains("retry " + project.latest("shop").getId() + " --task m.a --downstream");
    assertThat(project.cli().succeeds("retry", "shop", "--failed", "--dry-run"))
        .contains("runs: m\n", "and runs: m.not_null_b_n, m.c\n");

    sql("update raw set n = 1");
    project.cli().succeeds("retry", "shop", "--task", "m.a", "--downstream");
  }

  @Test
  void aTaskForCiRefusesToWriteTheRelationsOfProduction() throws Exception {
    project.write(
        "dbt/macros/schema.sql",
        "{% macro generate_schema_name(own, node) %}{{ own or target.schema }}{% endmacro %}");
    project.write(
        "dbt/dbt_project.yml",
        "name: shop\nprofile: shop\nmodels: {+materialized: table, +schema: marts}\nseeds: {+schema: marts}");
    project.write("dbt/seeds/rates.csv", "n\n1");
    project.write(
        "dbt/snapshots/s.sql",
        "{% snapshot s %}{{ config(target_schema='history', unique_key='ts', strategy='check', check_cols='all') }} select * from {{ ref('a') }}{% endsnapshot %}");
    apply("prod", "args: [--store-failures]", "artifacts: dbt/target/manifest.json", "");
    project.cli().succeeds("run", "prod");

    project.write("dbt/models/c.sql", "select n + 1 as n from {{ ref('b') }}");
    project.write("dbt/models/d.sql", "{{ config(schema='MAIN', alias='Raw') }} select 0 as n");
    project.write("dbt/models/e.sql", "{{ config(schema='ci') }} select * from {{ ref('b') }}");
    String ci = "schema: ci, state: prod, defer: true, ";
    apply("ci", ci + "exclude: a b, args: [--store-failures]", "", "");
    assertThat(project.cli().fails("run", "ci"))
        .contains("relations of prod: MAIN.Raw, history.s, marts.c, marts.rates.");
    assertThat(executed("ci")).isEmpty();
    apply("ci", ci + "command: test, args: [--store-failures]", "", "");
    assertThat(project.cli().fails("run", "ci")).contains("prod: dbt_test__audit.not_null_b_n.");

    apply("ci", ci + "select: e rates not_null_b_n, args: [--exclude-resource-type, seed]", "", "");
    project.cli().succeeds("run", "ci");
    assertThat(sql("select sum(n) from marts.c")).endsWith("\n3\n");

    apply("deploy", "schema: main, state: prod, select: c", "", "");
    assertThat(project.cli().succeeds("run", "deploy")).contains("has the same schema");
    assertThat(project.latest("deploy").getWarningCodesList()).containsExactly("dbt.same-schema");
    assertThat(sql("select sum(n) from marts.c")).endsWith("\n6\n");
  }

  @Test
  void aChangedModelIsBuiltOnTheTablesOfProduction() throws Exception {
    apply("prod", "", "artifacts: dbt/target/manifest.json", "");
    project.write("dbt/models/c.sql", "select n + 1 as n from {{ ref('b') }}");
    apply("ci", "schema: ci, state: prod, defer: true, select: 'state:modified+'", "", "");
    assertThat(project.cli().fails("run", "ci")).contains("prod needs a successful run");

    project.cli().succeeds("run", "prod");
    project.cli().succeeds("run", "ci");

    assertThat(executed("ci")).containsExactly("m.c");
    assertThat(sql("select sum(n) from ci.c")).endsWith("\n6\n");
  }

  @Test
  void anEarlierWindowBuildsItsOwnBatchOnceTheFileIsFree() throws Exception {
    project.write(
        "dbt/models/b.sql",
        "{{ config(materialized='incremental', incremental_strategy='microbatch', event_time='ts', batch_size='day', begin='2025-01-01') }} select * from {{ ref('a') }}");
    apply("shop", "args: [--exclude-resource-type, test]", "", "schedule: '0 3 1 1 *'\nwindow: 1d");
    Process holder =
        new ProcessBuilder(
                Project.dbtEnvironment() + "/bin/python",
                "-uc",
                "import duckdb, sys; held = duckdb.connect(sys.argv[1]); print(); sys.stdin.read()",
                temp + "/w.duckdb")
            .start();
    try (var _ = holder.getOutputStream()) {
      assertThat(holder.getInputStream().read()).isPositive();
      project.cli().succeeds("submit", "shop", "-p", "tick=2025-01-03T03:00:00Z");
      Await.until(
          "dbt waits",
          Duration.ofMinutes(4),
          () ->
              project.latest("shop").hasEndTime()
                  || project
                      .cli()
                      .succeeds("logs", "shop")
                      .contains("Waiting for the DuckDB file"));
    }

    assertThat(project.awaitEnd("shop").getState())
        .as(project.cli().succeeds("logs", "shop"))
        .isEqualTo("SUCCEEDED");
    assertThat(executed("shop")).containsExactly("m.a", "m.b", "m.c");
    assertThat(sql("select day(ts) as d from b")).isEqualTo("d\n2\n");
  }

  @Test
  void aFullRefreshByTheEnvironmentBuildsMoreThanTheWindow() throws Exception {
    project.write(
        "dbt/models/b.sql",
        "{{ config(materialized='incremental', incremental_strategy='microbatch', event_time='ts', batch_size='year', begin='2025-01-01') }} select * from {{ ref('a') }}");
    apply(
        "shop",
        "event-time: window",
        "",
        "schedule: '0 3 1 1 *'\nwindow: 1d\ndefaults: {env: {DBT_FULL_REFRESH: 1}}");
    project.cli().succeeds("run", "shop", "-p", "tick=2026-01-03T03:00:00Z");
    assertThat(sql("select count(*) from b")).endsWith("\n3\n");
  }

  @Test
  void aJobWithTheRulesOfRelease04BuildsTheRangeOfDbt() throws Exception {
    project.write(
        "dbt/models/b.sql",
        "{{ config(materialized='incremental', incremental_strategy='microbatch', event_time='ts', batch_size='year', begin='2025-01-01') }} select * from {{ ref('a') }}");
    apply("shop", "", "", "schedule: '0 3 1 1 *'\nwindow: 1d\nrules: 0.4");
    project.cli().succeeds("run", "shop", "-p", "tick=2026-01-03T03:00:00Z");
    assertThat(sql("select count(*) from b")).endsWith("\n3\n");
  }

  @Test
  void aRetryNoticesTheFilesAndVariablesThatModelsRead() throws Exception {
    project.write("dbt/models/filed.sql", "select n from read_csv('n.csv')");
    project.write(
        "dbt/models/coded.py",
        "import os\ndef model(dbt, session):\n  return session.sql('select ' + os.environ['N'] + ' as n')");
    project.write("dbt/tests/two.sql", "select 1 where {{ env_var('N') }} < 2");
    for (int n = 1; n <= 2; n++) {
      project.write("dbt/n.csv", "n\n" + n);
      apply("shop", "", "", "defaults: {env: {N: " + n + "}}");
      var _ =
          project.cli().run((n == 1 ? "run shop" : "retry shop --failed --latest").split(" ", -1));
    }
    assertThat(executed("shop")).containsExactlyInAnyOrder("m.filed", "m.coded", "m.two");
  }

  @Test
  void aSourceIsAsFreshAsItsNewestRow() throws Exception {
    project.write(
        "dbt/macros/add.sql",
        "{% macro add(n) %}{% do run_query('insert into raw values (now(), ' ~ n ~ ')') %}{% endmacro %}");
    apply("fresh", "command: source freshness", "", "freshness: {w.raw: 1d}");
    apply("add", "command: run-operation, macro: add", "params: {n: 7, other: 1}", "");

    project.cli().succeeds("run", "fresh");
    Await.until("the source is stale", () -> project.dataset("w.raw").getState().equals("STALE"));
    project.cli().succeeds("run", "add");
    project.cli().succeeds("run", "fresh");

    assertThat(project.dataset("w.raw").getState()).isEqualTo("FRESH");
    assertThat(sql("select max(n) from raw")).endsWith("\n7\n");
  }

  private void apply(String name, String dbtKeys, String taskKeys, String jobKeys)
      throws Exception {
    project.write(
        name + ".yaml",
        "assets: {paths: [dbt/]}\ntasks: {m: {dbt: {project: dbt, %s}, datasource: w, env: {PATH: '%s/bin:/usr/bin'}, %s}}\n%s"
            .formatted(dbtKeys, Project.dbtEnvironment(), taskKeys, jobKeys));
    project.cli().succeeds("job", "apply", name + ".yaml");
  }

  private List<String> executed(String job) {
    return project.latest(job).getTasksList().stream()
        .filter(task -> task.getChildOf().equals("m") && !task.getBypassed())
        .map(Task::getName)
        .toList();
  }

  private String sql(String text) throws Exception {
    return project
        .cli()
        .succeeds("sql", "--datasource", "w", "-o", "csv", "-e", text)
        .replace("\r", "");
  }
}
