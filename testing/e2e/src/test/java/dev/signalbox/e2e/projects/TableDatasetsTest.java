package dev.signalbox.e2e.projects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.DatasetUpdateInfo;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests dataset updates that are inferred from tables or announced at run time. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TableDatasetsTest {
  private Project project;

  @BeforeAll
  void start(@TempDir Path temp) throws Exception {
    project =
        new Project(
            Files.createDirectory(temp.resolve("project")),
            TestServer.embedded(temp.resolve("data")));
  }

  @AfterAll
  void stop() {
    project.server().close();
  }

  @Test
  void theExampleJobsTriggerEachOtherThroughDatasets() throws Exception {
    for (String file : List.of("load.yaml", "revenue.yaml", "report.yaml")) {
      // Move the daily schedule, so that it does not start an extra run during the test.
      project.write(
          "shop/" + file,
          Files.readString(Launcher.root().resolve("examples/datasets").resolve(file))
              .replace("0 3 * * *", "0 3 29 2 *"));
    }
    project.cli().succeeds("job", "apply", "shop");
    project.cli().succeeds("run", "shop-load");
    Await.until(
        "the report has started",
        Duration.ofMinutes(2),
        () ->
            project.server().api().list(ListRequest.getDefaultInstance()).getRunsList().stream()
                .anyMatch(run -> run.getName().equals("shop-report")));
    assertThat(project.awaitEnd("shop-report").getTasks(0).getValuesMap())
        .containsEntry("best", "north");
    assertThat(project.dataset("shop_revenue").getUpdatesList())
        .extracting(DatasetUpdateInfo::getFieldsMap)
        .containsExactly(Map.of("shops", "2"));
    assertThat(project.cli().succeeds("job", "apply", "shop")).contains("3 unchanged");
    project.cli().succeeds("run", "shop/load.yaml");
    assertThat(project.dataset("shop_orders").getUpdatesList())
        .as("after an ad hoc run")
        .hasSize(1);
  }

  @Test
  void filesCopiesAndAnnouncementsUpdateDatasets() throws Exception {
    project.write("large.sql", "create table large as select 1; -- " + "x".repeat(1_200_000));
    project.write("q.sql.j2", "create table rendered as select '{{ run.id }}'");
    project.write("rows.csv", "id\n1\n");
    project.write(
        "all.yaml",
        """
   assets: [large.sql, q.sql.j2, rows.csv]
   tasks:
     large: {sql: {file: large.sql}}
     template: {sql: {file: q.sql}}
     load: {for-each: [x, y], load: rows.csv, into: {table: "loaded_${each}", mode: replace}}
     script: {script: 'echo signalbox_update=files >>"$SIGNALBOX_VALUES"'}
     rows:
       sql: |
         select 'first' as "values.signalbox_update";
         select {dataset: 'days', window_start: d, window_end: d + 1} as "values.signalbox_update"
         from (values (date '2026-01-01'), (date '2026-01-02')) t(d);
         select 'never' as "values.signalbox_update" where false;
   """);
    project.cli().succeeds("job", "apply", "all.yaml");
    project.cli().succeeds("run", "all");
    assertThat(project.dataset("days").getUpdatesList())
        .extracting(update -> update.getWindowStart().substring(0, 10))
        .containsExactly("2026-01-02", "2026-01-01");
    for (String name : List.of("large", "rendered", "loaded_x", "loaded_y", "files", "first")) {
      assertThat(project.dataset(name).getUpdatesList()).as(name).hasSize(1);
    }
    assertThat(
            project.latest("all").getTasksList().stream()
                .flatMap(task -> task.getValuesMap().keySet().stream()))
        .as("only the copies have outputs")
        .containsExactly("rows", "rows");
  }

  @Test
  void aTriggeredJobNeedsDefaults() throws Exception {
    project.write("p.yaml", "{on: {all: [a]}, params: {n: {type: integer}}, script: echo}");
    assertThat(project.cli().fails("job", "apply", "p.yaml"))
        .contains("a run that datasets start has no value");
  }
}
