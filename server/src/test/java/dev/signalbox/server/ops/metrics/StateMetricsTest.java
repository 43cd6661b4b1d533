package dev.signalbox.server.ops.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.auth.ApiToken;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.dataset.Coverage;
import dev.signalbox.core.dataset.Datasets;
import dev.signalbox.core.dataset.Forgotten;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.Parts;
import dev.signalbox.core.dataset.UnregisteredJob;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.DatasetCondition;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDatasets;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.Usage;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.server.platform.metrics.Metrics;
import dev.signalbox.server.platform.metrics.Scrape;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StateMetricsTest {
  private static final TaskSpec TASK = TaskSpec.of("t", new Action.Fake("succeed"));
  private static final Schedule EACH_MINUTE =
      new Schedule(
          List.of("* * * * *"),
          0,
          "UTC",
          0,
          Long.MAX_VALUE,
          Schedule.CatchUp.ALL,
          0,
          Schedule.Overlap.QUEUE);

  private final State state = new State();
  private final RunMetrics runs = new RunMetrics();
  private long nowMs = 1_000_000;

  private void apply(Command command) {
    Decision decision = state.apply(state.index() + 1, nowMs, command);
    assertThat(decision).isInstanceOf(Decision.Accepted.class);
    runs.applied(state, (Decision.Accepted) decision);
  }

  private void register(List<String> names) {
    apply(
        new RegistryCommand.ChangeJobs(
            names.stream().map(StateMetricsTest::scheduled).toList(), ""));
  }

  private static JobChange scheduled(String name) {
    return new JobChange(
        name, 0, new JobDefinition(JobSpec.of(name, TASK), 0, EACH_MINUTE, "", ""));
  }

  private void planTickIn(String job, long inMs) {
    long knownMs = state.plans().get(job).orElseThrow().knownMs();
    Tick tick = new Tick(nowMs + inMs, nowMs, 0);
    apply(new ScheduleCommand.PlanTicks(job, knownMs, List.of(tick), tick.timeMs()));
  }

  private void submit(String queue) {
    apply(
        new RunCommand.SubmitRun(
            Submission.of(new JobSpec("file", Map.of(), queue, 0, List.of(TASK)))));
  }

  private List<String> series(int seriesMax) {
    Metrics metrics = new Metrics(seriesMax);
    StateMetrics.Reader reader =
        new StateMetrics.Reader() {
          @Override
          public <T> T read(Function<State, T> view) {
            return view.apply(state);
          }
        };
    metrics.addLast(new StateMetrics(reader, () -> nowMs)::collect);
    metrics.add(scrape -> runs.collect(scrape, state.jobs()));
    return metrics.text().lines().filter(line -> !line.startsWith("#")).toList();
  }

  @Test
  void aQueueIsAsOldAsItsOldestRunThatIsNotPaused() {
    register(List.of("paused"));
    apply(new RegistryCommand.PauseJob("paused", true));
    apply(
        new RunCommand.SubmitRun(
            Submission.of(JobSpec.of("paused", TASK)).withOrigin(Origin.ofVersion(1))));
    apply(new QueueCommand.ConfigureQueue("etl", 3));
    for (String queue : List.of("default", "default", "etl")) {
      nowMs += 10_000;
      submit(queue);
    }
    nowMs += 500;

    assertThat(series(1_000))
        .contains(
            "signalbox_waiting_runs 3",
            "signalbox_queue_waiting_runs{queue=\"default\"} 2",
            "signalbox_queue_oldest_waiting_seconds{queue=\"default\"} 20.5",
            "signalbox_queue_oldest_waiting_seconds{queue=\"etl\"} 0.5",
            "signalbox_queue_concurrency{queue=\"etl\"} 3",
            "signalbox_schedules 0");
  }

  @Test
  void aScheduleIsOverdueUntilItsRunExistsAndThenReportsItsLag() {
    register(List.of("job"));
    planTickIn("job", 20_000);
    assertThat(series(1_000)).contains("signalbox_schedule_overdue_seconds{job_name=\"job\"} 0");

    nowMs += 110_000;
    assertThat(series(1_000))
        .contains(
            "signalbox_schedule_overdue_seconds{job_name=\"job\"} 90",
            "signalbox_schedules_overdue 1");

    apply(new ClusterCommand.PassTime());
    nowMs += 7_000;
    assertThat(series(1_000))
        .contains(
            "signalbox_schedules_overdue 0",
            "signalbox_schedule_lag_seconds_sum 90",
            "signalbox_schedule_lag_seconds_bucket{le=\"60.0\"} 0",
            "signalbox_schedule_lag_seconds_bucket{le=\"300.0\"} 1",
            "signalbox_runs_submitted_total{cause=\"schedule\"} 1",
            "signalbox_job_unsuccessful_seconds{job_name=\"job\"} 7");
  }

  @Test
  void removedJobsAndQueuesHaveNoSeries() {
    register(List.of("gone"));
    apply(new QueueCommand.ConfigureQueue("gone", 1));
    assertThat(series(1_000)).filteredOn(line -> line.contains("gone")).hasSize(7);

    apply(new RegistryCommand.ChangeJobs(List.of(new JobChange("gone", 1, null)), ""));
    apply(new QueueCommand.ConfigureQueue("gone", 0));

    assertThat(series(1_000)).noneMatch(line -> line.contains("gone"));
  }

  private void runToItsEnd(String job) {
    apply(
        new RunCommand.SubmitRun(
            Submission.of(JobSpec.of(job, TASK)).withOrigin(Origin.ofVersion(1))));
    RunId id = state.runs().values().iterator().next().id();
    apply(new QueueCommand.RegisterWorker(new WorkerId("w"), 1));
    apply(new AttemptCommand.AssignAttempt(id, 0, 1, new WorkerId("w")));
    Run run = state.run(id).orElseThrow();
    Outcome outcome = Outcome.exited(0).withOutputBytes(10).withUsage(new Usage(1, 1, false));
    apply(new AttemptCommand.ReportEnded(run.key(0, run.liveAttempt(0)), outcome, 0, 0));
  }

  @Test
  void aDeletedJobTakesItsUsageAndItsNamespaceAlong() {
    register(List.of("gone/job", "stays/job"));
    runToItsEnd("gone/job");
    runToItsEnd("stays/job");
    var holder =
        new ApiToken.Holder(ApiToken.Use.API, "ci", Grants.of(Role.EDITOR, "gone"), List.of());
    apply(new ChangeSettings(List.of(), List.of(new ApiToken("id", "", holder, "", 1, 0, 0))));
    List<String> before = series(1_000).stream().filter(line -> line.contains("stays")).toList();
    assertThat(String.join("\n", series(1_000)))
        .contains(
            "signalbox_job_cpu_seconds_total{job_name=\"gone/job\"}",
            "signalbox_namespace_stored_bytes{namespace_name=\"gone\"}",
            "signalbox_namespace_state_bytes{kind=\"tokens\",namespace_name=\"gone\"}");

    apply(new RegistryCommand.ChangeJobs(List.of(new JobChange("gone/job", 1, null)), ""));

    assertThat(series(1_000)).containsAll(before).noneMatch(line -> line.contains("gone"));
  }

  @Test
  void aScrapeCountsItsOwnSeries() {
    register(List.of("job"));
    List<String> series = series(1_000);
    assertThat(series)
        .contains("signalbox_metrics_series " + series.size(), "signalbox_metrics_series_max 1000");
  }

  @Test
  void seriesLimitKeepsUnhealthySeriesAndCountsTheRest() {
    register(IntStream.range(0, 10_000).mapToObj(n -> "job-" + n).toList());
    for (int n = 0; n < 900; n++) {
      apply(new QueueCommand.ConfigureQueue("queue-" + n, 1));
      apply(new QueueCommand.RegisterWorker(new WorkerId("w" + n), 2));
    }
    submit("queue-99");
    planTickIn("job-9999", 1_000);
    nowMs += 100_000;

    List<String> series = series(1_000);

    assertThat(series)
        .hasSizeBetween(800, 1_000)
        .contains(
            "signalbox_schedule_overdue_seconds{job_name=\"job-9999\"} 99",
            "signalbox_queue_oldest_waiting_seconds{queue=\"queue-99\"} 100",
            "signalbox_jobs 10000",
            "signalbox_slots 1800",
            omitted("job", 10_000, series, "signalbox_job_consecutive_failures{"),
            omitted("queue", 901, series, "signalbox_queue_concurrency{"),
            omitted("worker", 900, series, "signalbox_worker_slots{"));
  }

  private static String omitted(String kind, int all, List<String> series, String prefix) {
    long shown = series.stream().filter(line -> line.startsWith(prefix)).count();
    return "signalbox_metrics_omitted{kind=\"" + kind + "\"} " + (all - shown);
  }

  @Test
  void labelValuesAreEscapedAndOnlyWholeValuesLoseTheirFraction() {
    Scrape scrape = new Scrape(1_000);
    var family = scrape.gauges("some", "Version 1.0");
    family.add(12_000_000, "name", "a\"} 1.0\nb\\");
    family.add(0.25, "name", "c");

    assertThat(scrape.text())
        .isEqualTo(
            """
            # HELP some Version 1.0
            # TYPE some gauge
            some{name="a\\"} 1.0\\nb\\\\"} 12000000
            some{name="c"} 0.25
            """);
  }

  @Test
  void whatGrowsWithAgeIsShownWithItsLimit() {
    Datasets datasets = state.datasets();
    for (String key : List.of("acme", "globex")) {
      datasets.change(Parts.empty("sales", key, "load"), false);
    }
    datasets.change(
        new Hold("sales", null, 1, "load", Hold.Phase.FAILED, true, -1, Coverage.NONE, "", 0, 1),
        false);
    datasets.change(new Forgotten(Forgotten.Kind.KEYS, false, "sales", 5, 0), false);
    datasets.change(new UnregisteredJob("load", 0, List.of()), false);
    assertThat(series(1_000))
        .contains(
            "signalbox_dataset_keys 2",
            "signalbox_dataset_keys_max 20000",
            "signalbox_dataset_failures 1",
            "signalbox_dataset_merged_failures 0",
            "signalbox_dataset_limits_reached{kind=\"keys\"} 1",
            "signalbox_dataset_limits_reached{kind=\"failures\"} 0",
            "signalbox_unregistered_jobs 1");
  }

  @Test
  void aDatasetIsMeasuredAgainstItsStrictestLimit() {
    for (long ageMs : List.of(5_000L, 60_000L)) {
      var keys =
          new JobDatasets(
              DatasetCondition.NONE,
              true,
              List.of(),
              List.of(new JobDatasets.MaxAge("orders", ageMs)));
      String name = "j" + ageMs;
      apply(
          new RegistryCommand.ChangeJobs(
              List.of(
                  new JobChange(
                      name,
                      0,
                      new JobDefinition(
                          JobSpec.of(name, TASK), 0, Schedule.NONE.withDatasets(keys), "", ""))),
              ""));
    }
    nowMs += 7_000;
    apply(new ClusterCommand.PassTime());
    assertThat(series(1_000))
        .contains(
            "signalbox_datasets_stale 1",
            "signalbox_dataset_age_seconds{dataset=\"orders\"} 7",
            "signalbox_dataset_max_age_seconds{dataset=\"orders\"} 5");
  }
}
