package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.dataset.query.LongUpdates;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.report.Announcement;
import dev.signalbox.core.report.DatasetReport;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.setting.ChangeSettings;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class DatasetTriggersTest {
  private final JobDriver driver = new JobDriver();
  private final DatasetDriver data = new DatasetDriver(driver);

  private void job(String name, String keys) {
    driver.register("{name: " + name + ", script: x, " + keys + "}");
  }

  @Test
  void allNeedsANewUpdateOfEachAndUpdatesMergeWhileARunIsLive() {
    job("c", "on: {all: [a, {any: [b, x]}]}");
    job("p", "produces: b");
    data.update("a");
    data.update("a");
    assertThat(data.reasons("c"))
        .containsExactly(
            "waits for an update of dataset b, produced by job p",
            "waits for an update of dataset x, which no registered job produces");
    List.of("b", "x", "a", "b").forEach(data::update);
    assertThat(data.reasons("c")).containsExactly("has pending updates, which wait for r1 to end");
    assertThat(data.drain()).containsExactly("c a1 a2 b1", "c a3 b2 x1");
    data.update("b");
    assertThat(data.live()).isEmpty();
  }

  @Test
  void windowsMatchInAnyOrderAndACorrectionRunsItsWindowAgain() {
    job("c", "on: {all: [a, b]}, produces: z");
    job("d", "on: {any: z}");
    data.update("a", 1);
    data.update("b", 2);
    assertThat(data.live()).isEmpty();
    data.update("a", 2);
    assertThat(data.drain()).containsExactly("c 2026-02-02 a2 b1", "d 2026-02-02 z1");
    data.update("b", 2);
    assertThat(data.drain()).containsExactly("c 2026-02-02 b2", "d 2026-02-02 z2");
    assertThat(data.reasons("c"))
        .singleElement()
        .asString()
        .contains("dataset b for 2026-02-01T00:00:00Z to 2026-02-02T00:00:00Z");
  }

  @Test
  void dailyWindowsMatchByDateAlsoWhenTheClocksChange() {
    job("c", "on: {all: [a, b]}");
    for (String first : List.of("2025-03-28", "2025-10-24")) {
      for (int day = 0; day < 4; day++) {
        LocalDate date = LocalDate.parse(first).plusDays(day);
        data.update("a", berlin(date, 0), berlin(date.plusDays(1), 0));
        assertThat(data.live()).isEmpty();
        data.update("b", berlin(date, 5), berlin(date.plusDays(1), 5));
        assertThat(data.drain())
            .containsExactly("c " + date + " a" + data.count("a") + " b" + data.count("b"));
      }
    }
  }

  private static String berlin(LocalDate date, int hour) {
    return date.atTime(hour, 0).atZone(ZoneId.of("Europe/Berlin")).toOffsetDateTime().toString();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void aDayRunsOnceWhenItsLastPartArrives(int seed) {
    job("c", "on: {all: [hourly, daily]}");
    List<Integer> parts = new ArrayList<>(IntStream.range(0, 75).boxed().toList());
    Collections.shuffle(parts, new Random(Long.getLong("signalbox.seed", 0) + seed));
    while (!parts.isEmpty()) {
      int part = parts.removeLast();
      int day = part / 25;
      Instant start =
          Instant.parse("2026-02-01T00:00:00Z").plusSeconds(3_600L * (24 * day + part % 25));
      if (part % 25 == 24) {
        data.update("daily", day + 1);
      } else {
        data.update("hourly", start.toString(), start.plusSeconds(3_600).toString());
      }
      boolean complete = parts.stream().noneMatch(other -> other / 25 == day);
      assertThat(data.drain())
          .hasSize(complete ? 1 : 0)
          .allMatch(run -> run.matches("c 2026-02-0" + (day + 1) + " daily.( hourly\\d+){24}"));
    }
    assertThat(driver.state.datasets().coverage("hourly").series()).hasSize(1);
  }

  @Test
  void anUpdateWithoutAWindowCountsForPastWindowsOnly() {
    job("c", "on: {all: [a, b]}");
    data.update("a", 1);
    data.update("a", 2);
    data.update("a", "2026-03-01", "2026-03-02");
    data.update("b");
    assertThat(data.drain()).containsExactly("c 2026-02-01 a1 b1", "c 2026-02-02 a2");
  }

  @Test
  void pendingUpdatesSurviveAPauseAndAChangeOfTheJob() {
    job("c", "on: {any: [a, b]}");
    driver.apply(new RegistryCommand.PauseJob("c", true));
    data.update("a", 1);
    data.update("a", 2);
    data.update("b");
    job("c", "on: {any: a, windows: false}");
    assertThat(data.live()).isEmpty();
    driver.apply(new RegistryCommand.PauseJob("c", false));
    assertThat(data.drain()).containsExactly("c a1 a2");
  }

  @Test
  void concurrencyAllowsSeveralWindowsButNotOneTwice() {
    job("c", "on: {any: a}, concurrency: 2");
    List.of(1, 1, 2, 3).forEach(day -> data.update("a", day));
    assertThat(data.live()).containsExactly("c 2026-02-01 a1", "c 2026-02-02 a3");
    assertThat(data.drain()).hasSize(4);
  }

  @Test
  void aRunReadsItsUpdatesAndHowManyWereOmitted() throws Exception {
    driver.register(
        "{name: c, on: {all: [a, b]}, command: [x, '${run.kind}', '${run.updates_omitted}', '${run.updates.100.fields.path}']}");
    IntStream.range(0, 103).forEach(_ -> data.update("a"));
    data.announce(new Announcement("b", null, Map.of("path", "a \"b\"\n")), "");
    assertThat(driver.arguments(data.oldest())).containsExactly("dataset", "3", "a \"b\"\n");
  }

  @ParameterizedTest
  @CsvSource({
    "${run.updates}, 100, false, 0",
    "${run.updates}, 101, false, 1",
    "${run.updates} ${run.updates_omitted}, 101, false, 0",
    "${run.kind}, 101, false, 0",
    "${run.updates}, 0, true, 1",
    "${run.kind}, 0, true, 0"
  })
  void aRunWarnsIfItReadsUpdatesThatItLacks(
      String text, int updates, boolean backfill, int warnings) {
    job("c", "on: {all: [a, b]}, env: {U: '" + text + "'}");
    IntStream.range(0, updates).forEach(_ -> data.update("a"));
    if (backfill) {
      List.of("a", "b").forEach(dataset -> data.update(dataset, 1));
      data.drain();
      var order = new BackfillOrder("", "c", "", 1, true, List.of(DatasetDriver.day(1)));
      driver.apply(new ScheduleCommand.BeginBackfill(order));
      driver.pass(0);
    } else {
      data.update("b");
    }
    data.oldest();

    assertThat(RunMetadata.warnings(driver.run()))
        .filteredOn(warning -> warning.code().equals("run.missing-updates"))
        .hasSize(warnings);
  }

  @Test
  void anUpdateWithTooManyWindowsForAJobWarns() {
    job("c", "on: {all: a}, window: 1h");
    LongUpdates updates = new LongUpdates(driver.state);
    DataWindow year = DataWindow.parse("2025-01-01", "2026-01-01").orElseThrow();
    DataWindow twoYears = DataWindow.parse("2024-01-01", "2026-01-01").orElseThrow();

    assertThat(updates.warnings("a", year, _ -> true)).isEmpty();
    assertThat(updates.warnings("a", twoYears, _ -> true))
        .singleElement()
        .asString()
        .contains("c runs only", "2025-02-20T16:00:00Z");
  }

  @Test
  void cyclesAreRejectedAlsoThroughNestedJobs() {
    job("p", "on: {any: b}, produces: a");
    assertThat(driver.change("{name: q, script: x, on: {any: a}, produces: b}"))
        .asString()
        .contains("cycle: dataset a → q → dataset b → p → dataset a");
    job("inner", "produces: b");
    assertThat(driver.change("{name: outer, on: {any: a}, tasks: {t: {job: inner}}}"))
        .asString()
        .contains("outer → inner");
  }

  @Test
  void aCycleOfAnnouncementsEndsAfterOneRound() {
    job("p", "on: {any: a}");
    job("q", "on: {any: b}, produces: a");
    data.update("a");
    driver.apply(
        new AttemptCommand.ReportEnded(
            driver.key(data.oldest()),
            Outcome.exited(0),
            0,
            0,
            new DatasetReport(List.of(), List.of(Announcement.of("b"))),
            List.of()));
    assertThat(data.drain()).containsExactly("q b1");
    assertThat(data.reasons("p")).last().asString().startsWith("ignored update 2 of dataset a");
    assertThat(data.reasons("q"))
        .containsExactly("waits for an update of dataset b, produced by job p");
  }

  private static BackfillOrder backfill(String job, int day) {
    return new BackfillOrder("", job, "", 1, false, List.of(DatasetDriver.day(day)));
  }

  @Test
  void onlyADownstreamBackfillTriggersAndLaterJobsWaitForTheWholeChain() {
    job("p", "schedule: '0 0 * * *', produces: a");
    job("c", "on: {any: a}, produces: b");
    job("last", "schedule: '0 0 * * *', after: {datasets: b}");
    driver.apply(new ScheduleCommand.BeginBackfill(backfill("p", 1)));
    assertThat(data.drain()).containsExactly("p 2026-02-01");
    driver.apply(new ScheduleCommand.BeginBackfill(backfill("p", 1).withTriggers()));
    driver.apply(new ScheduleCommand.BeginBackfill(backfill("last", 1)));
    driver.succeed(data.oldest());
    driver.pass(1);
    assertThat(data.live()).containsExactly("c 2026-02-01 a2");
    driver.exit(data.oldest(), 1);
    driver.pass(1);
    assertThat(data.live()).isEmpty();
    data.update("a", 1);
    driver.succeed(data.oldest());
    driver.pass(1);
    assertThat(data.live()).containsExactly("last 2026-02-01");
  }

  @ParameterizedTest
  @EnumSource(names = {"L5", "L6"})
  void aScheduledTimeWaitsForItsWindow(FeatureLevel level) {
    var driver = new JobDriver(level);
    var data = new DatasetDriver(driver);
    driver.register("{name: c, script: x, schedule: '0 11 * * *', after: {datasets: a}}");
    long nowMs = driver.state.clockMs();
    long dueMs = nowMs + 3_600_000;
    driver.apply(
        new ScheduleCommand.PlanTicks(
            "c", nowMs, List.of(new Tick(dueMs, dueMs - 86_400_000, 0)), dueMs));
    data.update("a", 27);
    driver.pass(3_600_000);
    assertThat(driver.state.delay("c").waitsFor()).startsWith("dataset a for 2026-02-28T11:00:00Z");
    // From level 6, data from another system alerts when it is a day late.
    assertThat(driver.state.nextDueMs())
        .isEqualTo(
            level == FeatureLevel.L5 ? OptionalLong.empty() : OptionalLong.of(dueMs + 86_400_000));
    data.update("a", 28);
    driver.pass(0);
    assertThat(data.live()).containsExactly("c 2026-02-28");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "on: {all: []}",
        "on: {all: a, any: b}",
        "on: {all: ['a b']}",
        "on: {all: [{some: a}]}",
        "on: {all: a, if: 'true'}",
        "on: {event: e, windows: false}",
        "on: {all: null}",
        "after: {datasets: a}",
        "produces: other/a",
        "freshness: 1h",
        "freshness: {a: soon}"
      })
  void invalidKeysAreRejected(String keys) {
    assertThat(JobDriver.read("{script: x, " + keys + "}")).isInstanceOf(JobFile.Result.Bad.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aRunThatRewritesSeveralInputsStartsTheConsumerOnce(int exitCode) {
    job("c", "on: {all: [a, b]}");
    data.update("a", 1);
    data.update("b", 1);
    data.drain();
    driver.submit(
        Submission.of(
                JobDriver.parse(
                    "tasks: {a: {script: x, produces: a}, b: {script: x, produces: b}}"))
            .withParams(DatasetDriver.day(1).params()));
    driver.succeed("a");
    assertThat(data.live()).containsExactly("job 2026-02-01");
    driver.exit("b", exitCode);
    assertThat(data.drain()).isEqualTo(exitCode == 0 ? List.of("c 2026-02-01 a2 b2") : List.of());
  }

  @Test
  void aRunForOneWindowDoesNotSwallowAFullReload() {
    job("c", "on: {any: a}");
    data.update("a", 1);
    data.update("a", 2);
    data.update("a");
    assertThat(data.drain())
        .containsExactlyInAnyOrder("c 2026-02-01 a1", "c 2026-02-02 a2", "c a3");
  }

  @Test
  void slidingWindowsRunOneByOneAndStayCompact() {
    job("c", "on: {all: [a, b]}");
    for (int day = 0; day < 30; day++) {
      LocalDate start = LocalDate.of(2026, 1, 1).plusDays(day);
      List.of("a", "b")
          .forEach(name -> data.update(name, start.toString(), start.plusDays(7).toString()));
      assertThat(data.drain()).singleElement().asString().startsWith("c " + start);
    }
    assertThat(driver.state.datasets().coverage("a").series()).hasSize(7);
  }

  @Test
  void aBackfillWaitsForAWindowUntilItIsComplete() {
    job("c", "on: {all: [a, x]}, produces: b");
    job("last", "schedule: '0 0 * * *', after: {datasets: b}");
    data.update("a", 1);
    driver.apply(new ScheduleCommand.BeginBackfill(backfill("last", 1)));
    assertThat(data.live()).isEmpty();
    data.update("x", 1);
    data.drain();
    driver.pass(0);
    assertThat(data.live()).containsExactly("last 2026-02-01");
  }

  @Test
  void aWindowFromBeforeTheFirstDataFailsInsteadOfBlockingTheSchedule() {
    job("c", "schedule: '0 11 * * *', after: {datasets: a}");
    long nowMs = driver.state.clockMs();
    long dueMs = nowMs + 3_600_000;
    driver.apply(
        new ScheduleCommand.PlanTicks(
            "c", nowMs, List.of(new Tick(dueMs, dueMs - 86_400_000, 0)), dueMs));
    data.update("a", "2026-03-01T09:00Z", "2026-03-01T10:00Z");
    driver.pass(3_600_000);
    assertThat(driver.state.nextRun()).isOne();
    data.update("a", "2026-03-01T10:00Z", "2026-03-01T11:00Z");
    driver.pass(0);
    assertThat(driver.run().state()).isEqualTo(RunState.FAILED);
    assertThat(driver.run().message())
        .startsWith("dataset a has no data before 2026-03-01T09:00:00Z");
  }

  @Test
  void aTriggerThatWaitsForAQuotaNamesIt() {
    var policy =
        NamespacePolicy.unrestricted("default").with(new Quota(0, 1, 0, List.of(), List.of()), "");
    var _ = driver.apply(new ChangeSettings(List.of(), List.of(policy)));
    job("c", "on: {any: a}");
    job("d", "on: {any: a}");
    data.update("a");
    assertThat(data.reasons("d"))
        .containsExactly(
            "has pending updates, which wait for room in the quota of namespace default (1 of 1 live runs)");
    assertThat(data.drain()).containsExactly("c a1", "d a1");
  }

  @Test
  void aFullQuotaDelaysNoAlert() {
    job("load", "produces: a");
    job("other", "produces: b");
    data.subscribe();
    job("c", "on: {all: a}");
    data.run("load", 1);
    data.run("load", 1);
    data.run("other", 1);
    var policy =
        NamespacePolicy.unrestricted("default").with(new Quota(0, 1, 0, List.of(), List.of()), "");
    var _ = driver.apply(new ChangeSettings(List.of(), List.of(policy)));
    driver.succeed(data.oldest());
    driver.exit(data.oldest(), 1);
    assertThat(data.alerts(AlertEvent.BLOCKED)).singleElement().asString().contains("r2 of load");
  }
}
