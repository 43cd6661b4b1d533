package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.compat.RuleWarnings;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares a cluster that is upgraded during live work with one that stays at its feature level.
 */
final class UpgradedJobsTest {
  private static final String LOAD =
      "{name: load, schedule: '0 3 * * *', window: 1d, state: {upto: 0}, command: [x, '${state.upto}']%s}";
  private static final String TYPED =
      "{name: typed, params: {d: {type: duration, default: 60m}}, tasks: {a: {script: x}, b: {needs: a, if: 'params.d == \"1h\"', script: x}}%s}";

  /**
   * Runs a scenario and returns its user-visible result. Calls {@code point} wherever the cluster
   * upgrade may happen.
   */
  private interface Scenario {
    Object play(JobDriver driver, Runnable point) throws Exception;
  }

  private static void raise(JobDriver driver) {
    driver.apply(new ClusterCommand.RaiseLevel(FeatureLevel.CURRENT));
  }

  private static RunId start(JobDriver driver, String job) {
    return new DatasetDriver(driver).run(job, 0);
  }

  private static void keepsItsResult(Scenario scenario) throws Exception {
    List<Object> references = new ArrayList<>();
    for (FeatureLevel level : List.of(FeatureLevel.L4, FeatureLevel.L5)) {
      var points = new AtomicInteger();
      references.add(scenario.play(new JobDriver(level), points::incrementAndGet));
      for (int at = 1; at <= points.get(); at++) {
        var driver = new JobDriver(level);
        var left = new AtomicInteger(at);
        assertThat(
                scenario.play(
                    driver,
                    () -> {
                      if (left.decrementAndGet() == 0) {
                        raise(driver);
                      }
                    }))
            .as("from %s at point %d", level, at)
            .isEqualTo(references.getLast());
      }
    }
    assertThat(references).as("the releases differ").doesNotHaveDuplicates();
  }

  private static List<String> afterBackfill(JobDriver driver, Runnable point) throws Exception {
    driver.backfill("load", 3);
    for (int day = 1; day <= 3; day++) {
      point.run();
      driver.output(new DatasetDriver(driver).oldest(), "upto", "" + day);
      driver.pass(1);
    }
    start(driver, "load");
    return driver.arguments("load");
  }

  @Test
  void aBackfillMovesTheStateAsBefore() throws Exception {
    keepsItsResult(
        (driver, point) -> {
          driver.register(LOAD.formatted(""));
          point.run();
          return afterBackfill(driver, point);
        });
  }

  @ParameterizedTest
  @CsvSource({"0.4, 0.5, 3", "0.5, 0.4, 0"})
  void aBackfillKeepsItsRulesWhenItsJobChangesThem(String first, String then, String state)
      throws Exception {
    var driver = new JobDriver();
    driver.register(LOAD.formatted(", rules: " + first));
    assertThat(afterBackfill(driver, () -> driver.register(LOAD.formatted(", rules: " + then))))
        .containsExactly(state);
  }

  @Test
  void aBackfillWaitsForMissingDataAsBefore() throws Exception {
    keepsItsResult(
        (driver, point) -> {
          driver.register(LOAD.formatted(", after: {datasets: [orders]}"));
          point.run();
          driver.backfill("load", 2);
          point.run();
          List<String> runs = new ArrayList<>(new DatasetDriver(driver).drain());
          driver.pass(1);
          runs.addAll(new DatasetDriver(driver).drain());
          return runs;
        });
  }

  @Test
  void aConditionHoldsAsBeforeAlsoInAnEditedOrNestedJob() throws Exception {
    keepsItsResult(
        (driver, point) -> {
          driver.register(TYPED.formatted(""));
          point.run();
          driver.register(TYPED.formatted(", owner: sales"));
          driver.submit("tasks: {call: {job: typed}}");
          point.run();
          driver.succeed("call.a");
          return driver.running();
        });
  }

  @Test
  void aNestedJobTimesOutAsBefore() throws Exception {
    keepsItsResult(
        (driver, point) -> {
          driver.register("{name: inner, timeout: 1m, script: x}");
          point.run();
          driver.submit("tasks: {call: {job: inner}}");
          return driver.run().taskSpec(1).timeoutMs();
        });
  }

  @Test
  void aRepetitionReadsAFailedAttemptAsBefore() throws Exception {
    keepsItsResult(
        (driver, point) -> {
          driver.submit("{script: x, retries: 1, repeat: {until: 'self.done == 1', at-most: 3}}");
          driver.output("job", "done", "0");
          driver.pass(600_000);
          point.run();
          driver.end("job", Outcome.exited(1).with(Map.of("done", "1")));
          driver.pass(600_000);
          point.run();
          driver.succeed("job");
          return driver.run().state();
        });
  }

  @Test
  void aFailedProducerDelaysAWaitAsBefore() throws Exception {
    keepsItsResult(
        (driver, point) -> {
          var data = new DatasetDriver(driver);
          driver.register("{name: p, script: x, produces: orders}");
          driver.register("{name: c, wait-for: {dataset: orders}}");
          data.update("orders", 1);
          point.run();
          data.run("p", 1);
          driver.exit("p", 1);
          point.run();
          data.run("c", 1);
          driver.pass(1);
          return driver.run().state();
        });
  }

  @Test
  void theSameFileIsNoNewVersionAndARollbackRestoresTheRules() {
    var driver = new JobDriver(FeatureLevel.L4);
    driver.register(TYPED.formatted(""));
    raise(driver);
    List<String> versions = new ArrayList<>();
    for (String key : List.of("", ", rules: 0.5", "")) {
      driver.register(TYPED.formatted(key));
      var job = driver.state.jobs().get("typed").orElseThrow();
      versions.add(job.latest().number() + " " + job.rules());
    }
    assertThat(versions).containsExactly("1 0.4", "2 0.5", "3 0.4");
  }

  @ParameterizedTest
  @CsvSource({"L4, 60m, '', 1", "L4, 1h, '', 0", "L4, 60m, ', rules: 0.5', 0", "L2, 60m, '', 0"})
  void onlyAJobOfUnknownReleaseIsWarnedAndOnlyOfARealDifference(
      FeatureLevel earlier, String value, String key, int warnings) {
    var driver = new JobDriver(FeatureLevel.L2);
    driver.apply(new ClusterCommand.RaiseLevel(earlier));
    raise(driver);
    driver.submit(TYPED.formatted(key).replace("60m", value));
    driver.succeed("a", "b");
    assertThat(RuleWarnings.of(driver.run(), driver.state.levels())).hasSize(warnings);
  }
}
