package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.Datasets;
import dev.signalbox.core.dataset.DeletedDataset;
import dev.signalbox.core.dataset.UnregisteredJob;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.schedule.DataWindow;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What remains of deleted jobs and datasets, and for how long. */
class DeletionTest {
  private static final String LOAD = "{name: load, script: x, state: {last: '0'}, produces: a}";

  private JobDriver driver = new JobDriver();

  private DatasetDriver data() {
    return new DatasetDriver(driver);
  }

  private Datasets datasets() {
    return driver.state.datasets();
  }

  private void delete(String job) {
    driver.apply(new RegistryCommand.ChangeJobs(List.of(new JobChange(job, 1, null)), "test"));
  }

  private void deleteDataset(String name) {
    driver.apply(new ChangeDatasets(new DatasetRequest.Delete(name)));
  }

  private void passDays(int days) {
    driver.pass(days * DataWindow.DAY_MS);
  }

  /** The job leaves a state, a dataset and a failure. */
  private void runAndDeleteLoad() {
    driver.register(LOAD);
    data().run("load", 1);
    driver.output("load", "last", "5");
    data().run("load", 1);
    driver.exit("load", 1);
    delete("load");
  }

  /** Adds as many later names as the cluster keeps, so that the test's own can expire. */
  private void reachLimit() {
    driver.restores = false;
    for (int i = 0; i < UnregisteredJob.COUNT_MAX; i++) {
      datasets().change(new UnregisteredJob("j" + i, Long.MAX_VALUE / 2, List.of()), false);
    }
  }

  private List<Boolean> hasStateDatasetAndFailure() {
    return List.of(
        !driver.state.taskStates().all().isEmpty(),
        datasets().get("a").isPresent(),
        !datasets().holds().isEmpty());
  }

  @ParameterizedTest
  @CsvSource({"L6, 0, false", "L7, 0, true", "L7, 10000, true"})
  void aRetrySeesThatItsInputWasDeletedAndWrittenAgain(
      FeatureLevel level, int laterDeletions, boolean warns) {
    driver = new JobDriver(level);
    driver.register("{name: c, tasks: {t: {script: x, reads: a}, u: {script: x, needs: t}}}");
    IntStream.range(0, 3).forEach(_ -> data().update("a", 1));
    data().run("c", 1);
    driver.succeed("t");
    driver.exit("u", 1);
    Run failed = driver.run();
    deleteDataset("a");
    driver.pass(1);
    for (int i = 1; i < laterDeletions; i++) {
      datasets().change(new DeletedDataset("d" + i, 1, driver.state.timeMs()), false);
    }
    data().update("b", 1);
    deleteDataset("b");
    assertThat(datasets().deleted("a").isPresent()).isEqualTo(warns && laterDeletions == 0);
    data().update("a", 1);
    driver.retry(failed, failed.submission().spec(), Selection.UNFINISHED, Map.of());
    assertThat(RunMetadata.of(driver.run()).carryover().warnings())
        .filteredOn(text -> text.startsWith("dataset a has changed"))
        .hasSize(warns ? 1 : 0);
  }

  @Test
  void aboveTheLimitEverythingThatADeletedJobLeftExpiresAfter400Days() {
    runAndDeleteLoad();
    reachLimit();
    assertThat(driver.state.nextDueMs()).hasValue(driver.state.timeMs() + 400 * DataWindow.DAY_MS);
    passDays(399);
    assertThat(hasStateDatasetAndFailure()).containsOnly(true);
    passDays(1);
    assertThat(hasStateDatasetAndFailure()).containsOnly(false);
    assertThat(driver.state.budget().bytes("default")).isZero();
    assertThat(driver.state.nextDueMs()).isEmpty();
  }

  @Test
  void theRunsOfADeletedConsumerExpireToo() {
    driver.register("{name: c, script: x, on: {all: a}, produces: b}");
    data().update("a", 1);
    data().drain();
    delete("c");
    reachLimit();
    assertThat(datasets().parts().runs("c")).hasSize(1);

    passDays(400);

    assertThat(driver.state.budget().bytes("default")).isZero();
  }

  @Test
  void aJobThatIsAppliedAgainKeepsEverything() {
    runAndDeleteLoad();
    reachLimit();
    passDays(399);
    driver.register(LOAD);
    passDays(1_000);
    assertThat(hasStateDatasetAndFailure()).containsOnly(true);
  }

  @Test
  void aDatasetAndItsFailuresStayUntilItsLastJobHasExpired() {
    reachLimit();
    runAndDeleteLoad();
    driver.register("{name: c, script: x, on: {all: a}}");
    passDays(399);
    delete("c");
    passDays(399);
    assertThat(hasStateDatasetAndFailure()).containsExactly(false, true, true);
    passDays(1);
    assertThat(hasStateDatasetAndFailure()).containsOnly(false);
  }

  @ParameterizedTest
  @CsvSource({"named, true", "updated, false"})
  void aDatasetThatIsStillUsedStays(String use, boolean blocks) {
    reachLimit();
    runAndDeleteLoad();
    passDays(2);
    if (use.equals("named")) {
      driver.register("{name: c, script: x, on: {all: a}}");
    } else {
      data().update("a", 1);
    }
    passDays(400);
    assertThat(hasStateDatasetAndFailure()).containsExactly(false, true, blocks);
    assertThat(datasets().parts().shares("a")).isEmpty();
  }

  @Test
  void eachAdHocRunRenewsTheStateOfItsName() {
    reachLimit();
    for (int run = 0; run < 2; run++) {
      driver.submit(LOAD);
      driver.output("load", "last", "5");
      passDays(399);
    }
    assertThat(driver.state.taskStates().all().isEmpty()).isFalse();
    passDays(1);
    assertThat(hasStateDatasetAndFailure()).containsOnly(false);
  }

  @Test
  void anUpdateWaitsQuietlyForAQueueThatHasLeftTheConfiguration() {
    driver.apply(new QueueCommand.ConfigureQueue("etl", 1));
    driver.register("{name: c, script: x, queue: etl, on: {all: a}}");
    driver.apply(new QueueCommand.ConfigureQueue("etl", 0));
    data().update("a", 1);
    assertThat(driver.state.nextDueMs()).isEmpty();

    driver.apply(new QueueCommand.ConfigureQueue("etl", 1));
    assertThat(driver.state.nextDueMs()).isPresent();
    driver.pass(0);
    assertThat(data().drain()).hasSize(1);
  }

  @Test
  void belowTheLimitNothingExpires() {
    runAndDeleteLoad();
    passDays(3_650);

    assertThat(hasStateDatasetAndFailure()).containsOnly(true);
    assertThat(driver.state.nextDueMs()).isEmpty();
  }

  @Test
  void whatAnEarlierLevelLeftExpires400DaysAfterTheUpgrade() {
    driver = new JobDriver(FeatureLevel.L6);
    runAndDeleteLoad();
    passDays(1_000);
    driver.apply(new ClusterCommand.RaiseLevel(FeatureLevel.L7));
    reachLimit();
    passDays(399);
    assertThat(hasStateDatasetAndFailure()).containsOnly(true);
    passDays(1);
    assertThat(hasStateDatasetAndFailure()).containsOnly(false);
  }
}
