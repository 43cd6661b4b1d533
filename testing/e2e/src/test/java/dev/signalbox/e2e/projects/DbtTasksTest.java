package dev.signalbox.e2e.projects;

import static dev.signalbox.e2e.projects.Project.task;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.Task;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares the task reported for each dbt node with a real dbt's {@code run_results.json}. */
@Tag("slow")
@Tag("dbt")
@Timeout(900)
class DbtTasksTest {
  private static final Map<String, String> STATES =
      Map.of(
          "success",
          "SUCCEEDED",
          "pass",
          "SUCCEEDED",
          "warn",
          "SUCCEEDED",
          "error",
          "FAILED",
          "fail",
          "FAILED",
          "skipped",
          "SKIPPED");

  @TempDir Path temp;
  private Project project;

  @BeforeEach
  void createProject() throws Exception {
    project = new Project(temp.resolve("project"), TestServer.spawn(temp.resolve("data")));
    project.write(
        "dbt/dbt_project.yml", "name: shop\nprofile: shop\nmodels: {+materialized: table}\n");
    project.write("dbt/seeds/raw.csv", "id\n1\n2\n");
    project.write("dbt/macros/price.sql", "{% macro price() %} -1 {% endmacro %}");
    project.write(
        "dbt/models/inlined.sql",
        "{{ config(materialized='ephemeral') }} select * from {{ ref('raw') }}");
    project.write(
        "dbt/models/orders.sql",
        "select id + {{ var('shift') + 1 }} as id from {{ ref('inlined') }}");
    project.write("dbt/models/orders/broken.sql", "select nothing_here from {{ ref('orders') }}");
    project.write("dbt/models/after.sql", "select * from {{ ref('broken') }}");
    project.write(
        "dbt/models/prices.sql", "-- {{ source('raw', 'rates') }}\nselect {{ price() }} as price");
    project.write(
        "dbt/models/sources.yml",
        "sources: [{name: raw, tables: [{name: rates, identifier: Rates_v2}, {name: unused}]}]");
    project.write("dbt/tests/positive.sql", "select * from {{ ref('prices') }} where price < 0");
    project.write(
        "dbt/tests/warns.sql", "{{ config(severity='warn') }} select * from {{ ref('orders') }}");
    project.write(
        "shop.yaml",
        """
    assets: {paths: [dbt/]}
    tasks:
      m:
        dbt: {project: dbt}
        datasource: warehouse
        params: {shift: 9}
        env: {PATH: "%s/bin:/usr/bin:/bin", DBT_TARGET_PATH: %s/target}
    """
            .formatted(Project.dbtEnvironment(), temp));
  }

  @AfterEach
  void stop() {
    project.server().close();
  }

  @Test
  void duckDb() throws Exception {
    // The model blocks on opening this named pipe until the test opens the other end.
    Path gate = temp.resolve("gate");
    Shell.run("mkfifo \"$0\"", gate.toString()).orThrow();
    project.write(
        "dbt/models/gated.py",
        "def model(dbt, session):\n  open('%s').read()\n  return dbt.ref('orders')\n"
            .formatted(gate));
    failAndContinue(
        "duckdb:" + temp.resolve("warehouse.duckdb"), () -> Files.writeString(gate, ""));
  }

  @Test
  void postgres() throws Exception {
    try (EmbeddedPostgres postgres =
            EmbeddedPostgres.builder().setPGStartupWait(Duration.ofMinutes(2)).start();
        var connection = postgres.getPostgresDatabase().getConnection();
        var gate = connection.createStatement()) {
      gate.execute("select pg_advisory_lock(1)");
      project.write(
          "dbt/models/gated.sql",
          "select pg_advisory_xact_lock(1)::text as x from {{ ref('orders') }}");
      failAndContinue(
          "postgresql://postgres@127.0.0.1:" + postgres.getPort() + "/postgres",
          () -> gate.execute("select pg_advisory_unlock(1)"));
    }
  }

  @Test
  void aRetryNeverAppendsTheRowsOfAnUnchangedModelAgain() throws Exception {
    project.write("h/dbt_project.yml", "name: h\nprofile: h\non-run-end: ['select nope']\n");
    project.write("h/models/rated.sql", "select {{ env_var('RATE') }} as rate");
    project.write(
        "h/models/events.sql",
        "{{ config(materialized='incremental') }} select * from {{ ref('base') }}");
    project.write("h/models/base.sql", "select 1 as id");
    String job =
        "assets: {paths: [h/]}\ntasks: {m: {dbt: {project: h}, datasource: 'duckdb:%s/h.duckdb', env: {RATE: 1, PATH: '%s/bin:/usr/bin'}}}"
            .formatted(temp, Project.dbtEnvironment());
    project.write("h.yaml", job);
    project.cli().succeeds("job", "apply", "h.yaml");
    project.cli().fails("run", "h");
    assertThat(project.cli().fails("retry", "h", "--failed")).contains("only the on-run-end hooks");

    project.write("h/dbt_project.yml", "name: h\nprofile: h\n");
    project.write("h.yaml", job.replace("RATE: 1", "RATE: 7"));
    project.cli().succeeds("job", "apply", "h.yaml");
    project.cli().succeeds("retry", "h", "--failed", "--latest");
    assertThat(executed(project.latest("h"))).containsOnlyKeys("rated");
  }

