package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StrictJobsTest {
  private static final Outcome WARNED =
      Outcome.exited(0).withWarning(WarningCode.LOAD_FOOTER.of("a total"));

  private final JobDriver jobs = new JobDriver();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      false                              | SUCCEEDED
      true                               | FAILED
      {accept: load.footer}              | SUCCEEDED
      {accept: [few, load.error-cell]}   | FAILED
      """)
  void aWarningFailsItsTaskUnlessItIsAccepted(String strict, RunState end) {
    jobs.submit("{version: 2, name: job, script: x, retries: 3, strict: %s}".formatted(strict));
    jobs.end("job", WARNED);

    assertThat(jobs.run().state()).isEqualTo(end);
    assertThat(RunMetadata.warnings(jobs.run())).map(Warning::code).containsExactly("load.footer");
    assertThat(jobs.run().message().contains("SB-TASK-420")).isEqualTo(end == RunState.FAILED);
  }

  @Test
  void aMisspelledCodeIsRejected() {
    assertThat(JobDriver.read("{version: 2, script: x, strict: {accept: load.foter}}"))
        .isNotInstanceOf(JobFile.Result.Good.class);
  }

  @Test
  void theFailedTaskStoresNoStateAndUpdatesNoDataset() {
    jobs.submit(
        "{version: 2, name: job, script: x, strict: true, state: {last: 0}, produces: rows}");
    jobs.end("job", WARNED.with(Map.of("last", "9")));

    assertThat(jobs.state.taskStates().all()).isEmpty();
    assertThat(jobs.state.datasets().get("rows")).isEmpty();
  }

  @Test
  void aNestedJobIsAsStrictAsItsCaller() {
    jobs.register("{version: 2, name: inner, tasks: {load: {script: x}}}");
    jobs.submit("{version: 2, strict: true, tasks: {call: {job: inner}}}");
    jobs.end("call.load", WARNED);

    assertThat(jobs.run().state()).isEqualTo(RunState.FAILED);
  }

  @Test
  void aWarningOfTheRunStopsItsWorkButNotItsFailureHandler() {
    String text =
        "{version: 2, strict: true, tasks: {load: {script: x}, tell: {needs: load, when: any-failed, script: x}}}";
    jobs.submit(
        RunMetadata.warned(
            Submission.of(JobDriver.parse(text)), WarningCode.RUN_WINDOW.of("no window")));

    assertThat(jobs.task("load").state()).isEqualTo(TaskState.FAILED);
    assertThat(jobs.task("load").attempts()).isEmpty();
    assertThat(jobs.running()).containsExactly("tell");
  }

  @ParameterizedTest
  @CsvSource({"new, true", "none, false"})
  void aNestedJobTellsWhetherAnythingRan(String found, boolean ran) {
    jobs.register(
        "{version: 2, name: inner, params: {found: none}, tasks: {load: {if: 'params.found == \"new\"', script: x}}}");
    jobs.submit(
        "{version: 2, tasks: {call: {job: inner, params: {found: %s}}, tell: {needs: call, if: tasks.call.ran, script: x}}}"
            .formatted(found));
    jobs.running().forEach(jobs::succeed);

    assertThat(jobs.task("tell").state()).isEqualTo(ran ? TaskState.RUNNING : TaskState.SKIPPED);
  }

  @ParameterizedTest
  @CsvSource({"'wait-for: {approval: Publish}', 1", "'script: x', 0"})
  void anyFailedGetsAHintIfWorkContinuesAfterIt(String action, int hints) {
    String text =
        "version: 2\ntasks:\n  refresh: {script: x}\n  check: {needs: refresh, script: x}\n  next:\n    needs: check\n    when: any-failed\n    "
            + action;

    assertThat(JobHints.of((JobFile.Result.Good) JobDriver.read(text)))
        .filteredOn(hint -> hint.contains("never ran"))
        .hasSize(hints);
  }
}
