package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.ScheduleCommand;
import java.util.List;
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
  void aNewWindowContinuesTheKeysOfTheLast(FeatureLevel level) {
    DatasetDriver data = start(level);
    update("sales", 20, "departed");
    update("sales", 21, "acme");
    update("sales", 21, "globex");
    data.drain();

    update("sales", 22, "");
    assertThat(keys(data))
        .isEqualTo(level == FeatureLevel.L6 ? List.of() : List.of("acme", "globex"));
    update("sales", 20, "");
    assertThat(keys(data)).containsExactly("departed");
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
