package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.Coverage;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.query.DatasetCalendar;
import dev.signalbox.core.dataset.query.PartStates;
import dev.signalbox.core.dataset.query.RepairPlan;
import dev.signalbox.core.report.Announcement;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepairPlanTest {
  private static final String DAILY = "schedule: '0 3 * * *', window: 1d, ";

  private final JobDriver driver = new JobDriver();
  private final DatasetDriver data = new DatasetDriver(driver);

  private void job(String name, String keys) {
    driver.register("{version: 2, name: " + name + ", script: x, " + keys + "}");
  }

  @ParameterizedTest
  @CsvSource({"other, 2", "join, 0", ", 2"})
  void aRepairRunsEachWindowOnceAndNoExcludedJob(String excluded, int runs) {
    job("c", DAILY + "produces: dc");
    job("d", DAILY + "produces: dd");
    job("mid", "on: {all: dc}, produces: dm");
    job("join", "on: {all: [dm, dd]}");
    data.run("c", 27);
    data.run("d", 27);
    data.drain();
    var scope =
        new RepairPlan.Scope(
            List.of("d"),
            DatasetDriver.day(25).fromMs(),
            DatasetDriver.day(26).toMs(),
            "",
            excluded == null ? Set.of() : Set.of(excluded));
    new RepairPlan(driver.state, scope, ScheduleTimes::past)
        .orders(job -> new BackfillOrder("", job, "", 1, true, List.of()))
        .forEach(order -> driver.apply(new ScheduleCommand.BeginBackfill(order)));
    assertThat(data.drainUntil("01T20")).filteredOn(run -> run.startsWith("join")).hasSize(runs);
  }

  private RepairPlan plan(String job) {
    var scope = new RepairPlan.Scope(List.of(job), 0, Long.MAX_VALUE, "", Set.of());
    return new RepairPlan(driver.state, scope, ScheduleTimes::past);
  }

  private List<String> planned(String job) {
    return plan(job).runs().getOrDefault(job, List.of()).stream()
        .map(item -> Objects.requireNonNull(item.window()).start())
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"schedule: '*/5 * * * *' | 288", "on: {all: clicks}, window: 1h | 24"})
  void aRecentGapIsFoundAfterYears(String trigger, int windows) {
    data.update("clicks", "2021-03-01", "2026-03-01");
    data.update("out", "2021-03-01", "2026-02-26");
    data.update("out", "2026-02-27", "2026-03-02");
    job("old", trigger + ", produces: out");

    assertThat(planned("old")).hasSize(windows).allMatch(start -> start.startsWith("2026-02-26"));
  }

  @Test
  void thousandsOfGapsAreRememberedInWhateverOrderTheDataArrives() {
    driver.restores = false;
    Random random = new Random(Long.getLong("signalbox.seed", 1));
    Instant end = Instant.parse("2026-03-01T10:00:00Z");
    List<Instant> hours =
        new ArrayList<>(
            IntStream.rangeClosed(2, 5_999).mapToObj(n -> end.minusSeconds(3_600L * n)).toList());
    Collections.shuffle(hours, random);
    List<Instant> written = new ArrayList<>(hours.subList(0, 3_000));
    written.addAll(List.of(end.minusSeconds(3_600), end.minusSeconds(3_600L * 6_000)));
    written.forEach(
        hour -> data.update("out", hour.toString(), hour.plusSeconds(3_600).toString()));
    job("hourly", "schedule: '0 * * * *', produces: out");

    assertThat(planned("hourly").stream().map(start -> OffsetDateTime.parse(start).toInstant()))
        .containsExactlyElementsOf(hours.stream().skip(3_000).sorted().toList());
  }

  /** Release 0.6 kept 1,000 series, and a failure can be older than the first of them. */
  @Test
  void forgottenWindowsAreNotRepeated() {
    driver.restores = false;
    Instant end = Instant.parse("2026-03-01T10:00:00Z");
    for (int n = 0; n < Coverage.SERIES_MAX; n++) {
      Instant hour = end.minusSeconds(3_600L * (2 * n + 1));
      data.update("out", hour.toString(), hour.plusSeconds(3_600).toString());
    }
    job("hourly", "schedule: '0 * * * *', produces: out");
    DataWindow failed = DataWindow.parse("2025-06-01T00:00Z", "2025-06-01T01:00Z").orElseThrow();
    driver
        .state
        .datasets()
        .change(
            new Hold(
                "out", failed, 7, "hourly", Hold.Phase.FAILED, true, 0, Coverage.NONE, "", 0, 1),
            false);

    assertThat(planned("hourly")).hasSize(Coverage.SERIES_MAX).startsWith(failed.start());
    assertThat(plan("hourly").notes().get("hourly"))
        .singleElement(STRING)
        .contains("known only from 2025-12-08T03:00", "repeats only failed runs");
  }

  @Test
  void keysThatComeAndGoAreNoProblemForThePageOrTheRepair() {
    job("bill", "on: {all: sales}, key: customer, produces: bills");
    for (int day = 20; day < 24; day++) {
      var content = new Announcement("sales", new DataWindow(DatasetDriver.day(day)), Map.of());
      driver.apply(new ChangeDatasets(new DatasetRequest.Announce(content, "test", "", "c" + day)));
      data.drain();
    }

    assertThat(planned("bill")).isEmpty();
    assertThat(new PartStates(driver.state).problem("bills")).isEmpty();
    assertThat(new DatasetCalendar(driver.state, "bills").days("").values())
        .hasSize(4)
        .allMatch(day -> day.status() == PartStates.Status.COMPLETE);
    assertThat(notes("bills", "")).isEmpty();
    assertThat(notes("bills", "c21"))
        .singleElement(STRING)
        .startsWith(
            "A repair cannot complete 3 days from 2026-02-20 to 2026-02-23, because no job will add the data to sales")
        .contains("signalbox dataset update sales --window 2026-02-20T", "--key \"c21\"");
  }

  @ParameterizedTest
  @CsvSource({"c23, 22 c22;23 c23", "'', 22 c22;23 c20;23 c21;23 c22"})
  void aRangeHasTheKeysWithDataInIt(String lastKey, String runs) {
    for (int day = 20; day < 24; day++) {
      var content = new Announcement("sales", new DataWindow(DatasetDriver.day(day)), Map.of());
      String key = day == 23 ? lastKey : "c" + day;
      driver.apply(new ChangeDatasets(new DatasetRequest.Announce(content, "test", "", key)));
    }
    job("bill", "on: {all: sales}, key: customer, produces: bills");
    long fromMs = DatasetDriver.day(22).fromMs();
    var scope = new RepairPlan.Scope(List.of("bill"), fromMs, Long.MAX_VALUE, "", Set.of());

    assertThat(new RepairPlan(driver.state, scope, ScheduleTimes::past).runs().get("bill"))
        .map(
            item ->
                Objects.requireNonNull(item.window()).start().substring(8, 10) + " " + item.key())
        .containsExactly(runs.split(";"));
  }

  @Test
  void theRepairOfOneKeyNamesTheRunsThatItDoesNotCause() {
    job("bill", "on: {all: sales}, key: customer, produces: bills");
    job("total", "on: {all: bills}, produces: totals");
    for (int day = 20; day < 23; day++) {
      var content = new Announcement("sales", new DataWindow(DatasetDriver.day(day)), Map.of());
      driver.apply(new ChangeDatasets(new DatasetRequest.Announce(content, "test", "", "c" + day)));
      driver.exit(data.oldest(), day == 21 ? 0 : 1);
      if (day == 21) {
        driver.exit(data.oldest(), 1);
      }
    }

    var scope = new RepairPlan.Scope(List.of("bill"), 0, Long.MAX_VALUE, "c20", Set.of());
    var plan = new RepairPlan(driver.state, scope, ScheduleTimes::past);

    assertThat(plan.runs().get("bill")).map(RepairPlan.Item::key).containsExactly("c20");
    assertThat(plan.runs().get("total"))
        .map(item -> Objects.requireNonNull(item.window()).tick())
        .contains(DatasetDriver.day(20), DatasetDriver.day(21));
    assertThat(plan.notes().get("total"))
        .anyMatch(note -> note.startsWith("has no keys, so 1 of its runs are not caused by"));
  }

  @Test
  void theFailureOfARemovedKeyIsExplained() {
    String keys = "on: {all: sales}, produces: bills, key: customer, keys: ";
    job("bill", keys + "[acme, globex]");
    var content = new Announcement("sales", new DataWindow(DatasetDriver.day(20)), Map.of());
    driver.apply(new ChangeDatasets(new DatasetRequest.Announce(content, "test", "", "acme")));
    driver.exit("bill", 1);
    job("bill", keys + "[globex]");

    assertThat(plan("bill").notes().get("bill"))
        .anyMatch(note -> note.endsWith("no longer has; run: signalbox dismiss r1"));
    assertThat(notes("bills", "")).singleElement(STRING).endsWith("signalbox dismiss r1");
  }

  private List<String> notes(String dataset, String key) {
    var calendar = new DatasetCalendar(driver.state, dataset);
    return calendar.notes(key, calendar.days(key), _ -> true);
  }

  @Test
  void eachMissingDayIsPlannedOrExplained() {
    for (int day : List.of(20, 21, 23, 24)) {
      Stream.of("clicks", "visits")
          .filter(name -> day != 21 || name.equals("clicks"))
          .forEach(name -> data.update(name, "2026-02-" + day, "2026-02-" + (day + 1)));
    }
    job("count", "on: {all: clicks}, produces: visits");

    assertThat(new DatasetCalendar(driver.state, "visits").days("").values())
        .filteredOn(day -> day.status() == PartStates.Status.MISSING)
        .hasSize(2);
    assertThat(planned("count")).singleElement(STRING).startsWith("2026-02-21");
    assertThat(notes("visits", ""))
        .singleElement(STRING)
        .startsWith(
            "A repair cannot complete 2026-02-22, because no job will add the data to clicks");
  }

  @ParameterizedTest
  @CsvSource({"0, 'produces: week'", "1, 'produces: week'", "0, 'reads: a'", "1, 'reads: a'"})
  void rollingWindowsBeginWithTheFirstRun(int exitCode, String keys) {
    job("rolling", "schedule: '0 3 * * *', window: 7d, " + keys);
    data.passUntil("02T03");
    driver.exit(data.oldest(), exitCode);

    assertThat(planned("rolling")).hasSize(exitCode);
  }

  @Test
  void aFailureThatLeftNoDatasetUnfinishedIsNamed() {
    job("mail", DAILY + "retries: 0");
    data.passUntil("02T03");
    driver.exit(data.oldest(), 1);

    assertThat(plan("mail").notes().get("mail"))
        .singleElement(STRING)
        .endsWith("signalbox retry --failed --unresolved --name mail");
  }

  @ParameterizedTest
  @CsvSource({"'reads: orders'", "'produces: side'"})
  void theGapsOfAnUnrelatedJobAreNotListed(String keys) {
    job("load", DAILY + "produces: orders");
    job("revenue", "on: {all: orders}, produces: revenues");
    job("report", "on: {all: revenues}, reads: side");
    job("other", DAILY + "after: {datasets: rates}, " + keys);
    data.update("rates", "2026-03-01", "2026-03-02");
    data.drainUntil("04T05");

    assertThat(plan("other").notes().get("other")).anyMatch(note -> note.startsWith("lacks"));
    assertThat(plan("revenue").notes()).isEmpty();
    assertThat(plan("revenue").runs()).isEmpty();
  }
}
