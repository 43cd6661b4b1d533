package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.FormerInputs;
import dev.signalbox.core.dataset.query.PartStates;
import dev.signalbox.core.dataset.query.RepairPlan;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A job that gets an input back is outdated where that has changed meanwhile. */
class FormerInputsTest {
  private static final String BILL = "{version: 2, name: bill, script: x, produces: bills, %s}";
  private static final String SALES = "on: {all: sales}";
  private static final String BY_KEY = SALES + ", key: customer";

  private JobDriver driver = new JobDriver();

  private void update(int day, String key) {
    var content = DatasetDriver.content("sales", "2026-02-" + day, "2026-02-" + (day + 1));
    driver.apply(new ChangeDatasets(new DatasetRequest.Announce(content, "test", "", key)));
  }

  private void run(String job, String... keys) {
    driver.register(BILL.formatted(job));
    for (String key : keys) {
      update(20, key);
      update(21, key);
      new DatasetDriver(driver).drain();
    }
  }

  private void delete() {
    var change =
        new JobChange(
            "bill", driver.state.jobs().get("bill").orElseThrow().latest().number(), null);
    driver.apply(new RegistryCommand.ChangeJobs(List.of(change), "test"));
  }

  /** The days and keys that a repair runs. */
  private List<String> repaired(String job) {
    var scope = new RepairPlan.Scope(List.of(job), 0, Long.MAX_VALUE, "", Set.of());
    return new RepairPlan(driver.state, scope, ScheduleTimes::past)
        .runs().getOrDefault(job, List.of()).stream()
            .map(
                item -> Objects.requireNonNull(item.window()).start().substring(8, 10) + item.key())
            .toList();
  }

  private PartStates.Status shown(int day) {
    return new PartStates(driver.state).of("bills", "", new DataWindow(DatasetDriver.day(day)));
  }

  @ParameterizedTest
  @CsvSource({"L6, COMPLETE", "L7, OUTDATED"})
  void aCorrectionWhileTheJobIsDeleted(FeatureLevel level, PartStates.Status status) {
    driver = new JobDriver(level);
    run(SALES, "");
    delete();
    update(20, "");

    driver.register(BILL.formatted(SALES));

    assertThat(List.of(shown(20), shown(21))).containsExactly(status, PartStates.Status.COMPLETE);
    assertThat(repaired("bill")).isEqualTo(level == FeatureLevel.L6 ? List.of() : List.of("20"));
  }

  @Test
  void aCorrectionThatWasPendingAtTheDeletion() {
    run(SALES, "");
    driver.apply(new RegistryCommand.PauseJob("bill", true));
    update(21, "");
    delete();

    driver.register(BILL.formatted(SALES));

    assertThat(repaired("bill")).containsExactly("21");
  }

  @Test
  void aCorrectionDuringARunThatOutlivesTheJob() {
    driver.register(BILL.formatted(SALES));
    update(20, "");
    delete();
    update(20, "");
    assertThat(new DatasetDriver(driver).drain()).hasSize(1);

    driver.register(BILL.formatted(SALES));

    assertThat(repaired("bill")).containsExactly("20");
  }

  @Test
  void aDeletedJobThatReturnsUnderANewName() {
    run(SALES, "");
    delete();
    update(20, "");

    driver.register(BILL.replace("bill,", "new,").formatted(SALES + ", renamed-from: bill"));

    assertThat(repaired("new")).containsExactly("20");
    assertThat(driver.state.datasets().formerInputs("bill")).isEmpty();
  }

  @Test
  void anInputThatReturnsWithARename() {
    run(SALES, "");
    driver.register(BILL.formatted("on: {all: other}"));
    update(20, "");

    driver.change(
        BILL.replace("bill,", "new,").formatted(SALES + ", renamed-from: bill"),
        new JobChange("bill", 2, null));

    assertThat(repaired("new")).containsExactly("20");
    assertThat(driver.state.datasets().records())
        .filteredOn(FormerInputs.class::isInstance)
        .containsExactly(new FormerInputs("new", "", List.of(new FormerInputs.Input("other", 0))));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 300})
  void onlyTheCorrectedKeyIsOutdated(int count) {
    driver.restores = count < 10;
    run(BY_KEY, IntStream.range(0, count).mapToObj(i -> "c" + i).toArray(String[]::new));
    delete();
    update(21, "c1");

    driver.register(BILL.formatted(BY_KEY));
    driver.pass(0);
    driver.pass(0);

    assertThat(repaired("bill")).containsExactly("21c1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"other key", "other dataset", "dataset deleted"})
  void runsThatNoLongerApplyAreRemoved(String why) {
    run(SALES, "");
    delete();

    switch (why) {
      case "other key" -> driver.register(BILL.formatted(BY_KEY));
      case "other dataset" -> driver.register(BILL.replace("bills", "x").formatted(SALES));
      default -> driver.apply(new ChangeDatasets(new DatasetRequest.Delete("bills")));
    }

    assertThat(driver.state.datasets().parts().runs("bill")).isEmpty();
    assertThat(driver.state.datasets().formerInputs("bill")).isEmpty();
  }
}
