package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.CompareRunsRequest;
import dev.signalbox.api.v1.DataSource;
import dev.signalbox.api.v1.DataSourceServiceGrpc;
import dev.signalbox.api.v1.DeleteJobRequest;
import dev.signalbox.api.v1.DiffJobRequest;
import dev.signalbox.api.v1.DiffLine;
import dev.signalbox.api.v1.GetGridRequest;
import dev.signalbox.api.v1.GetJobRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.KeptJob;
import dev.signalbox.api.v1.ListDataSourcesRequest;
import dev.signalbox.api.v1.ListJobsRequest;
import dev.signalbox.api.v1.ListJobsResponse;
import dev.signalbox.api.v1.ListTasksRequest;
import dev.signalbox.api.v1.ListTasksResponse;
import dev.signalbox.api.v1.PoliciesGrpc;
import dev.signalbox.api.v1.Policy;
import dev.signalbox.api.v1.PreviewScheduleRequest;
import dev.signalbox.api.v1.RetryOptions;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunComparison;
import dev.signalbox.api.v1.RunDetailsGrpc;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.RunSummary;
import dev.signalbox.api.v1.SchedulePreview;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.api.v1.Task;
import dev.signalbox.api.v1.TaskGraph;
import dev.signalbox.api.v1.TaskGrid;
import dev.signalbox.api.v1.VariableServiceGrpc;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The details of runs and jobs that the web UI shows, from a real server. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DetailsTest {
  /** The parameter "broken" selects which item of the task "load" fails. */
  private static final String PIPELINE =
      """
      params: {broken: none, regions: 'north,south'}
      tasks:
        extract: {for-each: [a, b], script: ':'}
        load:
          needs: [extract]
          for-each: ${params.regions}
          env: {BROKEN: '${params.broken}'}
          script: test "$SIGNALBOX_EACH" != "$BROKEN"
        report: {needs: [load], script: ':'}
        publish: {needs: [report], job: inner}
        optional: {if: "params.broken == 'never'", script: ':'}
        after-optional: {needs: [optional], script: ':'}
      """;

  private TestServer server;
  private RunDetailsGrpc.RunDetailsBlockingStub details;
  private JobServiceGrpc.JobServiceBlockingStub jobs;
  private String succeeded;
  private String failed;

  @BeforeAll
  void start(@TempDir Path temp) throws Exception {
    String config = "datasources: {warehouse: {url: 'postgres://db.invalid/sales'}}";
    Path file = Files.writeString(temp.resolve("config.yaml"), config);
    server = TestServer.embedded(temp.resolve("data"), "--config", file.toString());
    details = server.stub(RunDetailsGrpc::newBlockingStub);
    jobs = server.stub(JobServiceGrpc::newBlockingStub);
    apply(document("inner", "tasks: {copy: {for-each: [x, y], script: ':'}}"));
    apply(document("pipeline", PIPELINE));
    succeeded = run(RunRequest.newBuilder().setJob("pipeline"));
    failed = run(RunRequest.newBuilder().setJob("pipeline").putParams("broken", "south"));
  }

  @AfterAll
  void stop() throws Exception {
    server.close();
    server.killSupervisor();
  }

  private static JobDocument.Builder document(String name, String text) {
    return JobDocument.newBuilder().setName(name).setText(text);
  }

  private void apply(JobDocument.Builder document) {
    var _ = jobs.apply(ApplyJobsRequest.newBuilder().addDocuments(document).build());
  }

  private static GetRequest of(String run) {
    return GetRequest.newBuilder().setRun(run).build();
  }

  private String run(RunRequest.Builder request) throws Exception {
    String id = server.api().run(request.build()).getId();
    Await.until(id + " ends", () -> details.getSummary(of(id)).getRun().hasEndTime());
    return id;
  }

  private RunComparison compare(String run) {
    return details.compare(CompareRunsRequest.newBuilder().setRun(run).build());
  }

  private static List<String> changed(List<DiffLine> lines) {
    return lines.stream()
        .filter(line -> !line.getKind().equals("same"))
        .map(line -> line.getKind() + " " + line.getText().strip())
        .toList();
  }

  @Test
  void theSummaryNamesTheTaskThatCausedTheFailure() {
    RunSummary summary = details.getSummary(of(failed));

    assertThat(summary.getFailuresList()).extracting(Task::getName).containsExactly("load.south");
    assertThat(summary.getFailures(0).getAttempts(0).getExitCode()).isEqualTo(1);
    assertThat(summary.getTaskCountsMap())
        .isEqualTo(Map.of("SUCCEEDED", 3, "FAILED", 2, "SKIPPED", 4));
    assertThat(details.getSummary(of(succeeded)).getResultsList())
        .extracting(Task::getName)
        .containsExactlyInAnyOrder("publish.copy.x", "publish.copy.y");
  }

  @Test
  void onlyTasksBehindAFailureAreUpstreamFailed() {
    assertThat(details.getGraph(of(failed)).getNodesList())
        .filteredOn(TaskGraph.Node::getUpstreamFailed)
        .extracting(TaskGraph.Node::getName)
        .containsExactly("report", "publish");
    assertThat(server.api().get(of(failed)).getTasksList())
        .filteredOn(Task::getUpstreamFailed)
        .extracting(Task::getName)
        .containsExactly("report", "publish");
  }

  @Test
  void theGraphHasGroupsAndDependencies() {
    List<TaskGraph.Node> nodes = details.getGraph(of(succeeded)).getNodesList();

    assertThat(nodes)
        .extracting(
            node ->
                "%s %s [%s] %s"
                    .formatted(
                        node.getName(),
                        node.getKind(),
                        node.getGroup(),
                        node.getNeedsList().stream().map(i -> nodes.get(i).getName()).toList()))
        .contains(
            "extract.a script [extract] []",
            "load script [] [load.north, load.south]",
            "load.north script [load] [extract.a, extract.b]",
            "publish job [] [publish.copy.x, publish.copy.y]",
            "publish.copy.x script [publish] [report]");
    assertThat(nodes.getFirst().getAttempts(0).hasEndTime()).isTrue();
  }

  @Test
  void tasksAreFilteredAndPaged() {
    var request = ListTasksRequest.newBuilder().setRun(failed).setSearch("LOAD").setPageSize(2);

    ListTasksResponse first = details.listTasks(request.build());
    ListTasksResponse second =
        details.listTasks(request.clone().setPageToken(first.getNextPageToken()).build());

    assertThat(first.getTasksList())
        .extracting(Task::getName)
        .containsExactly("load", "load.north");
    assertThat(second.getTasksList()).extracting(Task::getName).containsExactly("load.south");
    assertThat(second.getTotal()).isEqualTo(3);
    assertThat(second.getNextPageToken()).isEmpty();
    assertThat(details.listTasks(request.addStates("succeeded").build()).getTotal()).isEqualTo(1);
    assertThatThrownBy(() -> details.listTasks(request.addStates("FAILD").build()))
        .hasMessageContaining("Did you mean \"FAILED\"");
  }

  @Test
  void everyKindOfTaskHasADefinition() {
    var request = ListTasksRequest.newBuilder().setRun(succeeded);

    assertThat(details.listTasks(request.setName("load").build()).getDefinition())
        .contains("for-each: ${params.regions}");
    assertThat(details.listTasks(request.setName("load.north").build()).getDefinition())
        .contains("script: test");
    assertThat(details.listTasks(request.setName("publish.copy.x").build()).getDefinition())
        .contains("script:");
    assertThat(details.listTasks(request.setName("absent").build()).getTotal()).isZero();
  }

  @Test
  void aPasswordInADataSourceIsNeverShown() throws Exception {
    String text =
        "tasks: {q: {if: 1 == 2, sql: select 1, datasource: 'postgresql://u:hunter2@db.invalid/x'}}";
    run(RunRequest.newBuilder().setDocument(document("private", "tasks: {q: {script: ':'}}")));
    String run = run(RunRequest.newBuilder().setDocument(document("private", text)));

    var task = details.listTasks(ListTasksRequest.newBuilder().setRun(run).setName("q").build());

    assertThat(task.getDefinition()).contains("datasource: postgresql:…\n");
    assertThat(changed(compare(run).getDefinitionList()))
        .contains("added datasource: postgresql:…");
  }

  @Test
  void aComparisonShowsWhatChangedSinceTheLastSuccess() throws Exception {
    String text =
        "params: {n: 1}\nassets: {a.sql: SELECT %d}\n"
            + "tasks: {t: {env: {V: '${vars.zone}'}, script: exit %d}}";
    var variables = server.stub(VariableServiceGrpc::newBlockingStub);
    var _ = variables.set(SetValueRequest.newBuilder().setName("zone").setValue("eu").build());
    apply(document("compared", text.formatted(1, 0)));
    String good = run(RunRequest.newBuilder().setJob("compared"));
    var _ = variables.set(SetValueRequest.newBuilder().setName("zone").setValue("us").build());
    apply(document("compared", text.formatted(2, 3)));
    run(RunRequest.newBuilder().setJob("compared"));
    String bad = run(RunRequest.newBuilder().setJob("compared").putParams("n", "2"));
    var _ = variables.set(SetValueRequest.newBuilder().setName("zone").setValue("now").build());

    RunComparison comparison = compare(bad);

    var change = RunComparison.ValueChange.newBuilder();
    assertThat(comparison.getBase().getId()).isEqualTo(good);
    assertThat(comparison.getParamsList())
        .containsExactly(change.setName("n").setBefore("1").setAfter("2").build());
    assertThat(comparison.getVariablesList())
        .containsExactly(change.setName("zone").setBefore("eu").setAfter("us").build());
    assertThat(changed(comparison.getDefinitionList()))
        .containsExactly(
            "removed script: exit 0",
            "added script: exit 3",
            "gap a.sql:",
            "removed SELECT 1",
            "added SELECT 2");
    assertThat(compare(good).hasBase()).isFalse();
  }

  @Test
  void aRetryFromATaskUsesChangedParameters() throws Exception {
    var retry = RunRequest.newBuilder().setRetry(failed).putParams("broken", "none");
    var fromLoad = RetryOptions.newBuilder().addTasks("load").setDownstream(true);

    String partial = run(retry.clone().setRetryOptions(fromLoad));
    String whole = run(retry);

    assertThat(server.api().get(of(whole)).getState()).isEqualTo("SUCCEEDED");
    assertThat(server.api().get(of(partial)).getState()).isEqualTo("SUCCEEDED");
    assertThat(server.api().get(of(partial)).getTasksList())
        .filteredOn(task -> !task.getBypassed())
        .extracting(Task::getName)
        .contains("load.south", "report")
        .doesNotContain("extract.a");
    assertThat(compare(whole).getBase().getId()).isEqualTo(partial);
    assertThat(compare(whole).getDefinitionList()).isEmpty();
    assertThat(server.api().get(of(run(retry.setUnfinished(true)))).getState())
        .isEqualTo("SUCCEEDED");
  }

  @Test
  void aRetryOfTheFailedTasksUsesChangedParameters() throws Exception {
    String text = "params: {code: 1}\ntasks: {t: {command: [sh, -c, 'exit ${params.code}']}}";
    String bad = run(RunRequest.newBuilder().setDocument(document("exits", text)));

    String good =
        run(RunRequest.newBuilder().setRetry(bad).setUnfinished(true).putParams("code", "0"));

    assertThat(server.api().get(of(good)).getState()).isEqualTo("SUCCEEDED");
  }

  @Test
  void theGridShowsTheWorstItemOfAForEach() {
    String next = "r" + (Long.parseLong(failed.substring(1)) + 1);
    var request = GetGridRequest.newBuilder().setName("pipeline").setBefore(next);

    TaskGrid grid = details.getGrid(request.build());

    assertThat(grid.getRunsList()).extracting(Run::getId).containsExactly(failed, succeeded);
    assertThat(grid.getRowsList())
        .extracting(TaskGrid.Row::getTask)
        .containsExactly(
            "extract", "load", "report", "publish", "optional", "after-optional", "publish.copy");
    assertThat(grid.getRows(1).getCells(0))
        .returns("FAILED", TaskGrid.Cell::getState)
        .returns("load.south", TaskGrid.Cell::getTask);
    assertThat(grid.getRows(6).getCellsList())
        .extracting(TaskGrid.Cell::getState)
        .containsExactly("", "SUCCEEDED");
    assertThat(grid.getOlderRuns()).isFalse();
    assertThat(details.getGrid(request.setRuns(1).build()).getOlderRuns()).isTrue();
  }

  @Test
  void aChainOfTenThousandTasksHasASmallSummaryAndStablePages() throws Exception {
    String chain =
        IntStream.range(1, 10_000)
            .mapToObj(i -> "  t%d: {needs: [t%d], script: x}\n".formatted(i, i - 1))
            .collect(Collectors.joining("", "tasks:\n  t0: {script: exit 1}\n", ""));
    String run = run(RunRequest.newBuilder().setDocument(document("chain", chain)));
    var request = GetGridRequest.newBuilder().setName("chain");
    request.setPageToken(details.getGrid(request.build()).getNextPageToken());
    run(RunRequest.newBuilder().setDocument(document("chain", "tasks: {new: {script: ':'}}")));

    assertThat(details.getSummary(of(run)).getSerializedSize()).isLessThan(1_000);
    assertThat(details.getGraph(of(run)).getNodesList())
        .filteredOn(TaskGraph.Node::getUpstreamFailed)
        .hasSize(9_999);
    TaskGrid second = details.getGrid(request.build());
    assertThat(second.getRunsList()).extracting(Run::getId).containsExactly(run);
    assertThat(second.getRows(0).getTask()).isEqualTo("t100");
  }

  @Test
  void versionsOfAJobHaveGraphsAndDiffs() {
    String text = "assets: [a.sql]\ntasks:\n  one: {script: ':'}\n";
    apply(document("versioned", text).putAssets("a.sql", ByteString.copyFromUtf8("SELECT 1")));
    apply(
        document("versioned", text + "  two: {needs: [one], script: ':'}\n")
            .putAssets("a.sql", ByteString.copyFromUtf8("SELECT 2")));
    var job = GetJobRequest.newBuilder().setJob("versioned");
    var diff = DiffJobRequest.newBuilder().setJob("versioned");

    assertThat(jobs.getGraph(job.build()).getNodes(1).getNeedsList()).containsExactly(0);
    assertThat(jobs.getGraph(job.setVersion(1).build()).getNodesCount()).isEqualTo(1);
    assertThat(changed(jobs.diff(diff.build()).getLinesList()))
        .containsExactly(
            "added two: {needs: [one], script: ':'}",
            "gap a.sql:",
            "removed SELECT 1",
            "added SELECT 2");
    assertThat(changed(jobs.diff(diff.setTo(1).build()).getLinesList())).contains("added tasks:");
    assertThatThrownBy(() -> jobs.diff(diff.setTo(9).build())).hasMessageContaining("SB-JOB-410");
  }

  @Test
  void aSchedulePreviewHasTheNextTimes() {
    String schedule = "schedule: {cron: '0 3 1 1 *', timezone: Europe/Berlin}\n";
    apply(document("yearly", schedule + "tasks: {t: {script: ':'}}"));
    var request = PreviewScheduleRequest.newBuilder().setJob("yearly").setCount(3);

    SchedulePreview preview = jobs.previewSchedule(request.build());

    assertThat(preview.getTimeZone()).isEqualTo("Europe/Berlin");
    assertThat(preview.getTicksList()).hasSize(3);
    assertThat(preview.getTicks(0).getTime())
        .isEqualTo(jobs.get(GetJobRequest.newBuilder().setJob("yearly").build()).getNextTime());
    assertThat(jobs.previewSchedule(request.setJob("inner").build()).getTicksList()).isEmpty();
  }

  @Test
  void jobsAreSearchedAndCountedAcrossPages() throws Exception {
    apply(document("team/Found-1", "tasks: {t: {script: ':'}}"));
    apply(
        document(
            "found-2", "schedule: {every: 1s, overlap: queue}\ntasks: {t: {script: sleep 600}}"));
    var request = ListJobsRequest.newBuilder().setSearch("fOund").setPageSize(1);

    ListJobsResponse second =
        jobs.list(
            request.clone().setPageToken(jobs.list(request.build()).getNextPageToken()).build());

    assertThat(second.getJobsList()).extracting(KeptJob::getName).containsExactly("team/Found-1");
    assertThat(second.getTotal()).isEqualTo(2);
    assertThat(second.getNextPageToken()).isEmpty();
    request.setWaiting(true);
    Await.until("a due run waits", () -> jobs.list(request.build()).getTotal() == 1);
    assertThat(jobs.list(request.build()).getJobs(0).getName()).isEqualTo("found-2");
    var _ = jobs.delete(DeleteJobRequest.newBuilder().setJob("found-2").build());
    var _ = server.api().cancel(CancelRequest.newBuilder().setRun("found-2").build());
  }

  @Test
  void dataSourcesFollowTheNamespacesPolicy() {
    var sources = server.stub(DataSourceServiceGrpc::newBlockingStub);
    var policy = Policy.newBuilder().setNamespace("sales").setUser("etl-user");
    var _ =
        server
            .stub(PoliciesGrpc::newBlockingStub)
            .setPolicy(policy.addDataSources("warehouse").build());
    var request = ListDataSourcesRequest.newBuilder();

    assertThat(sources.listDataSources(request.build()).getDataSourcesList())
        .extracting(source -> source.getName() + " " + source.getKind())
        .containsExactly("default duckdb", "warehouse postgresql");
    assertThat(sources.listDataSources(request.setNamespace("sales").build()).getDataSourcesList())
        .extracting(DataSource::getName)
        .containsExactly("warehouse");
  }
}
