package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.KnownFiles;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunWarningsTest {
  private JobDriver driver = new JobDriver();

  private void warn(String task, String... values) {
    Outcome outcome = Outcome.exited(0);
    for (String value : values) {
      outcome = outcome.withWarning(Warning.ofOutput(value));
    }
    driver.end(task, outcome);
  }

  private List<Warning> warnings() {
    return RunMetadata.warnings(RunCodec.decode(RunCodec.encode(driver.run())));
  }

  @Test
  void everyWarningIsListedOrCounted() {
    driver.submit("{version: 2, tasks: {a: {script: x}, b: {needs: a, script: x}}}");
    warn("a", IntStream.range(0, 900).mapToObj(i -> "c" + i / 9 + ": " + i).toArray(String[]::new));
    warn("b", "c0: again", "load.footer: totals", "orders.csv: empty");

    assertThat(warnings()).hasSizeLessThan(60).map(Warning::code).contains("c0", "load.footer");
    assertThat(warnings().stream().mapToInt(each -> 1 + each.more()).sum()).isEqualTo(903);
  }

  @Test
  void retriesKeepTheWarningsOfReusedTasksOnly() {
    driver.submit(
        "{version: 2, tasks: {a: {script: x}, b: {needs: a, script: x}, c: {needs: b, script: x}}}");
    warn("a", "odd: first");
    driver.exit("b", 1);
    driver.retry(Selection.UNFINISHED);
    warn("b", "odd: second");
    driver.exit("c", 1);

    assertThat(driver.retry(Selection.UNFINISHED).warnings())
        .containsExactly("task a: first", "task b: second");
    driver.exit("c", 1);
    assertThat(driver.retry(Selection.ALL).warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"always, true", "on-failure, true", "after, false"})
  void aRetryWarnsIfAHookMayHaveUndoneTheFirst(String hook, boolean warns) {
    driver.submit(
        "{version: 2, hooks: {before: {script: x}, %s: {script: x}}, tasks: {a: {script: x}}}"
            .formatted(hook));
    driver.succeed("before");
    driver.exit("a", 1);
    driver.running().forEach(driver::succeed);

    assertThat(driver.retry(Selection.UNFINISHED).warnings())
        .hasSize(warns ? 1 : 0)
        .allMatch(text -> text.contains("tears-down"));
  }

  /** The load keeps no list of its files, as in release 0.6. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          replace | copy t to '/in/sum.csv'                | true
          append  | copy t to 'report.csv'                 | false
          append  | select 1 from t where a similar to 'x' | false
          """)
  void aMoveKnowsWhatHasHappenedToItsFolder(String mode, String sql, boolean writes) {
    var move = new Action.Extension("transfer", Map.of("from", "box:in/*.csv", "move", "true"));
    JobSpec job =
        JobDriver.parse(
            """
        {version: 2, tasks: {
          a: {load: "box:in/*.csv", into: {datasource: db, table: t, mode: %s}},
          b: {needs: a, datasource: db, sql: "%s"}}}"""
                .formatted(mode, sql));
    List<TaskSpec> tasks = new ArrayList<>(job.tasks());
    tasks.add(TaskSpec.of("c", move).withNeeds("b").with(TaskOption.LOCATIONS, List.of("from")));
    driver.submit(Submission.of(job.withTasks(tasks)));
    driver.succeed("a", "b");

    KnownFiles known = KnownFiles.of(driver.run(), 2, () -> "").orElseThrow();

    assertThat(known.afterProgram()).isEqualTo(writes);
    assertThat(known.afterReplace()).isEqualTo(mode.equals("replace"));
    assertThat(known.seen().patterns()).containsExactly("box:in/*.csv");
  }

  @Test
  void onlyLevel7StoresCodes() {
    for (FeatureLevel level : List.of(FeatureLevel.L6, FeatureLevel.L7)) {
      driver = new JobDriver(level);
      Submission plain = Submission.of(JobDriver.parse("{script: x}"));
      driver.submit(RunMetadata.warned(plain, WarningCode.RUN_WINDOW.of("text")));

      WarningCode code =
          level == FeatureLevel.L7 ? WarningCode.RUN_WINDOW : WarningCode.RUN_UNCODED;
      assertThat(warnings()).containsExactly(code.of("text"));
    }
  }
}
