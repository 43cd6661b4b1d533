package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.query.RepairPlan;
import dev.signalbox.core.dataset.query.UnstartedKeys;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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

  @ParameterizedTest
  @EnumSource(names = {"L6", "L7"})
  void theOtherKeysAreNotStartedAndTheWarningsAdviceWorks(FeatureLevel level) {
    DatasetDriver data = start(level);
    driver.register("{version: 2, name: total, script: x, on: {all: bills}}");
    update("sales", 20, "departed");
    update("sales", 21, "acme");
    data.drain();

    update("sales", 21, "");

    assertThat(data.drain()).singleElement(STRING).startsWith("bill acme 2026-02-21");
    String advice =
        "run: signalbox dataset update bills --window 2026-02-21T00:00:00Z/2026-02-22T00:00:00Z";
    assertThat(warnings(21))
        .singleElement(STRING)
        .contains("does not start for 1 key that had no data in this window, such as \"departed\"")
        .endsWith(advice);
    assertThat(plan().runs().get("bill")).map(RepairPlan.Item::key).containsExactly("departed");
    assertThat(plan().notes().get("bill")).singleElement(STRING).endsWith(advice);

    update("bills", 21, "");

    assertThat(data.drain()).singleElement(STRING).startsWith("total 2026-02-21");
    assertThat(plan().runs()).isEmpty();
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
