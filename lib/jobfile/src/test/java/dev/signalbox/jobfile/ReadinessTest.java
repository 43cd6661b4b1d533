package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.Freshness;
import dev.signalbox.core.dataset.query.DatasetCalendar;
import dev.signalbox.core.dataset.query.TriggerReasons;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.retry.RetryPlanner;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when datasets are ready for a consumer, in cases that the simulator does not cover. */
class ReadinessTest {
  private static final String LOAD =
      "{name: load, tasks: {a: {script: x, produces: a}, b: {needs: a, script: x, produces: b}}}";

  private final JobDriver driver = new JobDriver();
  private final DatasetDriver data = new DatasetDriver(driver);

  private void job(String name, String keys) {
    driver.register("{name: " + name + ", script: x, " + keys + "}");
  }

  private void release(String job, boolean force) {
    driver.apply(new ChangeDatasets(new DatasetRequest.Release(job, null, force)));
  }

  private List<String> warnings() {
    return RunMetadata.of(driver.state.runs().lastEntry().getValue()).carryover().warnings();
  }

  private void failHalfway(int day) {
    data.run("load", day);
    driver.succeed("a");
    driver.exit("b", 1);
  }

  private void loadWhole(int day) {
    data.run("load", day);
    driver.succeed("a", "b");
  }

  @Test
  void withoutWindowsAConsumerGetsBothInputsOfOneRun() {
    driver.register(
        "{name: load, tasks: {a: {script: x, produces: a}, b: {needs: a, when: all-done, script: x, produces: b}}}");
    job("c", "on: {all: [a, b]}");
    data.run("load", 0);
    driver.exit("a", 1);
    driver.succeed("b");
    data.run("load", 0);
    driver.succeed("a");
    assertThat(data.reasons("c"))
        .containsExactly("waits for dataset b, which r2 of load will still change");
    driver.succeed("b");
    assertThat(data.drain()).containsExactly("c a1 b1 b2");
  }

  @Test
  void aProducerThatIsAlwaysRunningDoesNotStarveAConsumerWithoutWindows() {
    job("load", "produces: a");
    job("c", "on: {all: a}");
    data.run("load", 0);
    data.run("load", 0);
    driver.succeed(data.oldest());
    assertThat(data.live()).containsExactly("load", "c a1");
  }

