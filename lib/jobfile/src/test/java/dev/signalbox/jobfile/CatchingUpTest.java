package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.alert.AlertChannel;
import dev.signalbox.core.alert.AlertCommand;
import dev.signalbox.core.alert.Incident;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Submission;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which failures of a scheduled job its next success resolves, and what is reported. */
class CatchingUpTest {
  private final JobDriver jobs = new JobDriver();

  private void runDay(int day, int exitCode) {
    var spec = jobs.state.jobs().get("job").orElseThrow().spec();
    jobs.submit(
        new Submission(
            spec, DatasetDriver.day(day).params(), 0, 0, Cause.SCHEDULE, "", Origin.ofVersion(1)));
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
}
