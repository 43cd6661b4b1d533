package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.util.List;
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