  @Test
  void withoutWindowsAConsumerWaitsForTheSlowBranchOfADiamond() {
    job("middle", "on: {all: a}, produces: b");
    job("both", "on: {all: [a, b]}");
    job("chain", "on: {all: b}");
    data.update("a");
    data.update("a");
    driver.succeed(data.oldest());
    assertThat(data.drain())
        .containsExactlyInAnyOrder("chain b1", "middle a2", "both a1 a2 b1 b2", "chain b2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"all", "any"})
  void aWaitBehindAFailureAlertsOnceAndCanBeReleased(String operator) {
    driver.register(LOAD);
    job("c", "on: {" + operator + ": [a, b]}");
    job("other", "on: {all: [a, b]}");
    loadWhole(1);
    assertThat(data.drain()).hasSize(2);
    data.subscribe();
    failHalfway(1);
    data.update("a", 1);
    String wait =
        "dataset b for 2026-02-01T00:00:00Z to 2026-02-02T00:00:00Z, which r4 of load has failed to complete";
    String reason = "waits for " + wait + "; retry that run, or run: signalbox job release c";
    assertThat(data.reasons("c"))
        .containsExactly(reason + "; if that run has expired, run: signalbox repair load");
    assertThat(data.alerts(AlertEvent.BLOCKED))
        .hasSize(2)
        .contains("c: " + reason + "; to repair it, run: signalbox repair load");
    release("c", false);
    assertThat(warnings()).containsExactly("started without waiting for " + wait);
    assertThat(data.drain()).containsExactly("c 2026-02-01 a2 a3");
    data.update("b", 1);
    assertThat(data.drain()).contains("other 2026-02-01 a2 a3 b2");
  }

  @Test
  void onlyForceReleasesAWaitForData() {
    job("c", "on: {all: [a, b]}");
    data.update("a", 1);
    release("c", false);
    assertThat(data.live()).isEmpty();
    release("c", true);
    assertThat(data.drain()).containsExactly("c 2026-02-01 a1");
  }

  @Test
  void aReleaseDoesNotEndAWaitForAnotherInput() {
    job("p", "produces: a");
    job("c", "on: {all: [a, b, d]}");
    data.run("p", 1);
    driver.exit("p", 1);
    data.update("b", 1);
    release("c", false);
    assertThat(data.live()).isEmpty();
    data.update("d", 1);
    release("c", false);
    assertThat(data.drain()).containsExactly("c 2026-02-01 b1 d1");
  }

  @Test
  void aRunThatFailsBeforeItWritesBlocksNothingThatIsComplete() {
    driver.register(
        "{name: load, tasks: {get: {script: x}, a: {needs: get, script: x, produces: a}}}");
    job("c", "on: {all: [a, b]}");
    data.update("a", 1);
    data.run("load", 1);
    driver.exit("get", 1);
    data.update("b", 1);
    assertThat(data.drain()).containsExactly("c 2026-02-01 a1 b1");
  }

  @Test
  void aFallbackForAnOptionalTaskCompletesTheDataset() {
    driver.register(
        "{name: load, tasks: {main: {script: x, optional: true, produces: a}, spare: {needs: main, when: any-failed, script: x, produces: a}}}");
    job("c", "on: {all: a}");
    data.run("load", 1);
    driver.exit("main", 1);
    driver.succeed("spare");
    assertThat(data.drain()).containsExactly("c 2026-02-01 a1");
  }

  @Test
  void aRunThatWaitsForItsOwnConsumerDoesNotHoldThatBack() {
    driver.register(
        "{name: load, tasks: {a: {script: x, produces: a}, w: {needs: a, wait-for: {dataset: b}}, again: {needs: w, script: x, produces: a}}}");
    job("c", "on: {all: a}, produces: b");
    data.run("load", 1);
    driver.succeed("a");
    driver.pass(0);
    assertThat(data.live()).containsExactly("load 2026-02-01", "c 2026-02-01 a1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"datasets: b", "jobs: load"})
  void aBackfillWaitsBehindAFailedCorrectionUntilItIsReleased(String after) {
    driver.register(
        LOAD.replace("tasks:", "schedule: {cron: '0 0 * * *', end: 2026-02-10}, tasks:"));
    job("c", "schedule: '0 0 * * *', after: {" + after + "}");
    data.subscribe();
    loadWhole(1);
    failHalfway(1);
    var order = new BackfillOrder("", "c", "", 1, false, List.of(DatasetDriver.day(1)));
    driver.apply(new ScheduleCommand.BeginBackfill(order));
    assertThat(data.live()).isEmpty();
    assertThat(data.alerts(AlertEvent.BLOCKED)).singleElement().asString().contains("r2 of load");
    release("c", false);
    assertThat(warnings()).singleElement().asString().contains("r2 of load");
    data.drain();
    driver.apply(new ScheduleCommand.BeginBackfill(order.ignoringInputs()));
    assertThat(warnings()).singleElement().asString().contains("r2 of load");
  }

  @Test
  void aScheduledTimeAndAWaitingTaskCanBeReleased() {
    driver.register(LOAD);
    job("c", "schedule: '0 11 * * *', after: {datasets: b}");
    driver.register("{name: w, wait-for: {dataset: b}}");
    data.subscribe();
    failHalfway(28);
    long nowMs = driver.state.clockMs();
    long dueMs = nowMs + 3_600_000;
    driver.apply(
        new ScheduleCommand.PlanTicks(
            "c", nowMs, List.of(new Tick(dueMs, dueMs - 86_400_000, 0)), dueMs));
    driver.pass(3_600_000);
    data.run("w", 28);
    assertThat(driver.state.nextDueMs().orElse(Long.MAX_VALUE))
        .isGreaterThan(driver.state.timeMs());
    assertThat(data.alerts(AlertEvent.BLOCKED)).hasSize(2);
    release("w", false);
    assertThat(driver.task("w").message()).startsWith("started without waiting for dataset b");
    release("c", false);
    assertThat(data.live()).containsExactly("c 2026-02-28");
  }

  @Test
  void reasonsAndAlertsNameNoJobOfAHiddenNamespace() {
    job("secret", "namespace: alpha, produces: a");
    job("c", "namespace: beta, on: {all: [alpha/a, b]}");
    data.subscribe();
    data.update("beta/b", 1);
    Supplier<List<String>> reasons =
        () ->
            new TriggerReasons(
                    driver.state,
                    driver.state.jobs().get("beta/c").orElseThrow(),
                    FullName.sameNamespace("beta/c"))
                .all();
    assertThat(reasons.get()).singleElement().asString().endsWith("produced in another namespace");
    data.run("alpha/secret", 1);
    driver.exit("secret", 1);
    assertThat(Stream.concat(reasons.get().stream(), data.alerts(AlertEvent.BLOCKED).stream()))
        .hasSize(2)
        .allMatch(text -> text.contains("a run in another namespace") && !text.contains("secret"));
  }

  @Test
  void hourlyUpdatesOfADayOffStillAddUpToOneRun() {
    job("load", "schedule: '0 3 * * MON-SAT', window: 1d, produces: daily");
    job("c", "on: {all: [parts, daily]}");
    data.run("load", 6);
    driver.succeed("load");
    RegisteredJob load = driver.state.jobs().get("load").orElseThrow();
    driver.apply(
        new ChangeDatasets(
            new ScheduleTimes(load.schedule())
                .offTimes(driver.state.datasets().offTimes("load").orElseThrow(), 1)));
    data.update("parts", "2026-02-07T00:00Z", "2026-02-07T12:00Z");
    assertThat(data.live()).isEmpty();
    data.update("parts", "2026-02-07T12:00Z", "2026-02-08T00:00Z");
    assertThat(data.drain()).containsExactly("c 2026-02-07 parts1 parts2");
    data.update("daily", 9);
    assertThat(new DatasetCalendar(driver.state, "daily").days("").values())
        .extracting(day -> day.status().name())
        .containsExactly("COMPLETE", "OFF", "MISSING", "COMPLETE");
  }

  @Test
  void runsForABackfillOrAnEarlierWindowAreNotTheLatest() throws Exception {
    job("load", "schedule: '0 0 * * *', produces: a");
    driver.register(
        "{name: c, on: {all: a}, command: [x, '${run.latest}', '${run.updates.0.backfill:-no}']}");
    var order = new BackfillOrder("", "load", "", 1, false, List.of(DatasetDriver.day(5)));
    driver.apply(new ScheduleCommand.BeginBackfill(order.withTriggers()));
    driver.succeed(data.oldest());
    assertThat(driver.arguments(data.oldest())).containsExactly("false", "true");
    driver.exit("c", 1);
    driver.retry(RetryPlanner.Selection.ALL);
    assertThat(driver.arguments("c")).containsExactly("false", "true");
    data.drain();
    for (int day : List.of(6, 4)) {
      data.update("a", day);
      assertThat(driver.arguments(data.oldest())).containsExactly(Boolean.toString(day == 6), "no");
      data.drain();
    }
  }

  @Test
  void onlyTheNewestWindowMakesADatasetFresh() {
    job("p", "produces: a, freshness: {a: 2s}");
    data.update("a", 5);
    driver.pass(2_000);
    data.update("a", 4);
    job("q", "freshness: {a: 1s}");
    driver.pass(0);
    assertThat(driver.state.datasets().limits()).hasSize(2).allMatch(Freshness::stale);
    data.update("a", 5);
    assertThat(driver.state.datasets().limits()).noneMatch(Freshness::stale);
  }

  @Test
  void aJobThatIsOnlyStartedUpdatesTheDatasetWhenItSucceeds() {
    job("export", "priority: 1");
    job("c", "on: {all: a}");
    driver.register("{name: nightly, tasks: {start: {job: export, wait: false, produces: a}}}");
    data.run("nightly", 3);
    driver.exit(data.oldest(), 1);
    assertThat(data.count("a")).isZero();
    driver.retry(RetryPlanner.Selection.ALL);
    driver.succeed("export");
    assertThat(data.drain()).containsExactly("c 2026-02-03 a1");
  }

  @Test
  void aNestedJobThatSkipsAllItsTasksUpdatesNothing() {
    job("inner", "if: 1 > 2");
    driver.submit("tasks: {t: {job: inner, produces: a}}");
    assertThat(driver.run().state()).isEqualTo(RunState.SUCCEEDED);
    assertThat(data.count("a")).isZero();
  }

  @Test
  void aWindowDateAloneIsThatDay() {
    job("c", "on: {all: a}");
    driver.submit(
        Submission.of(JobDriver.parse("{script: x, produces: a}"))
            .withParams(Map.of("window_date", "2026-02-03")));
    driver.succeed("job");
    assertThat(data.drain()).containsExactly("c 2026-02-03 a1");
  }

  @Test
  void aRunThatIsLiveWhenTheLevelIsRaisedHoldsItsConsumers() {
    var old = new JobDriver(FeatureLevel.L4);
    var oldData = new DatasetDriver(old);
    old.register(LOAD);
    old.register("{name: c, script: x, on: {all: [a, b]}}");
    oldData.update("b", 1);
    oldData.run("load", 1);
    old.apply(new ClusterCommand.RaiseLevel(FeatureLevel.CURRENT));
    old.succeed("a");
    old.exit("b", 1);
    assertThat(oldData.live()).isEmpty();
  }
}