  private void failAndContinue(String url, Callable<?> openGate) throws Exception {
    project.cli().succeeds("datasource", "set", "warehouse", url);
    project.cli().succeeds("job", "apply", "shop.yaml");
    project.cli().succeeds("submit", "shop");
    Await.until(
        "the gated model runs",
        Duration.ofMinutes(4),
        () ->
            project.latest("shop").hasEndTime()
                || executed(project.latest("shop")).containsKey("gated"));
    assertThat(task(project.latest("shop"), "m.gated").getState()).isEqualTo("RUNNING");
    project.server().kill();
    var _ = openGate.call();
    project.server().restart();

    Run failed = project.awaitEnd("shop");
    assertThat(executed(failed)).hasSize(8).containsEntry("after", "SKIPPED");
    assertAgreesWithDbt(failed);
    ManifestEdges.assertEqual(project, "shop", "m", temp.resolve("target/manifest.json"));
    assertThat(failed.getMessage()).contains("SB-EXEC-042", "and 1 more failed");
    assertThat(task(failed, "m.warns").getMessage()).startsWith("warning: ");
    String log = project.cli().succeeds("logs", "shop", "m.broken");
    assertThat(log)
        .contains("select nothing_here")
        .isEqualTo(project.cli().succeeds("logs", "shop", "m.broken", "--tail", "999"));
    assertThat(log.lines()).allMatch(line -> line.startsWith("[broken] "));

    assertThat(executed(retry())).containsOnlyKeys("broken", "after", "positive");
    fixAndContinue();
  }

  private void fixAndContinue() throws Exception {

    project.write("dbt/models/orders/broken.sql", "select id from {{ ref('orders') }}");
    project.write("dbt/macros/price.sql", "{% macro price() %} 1 {% endmacro %}");
    project.cli().succeeds("job", "apply", "shop.yaml");
    Run fixed = retry();
    assertTablesAreDatasets();
    assertThat(executed(fixed)).containsOnlyKeys("broken", "after", "prices", "positive");
    assertThat(task(fixed, "m").getValuesMap())
        .containsEntry("nodes", "8")
        .containsEntry("warnings", "1");
    assertThat(
            project
                .cli()
                .succeeds(
                    "sql",
                    "--datasource",
                    "warehouse",
                    "-o",
                    "csv",
                    "-e",
                    "select sum(id) as total from after"))
        .contains("23");
  }

  /**
   * Checks that each dbt table's dataset has exactly one update. The failed runs make none, and the
   * final successful run also covers the models that earlier runs had already built.
   */
  private void assertTablesAreDatasets() throws Exception {
    for (String table : List.of("raw", "orders", "gated", "broken", "after", "prices")) {
      assertThat(project.dataset("warehouse." + table).getUpdatesList()).hasSize(1);
    }
    assertThat(checks("warehouse.prices")).containsExactly("PASSED", "FAILED", "FAILED");
    assertThat(checks("warehouse.orders")).containsOnly("WARNING");
    assertThat(project.cli().succeeds("lineage", "shop"))
        .contains("warehouse.raw.rates_v2")
        .doesNotContain("inlined", "positive", "unused");
    assertThat(project.cli().succeeds("lineage", "warehouse.after", "--tables", "--upstream"))
        .containsSubsequence("warehouse.broken", "warehouse.orders", "warehouse.raw")
        .doesNotContain("rates");
  }

  /** The states of the dataset's checks, the newest first. */
  private List<String> checks(String dataset) throws Exception {
    return project.dataset(dataset).getObservationsList().stream()
        .flatMap(observation -> observation.getChecksList().stream())
        .map(check -> check.getState())
        .toList();
  }

  private Run retry() throws Exception {
    assertThat(project.dataset("warehouse.prices").getState()).isEqualTo("FAILING");
    var _ = project.cli().run("retry", "shop", "--failed", "--latest");
    Run run = project.awaitEnd("shop");
    assertAgreesWithDbt(run);
    return run;
  }

  private static Map<String, String> executed(Run run) {
    return run.getTasksList().stream()
        .filter(task -> task.getChildOf().equals("m") && !task.getBypassed())
        .collect(Collectors.toMap(task -> task.getName().substring(2), Task::getState));
  }

  private void assertAgreesWithDbt(Run run) throws Exception {
    Map<String, String> expected = new TreeMap<>();
    for (JsonNode result :
        new ObjectMapper()
            .readTree(temp.resolve("target/run_results.json").toFile())
            .path("results")) {
      String name = result.path("unique_id").asText().split("\\.", -1)[2];
      expected.put(name, STATES.getOrDefault(result.path("status").asText(), "unknown"));
      for (var attempt : task(run, "m." + name).getAttemptsList()) {
        long ms =
            Timestamps.toMillis(attempt.getEndTime()) - Timestamps.toMillis(attempt.getStartTime());
        assertThat(ms - result.path("execution_time").asDouble() * 1000).isBetween(-1.0, 1.0);
      }
    }
    assertThat(executed(run)).as(run.getMessage()).isEqualTo(expected);
  }
}
