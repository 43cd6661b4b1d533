package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.query.DatasetCalendar;
import dev.signalbox.core.dataset.query.LongUpdates;
import dev.signalbox.core.dataset.query.PartStates;
import dev.signalbox.core.dataset.query.RepairPlan;
import dev.signalbox.core.dataset.query.UnstartedKeys;
import dev.signalbox.core.dataset.trigger.Gaps;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.report.Announcement;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which keys an update without a key starts. Feature level 6 must keep leaving some out. */
class KeylessUpdatesTest {
  private JobDriver driver = new JobDriver();

  private DatasetDriver start(FeatureLevel level) {
    driver = new JobDriver(level);
    driver.register(
        "{version: 2, name: bill, script: x, on: {all: sales}, key: customer, produces: bills}");
    return new DatasetDriver(driver);
  }

  private void update(String dataset, int day, String key) {
    var content = DatasetDriver.content(dataset, "2026-02-" + day, "2026-02-" + (day + 1));
    driver.apply(new ChangeDatasets(new DatasetRequest.Announce(content, "test", "", key)));
  }

  private static List<String> keys(DatasetDriver data) {
    return data.drain().stream().map(run -> run.split(" ", -1)[1]).toList();
  }

  /**
   * Each job has a day or a week of the key "departed" only because of the update without a key.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "on: {all: sales}                | 2026-02-16 | 2026-02-17",
        "on: {all: [sales, rates]}       | 2026-02-16 | 2026-02-17",
        "on: {all: sales}, window: 1w    | 2026-02-16 | 2026-02-23",
      })
  void theAdviceForKeysWithoutDataEndsTheWaitAndRepeatsNothing(String on, String from, String to) {
    DatasetDriver data = new DatasetDriver(driver);
    driver.register(
        "{version: 2, name: bill, script: x, key: customer, produces: bills, " + on + "}");
    driver.register(
        "{version: 2, name: mail, script: x, on: {all: bills}, key: customer, produces: sent}");
    driver.register("{version: 2, name: total, script: x, on: {all: sent}}");
    for (String input : List.of("sales", "rates")) {
      var old = DatasetDriver.content(input, "2026-02-09", "2026-02-16");
      driver.apply(new ChangeDatasets(new DatasetRequest.Announce(old, "test", "", "departed")));
    }
    for (int day = 16; day < 23; day++) {
      update("sales", day, "acme");
      update("rates", day, "acme");
    }
    data.drain();

    update("sales", 16, "");

    assertThat(jobs(data)).containsExactly("bill", "mail");
    String advice =
        "run: signalbox dataset update bills --window %sT00:00:00Z/%sT00:00:00Z --empty"
            .formatted(from, to);
    assertThat(warnings(16))
        .singleElement(STRING)
        .contains(
            "does not start for 1 key that it has not run in this window, such as \"departed\"")
        .endsWith(advice);

    DataWindow window = DataWindow.parse(from, to).orElseThrow();
    declareEmpty(from, to);

    assertThat(jobs(data)).containsExactly("total");
    assertThat(new PartStates(driver.state).of("sent", "", window))
        .isEqualTo(PartStates.Status.COMPLETE);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 300})
  void onlyKeysThatNothingWorksOnAreDeclaredEmpty(int departed) {
    DatasetDriver data = start(FeatureLevel.L7);
    driver.restores = departed == 1;
    driver.register("{version: 2, name: total, script: x, on: {all: bills}}");
    for (int key = 0; key < departed; key++) {
      update("sales", 20, "c" + key);
      data.drain();
    }
    update("sales", 21, "acme");
    data.drain();
    update("sales", 21, "");
    assertThat(jobs(data)).containsExactly("bill");
    IntStream.range(0, 4).forEach(_ -> driver.pass(0));
    data.drain();
    assertThat(data.reasons("total")).singleElement(STRING).endsWith("--empty");
    assertThat(plan().notes().get("bill")).singleElement(STRING).endsWith("--empty");
    update("sales", 21, "failed");
    driver.exit(data.oldest(), 1);
    driver.apply(new RegistryCommand.PauseJob("bill", true));
    update("sales", 21, "pending");

    var window = new DataWindow(DatasetDriver.day(21));
    driver.apply(new ChangeDatasets(new DatasetRequest.DeclareEmpty("bills", "", window)));
    driver.pass(0);
    driver.pass(0);

    assertThat(Completeness.missing(driver.state, "bills", "", window))
        .map(Completeness.Share::key)
        .containsExactly("failed", "pending");
    assertThat(data.live()).isEmpty();
  }

  @Test
  void aWeeklyTotalWaitsForAKeyThatHasLeftUntilItIsDeclaredEmpty() {
    DatasetDriver data = start(FeatureLevel.L7);
    driver.register("{version: 2, name: total, script: x, on: {all: bills}, window: 1w}");
    driver.register("{version: 2, name: daily, script: x, on: {all: bills}, produces: days}");
    for (int day = 16; day < 23; day++) {
      update("sales", day, day < 19 ? "left" : "joined");
      assertThat(jobs(data)).containsExactly("bill", "daily");
    }
    assertThat(data.reasons("total")).singleElement(STRING).endsWith("--empty");

    declareEmpty("2026-02-16", "2026-02-23");

    assertThat(jobs(data)).containsExactly("total");
    update("sales", 20, "joined");
    assertThat(jobs(data)).containsExactlyInAnyOrder("bill", "daily", "total");
    assertThat(plan().runs()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {16, 19, 22})
  void aWeekWithADayWithoutAnyDataIsDeclaredEmptyDayByDay(int holiday) {
    DatasetDriver data = start(FeatureLevel.L7);
    driver.register("{version: 2, name: total, script: x, on: {all: bills}, window: 1w}");
    driver.register("{version: 2, name: daily, script: x, on: {all: bills}, produces: days}");
    IntStream.range(16, 23).filter(day -> day != holiday).forEach(day -> update("sales", day, "a"));
    assertThat(jobs(data)).doesNotContain("total");

    declareEmpty("2026-02-16", "2026-02-23");
    assertThat(jobs(data)).containsExactly("total");
    update("sales", 17, "a");
    assertThat(jobs(data)).containsExactlyInAnyOrder("bill", "daily", "total");

    var week = DataWindow.parse("2026-02-16", "2026-02-23").orElseThrow();
    assertThat(new PartStates(driver.state).of("days", "", week))
        .isEqualTo(PartStates.Status.COMPLETE);
  }

  @Test
  void aKeyWithUnprocessedDataIsNotDeclaredEmpty() {
    DatasetDriver data = start(FeatureLevel.L7);
    update("sales", 20, "departed");
    update("sales", 20, "discarded");
    data.drain();
    driver.apply(new RegistryCommand.PauseJob("bill", true));
    update("sales", 21, "discarded");
    update("sales", 21, "");
    driver.apply(new ChangeDatasets(new DatasetRequest.Discard("bill")));

    declareEmpty("2026-02-21", "2026-02-22");

    assertThat(plan().runs().get("bill")).map(RepairPlan.Item::key).containsExactly("discarded");
  }

  @ParameterizedTest
  @CsvSource({"'', ''", "acme, ', key: customer'"})
  void aDayWithoutADeliveryCanBeDeclaredEmpty(String key, String keyed) {
    DatasetDriver data = new DatasetDriver(driver);
    driver.register(
        "{version: 2, name: bill, script: x, on: {all: sales}, produces: bills%s}"
            .formatted(keyed));
    driver.register(
        "{version: 2, name: total, script: x, on: {all: bills}, window: 1w%s}".formatted(keyed));
    for (int day : List.of(16, 17, 18, 19, 20, 22)) {
      update("sales", day, key);
      assertThat(jobs(data)).containsExactly("bill");
    }

    DataWindow week = DataWindow.parse("2026-02-16", "2026-02-23").orElseThrow();
    driver.apply(new ChangeDatasets(new DatasetRequest.DeclareEmpty("sales", key, week)));

    assertThat(jobs(data)).containsExactly("total");
    assertThat(plan().runs()).isEmpty();
    update("sales", 21, key);
    assertThat(jobs(data)).containsExactly("bill", "total");
  }

  @Test
  void theAdviceForAWeekNamesOnlyADayThatIsMissing() {
    DatasetDriver data = new DatasetDriver(driver);
    driver.register("{version: 2, name: bill, script: x, on: {all: sales}, produces: bills}");
    driver.register("{version: 2, name: total, script: x, on: {all: bills}, window: 1w}");
    List.of(16, 17, 19).forEach(day -> update("sales", day, ""));
    var weekend = DatasetDriver.content("sales", "2026-02-21", "2026-02-23");
    driver.apply(new ChangeDatasets(new DatasetRequest.Announce(weekend, "test", "")));
    data.drain();

    DataWindow week = DataWindow.parse("2026-02-16", "2026-02-23").orElseThrow();
    assertThat(new Gaps(driver.state, "", week).of("bills").command())
        .endsWith("update sales --window 2026-02-18T00:00:00Z/2026-02-19T00:00:00Z");
    assertThat(new LongUpdates(driver.state).warnings("sales", week, _ -> true))
        .singleElement(STRING)
        .contains("spans 7", "bill runs once");
    assertThat(new LongUpdates(driver.state).warnings("bills", week, _ -> true)).isEmpty();
  }

  @Test
  void thePageShowsTheKeysThatHaveFailedLast() {
    DatasetDriver data = start(FeatureLevel.L7);
    for (String key : List.of("a", "c", "b")) {
      update("sales", 20, key);
      driver.exit(data.oldest(), 1);
    }

    assertThat(new DatasetCalendar(driver.state, "bills").rows(2, 14))
        .map(DatasetCalendar.Row::key)
        .containsExactly("b", "c");
  }

  @Test
  void aDayWithItsFirstHoursIsPartial() {
    DataWindow first = DataWindow.parse("2026-02-19T01:00Z", "2026-02-19T02:00Z").orElseThrow();
    for (int hour = 0; hour < 29; hour++) {
      var content = new Announcement("clicks", first.shifted(hour), Map.of());
      driver.apply(new ChangeDatasets(new DatasetRequest.Announce(content, "test", "")));
    }

    assertThat(new DatasetCalendar(driver.state, "clicks").days("").lastEntry().getValue().status())
        .isEqualTo(PartStates.Status.PARTIAL);
  }

  private void declareEmpty(String from, String to) {
    DataWindow window = DataWindow.parse(from, to).orElseThrow();
    driver.apply(new ChangeDatasets(new DatasetRequest.DeclareEmpty("bills", "", window)));
  }

  private static List<String> jobs(DatasetDriver data) {
    return data.drain().stream().map(run -> run.split(" ", -1)[0]).toList();
  }

  @Test
  void onlyKeysThatDoNotStartCauseAWarning() {
    DatasetDriver data = start(FeatureLevel.L7);
    update("sales", 20, "acme");
    update("sales", 20, "globex");
    data.drain();

    update("sales", 20, "");
    update("sales", 21, "");

    assertThat(warnings(20)).isEmpty();
    assertThat(warnings(21)).singleElement(STRING).contains("for 2 keys");
    assertThat(keys(data)).containsExactly("acme", "globex");
    assertThat(plan().runs().get("bill"))
        .map(RepairPlan.Item::key)
        .containsExactly("acme", "globex");
  }

  private List<String> warnings(int day) {
    return new UnstartedKeys(driver.state)
        .warnings("sales", new DataWindow(DatasetDriver.day(day)), _ -> true);
  }

  private RepairPlan plan() {
    var scope = new RepairPlan.Scope(List.of("bill"), 0, Long.MAX_VALUE, "", Set.of());
    return new RepairPlan(driver.state, scope, ScheduleTimes::past);
  }

  @ParameterizedTest
  @EnumSource(names = {"L6", "L7"})
  void aKeyWhoseFailureEndsIsStarted(FeatureLevel level) {
    DatasetDriver data = start(level);
    driver.register("{version: 2, name: mail, script: x, on: {all: bills}, key: customer}");
    update("sales", 20, "acme");
    driver.exit(data.oldest(), 1);

    update("bills", 20, "");
    assertThat(keys(data)).isEqualTo(level == FeatureLevel.L6 ? List.of() : List.of("acme"));
  }

  @ParameterizedTest
  @EnumSource(names = {"L6", "L7"})
  void aCorrectionReachesTheKeysOfABackfill(FeatureLevel level) {
    DatasetDriver data = start(level);
    update("other", 20, "");
    driver.register("{version: 2, name: late, script: x, on: {all: other}, key: customer}");
    var order = new BackfillOrder("", "late", "", 1, true, List.of());
    driver.apply(
        new ScheduleCommand.BeginBackfill(
            order.with(List.of(DatasetDriver.day(20)), List.of("acme"))));
    driver.pass(0);
    assertThat(keys(data)).containsExactly("acme");

    update("other", 20, "");
    assertThat(keys(data)).isEqualTo(level == FeatureLevel.L6 ? List.of() : List.of("acme"));
  }
}
