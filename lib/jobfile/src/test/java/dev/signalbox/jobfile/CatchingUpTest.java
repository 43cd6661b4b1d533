package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.alert.AlertChannel;
import dev.signalbox.core.alert.AlertCommand;
import dev.signalbox.core.alert.Incident;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.submission.RunCommand;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which failures of a scheduled job its next success resolves, and what is reported. */
class CatchingUpTest {
  private final JobDriver jobs = new JobDriver();

  private void runDay(int day, int exitCode) {
    runDay(day, exitCode, Cause.SCHEDULE);
  }

  private void runDay(int day, int exitCode, Cause cause) {
    var spec = jobs.state.jobs().get("job").orElseThrow().spec();
    jobs.submit(
        new Submission(
            spec, DatasetDriver.day(day).params(), 0, 0, cause, "", Origin.ofVersion(1)));
    jobs.exit("job", exitCode);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      script: x                                       | 2
      script: x, dataset-kind: snapshot               | 0
      script: x tickets, state: {last: 0}             | 0
      script: x $SIGNALBOX_PARAM_tick, state: {n: 0}  | 2
      command: [x, '${run.date}'], state: {n: 0}      | 2
      """)
  void aLaterSuccessMakesUpOnlyForWorkThatHasNoTime(String keys, int unresolved) {
    jobs.register("{version: 2, name: job, schedule: '0 0 1 1 *', %s}".formatted(keys));
    runDay(10, 1);
    runDay(11, 1);
    runDay(12, 0);

    assertThat(jobs.state.failures().count("job")).isEqualTo(unresolved);
  }

  private void start(String file) {
    var spec = jobs.state.jobs().get("job").orElseThrow().spec();
    var params = Map.of("file", file, "file_version", "seen:" + file);
    jobs.submit(new Submission(spec, params, 0, 0, Cause.MANUAL, "", Origin.ofVersion(1)));
  }

  private void deliver(String file, int exitCode) {
    start(file);
    jobs.exit("load", exitCode);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      {table: t, mode: replace}                 |                                  | 1
      {table: t, mode: replace}                 | add: {needs: load, sql: x}       | 3
      {table: '${params.file}', mode: replace}  |                                  | 3
      {table: t, mode: merge, key: id}          |                                  | 3
      """)
  void onlyTheNewestFileCountsIfItReplacesTheResult(String into, String later, int unresolved) {
    jobs.register(
        "{version: 2, name: job, params: {file: a.csv, file_version: ''}, tasks: {load: {load: '${params.file}', into: %s}, %s}}"
            .formatted(into, Objects.toString(later, "")));
    List.of("1.csv", "2.csv", "3.csv").forEach(file -> deliver(file, 1));
    assertThat(jobs.state.failures().count("job")).isEqualTo(unresolved);

    Run first = jobs.ended().getFirst();
    jobs.retry(first, first.submission().spec(), Selection.UNFINISHED, Map.of());
    jobs.succeed("load");
    assertThat(jobs.state.failures().of(3)).isPresent();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      script: x                  | load: a.csv | 1
      script: x, produces: facts | load: a.csv | 2
      script: x                  | sql: x      | 2
      """)
  void aFileThatAnEarlierTaskMayStoreStaysUnresolved(String first, String last, int unresolved) {
    jobs.register(
        "{version: 2, name: job, params: {file: a.csv, file_version: ''}, tasks: {load: {%s, artifacts: a.csv}, sum: {needs: load, %s, into: {table: t, mode: replace}}}}"
            .formatted(first, last));
    List.of("1.csv", "2.csv").forEach(file -> deliver(file, 1));

    assertThat(jobs.state.failures().count("job")).isEqualTo(unresolved);
  }

  @Test
  void aRunForAnEarlierDayWarnsThatItReplacesALaterOne() {
    jobs.register(
        "{version: 2, name: job, schedule: '0 0 1 1 *', load: 'in:${run.date}.csv', into: {table: t, mode: replace}, produces: t}");
    runDay(11, 0);
    for (int day : List.of(11, 12, 10)) {
      runDay(day, 0, Cause.MANUAL);
      assertThat(RunMetadata.warnings(jobs.run())).hasSize(day == 10 ? 1 : 0);
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "5, 1"})
  void aCancelledRunIsUnresolvedIfItsStateHasAdvanced(String position, int unresolved) {
    jobs.register(
        "{version: 2, name: job, tasks: {read: {script: x, state: {at: 0}}, write: {needs: read, script: x}}}");
    var spec = jobs.state.jobs().get("job").orElseThrow().spec();
    var run = new Submission(spec, Map.of(), 0, 0, Cause.MANUAL, "", Origin.ofVersion(1));
    jobs.submit(run);
    jobs.output("read", "at", position);
    jobs.apply(new RunCommand.CancelRun(jobs.current, StopCause.CANCEL, ""));
    jobs.end("write", new Outcome(AttemptState.CANCELLED, -1, 0, ""));
    Run cancelled = jobs.run();
    jobs.submit(run);
    jobs.succeed("read", "write");
    assertThat(jobs.state.failures().count("job")).isEqualTo(unresolved);

    jobs.retry(cancelled, spec, Selection.UNFINISHED, Map.of());
    jobs.succeed("write");
    assertThat(jobs.state.failures().count("job")).isZero();
  }

  @Test
  void aFailedRetryAlertsAtOnce() {
    jobs.apply(
        new AlertCommand.ConfigureAlerts(
            List.of(new AlertChannel("ops", AlertEvent.USUAL, List.of("all"), false, 1))));
    jobs.register("{version: 2, name: job, schedule: '0 0 1 1 *', script: x}");
    runDay(10, 1);
    runDay(11, 1);
    jobs.retry(Selection.UNFINISHED);
    jobs.exit("job", 2);

    assertThat(jobs.state.alerts().outbox("ops").orElseThrow().gathering().incidents())
        .map(Incident::run)
        .containsExactly(1L, 3L);
  }

  @ParameterizedTest
  @CsvSource({
    "'mode: merge, key: id', 0, 1",
    "'mode: merge, key: id', 2, 0",
    "mode: replace, 0, 0"
  })
  void aFileWithoutRowsIsNoCorrection(String mode, String rows, int unresolved) {
    jobs.register(
        "{version: 2, name: job, params: {file: a.csv, file_version: ''}, tasks: {load: {load: '${params.file}', into: {table: t, %s}}}}"
            .formatted(mode));
    deliver("1.csv", 1);

    start("1.csv");
    jobs.output("load", "rows", rows);

    assertThat(jobs.state.failures().count("job")).isEqualTo(unresolved);
  }
}
