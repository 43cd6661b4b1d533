package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.alert.AlertChannel;
import dev.signalbox.core.alert.AlertCommand;
import dev.signalbox.core.alert.Incident;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LatenessTest {
  private static final RunId RUN = new RunId(1);

  private final Story story = Story.withSlots(1);

  private static JobSpec job(long expectedMs, long deadlineMs) {
    return JobSpec.of("job", Story.task("a"))
        .withLimits(RunLimits.NONE.withTimes(expectedMs, deadlineMs));
  }

  @Test
  void aRunIsLateOnceItTakesLongerThanExpected() {
    story.submit(Submission.of(job(10_000, 0)));
    story.pass(60_000);
    assertThat(story.run(RUN).isLate()).as("it has not begun").isFalse();
    story.assign(RUN, 0);
    story.pass(9_999);
    assertThat(story.run(RUN).isLate()).isFalse();
    story.pass(1);
    assertThat(story.run(RUN).message()).isEqualTo("late: it was expected to take 10s");
    assertThat(story.why(RUN).getFirst().text()).startsWith("late: ");
    assertThat(story.pass(60_000).events()).isEmpty();
    story.ended(RUN, 0, AttemptState.SUCCEEDED);
    assertThat(story.run(RUN).message()).startsWith("late: ");
  }

  @Test
  void aDeadlineCountsFromTheSubmissionWhetherItRunsOrNot() {
    story.submit(Submission.of(job(0, 10_000)));
    story.pass(10_000);
    assertThat(story.run(RUN).message())
        .isEqualTo("late: its deadline was " + Instant.ofEpochMilli(Story.START_MS + 10_000));
  }

  @Test
  void aDeadlineOfAScheduleCountsFromTheTimeOfTheRun() {
    String tick = Instant.ofEpochMilli(Story.START_MS - 9_000).toString();
    story.submit(new Submission(job(0, 10_000), Map.of("tick", tick), 0, 0, Cause.SCHEDULE, ""));
    story.pass(1_000);
    assertThat(story.run(RUN).isLate()).isTrue();
  }

  @Test
  void runThatEndsInTimeIsNotLate() {
    story.submit(Submission.of(job(10_000, 10_000)));
    story.attempt(RUN, 0, AttemptState.SUCCEEDED);
    story.pass(60_000);
    assertThat(story.run(RUN).message()).isEmpty();
  }

  @Test
  void restoredStateStillReportsLateness() {
    story.submit(Submission.of(job(0, 10_000)));
    State restored = StateBytes.read(StateBytes.of(story.state));
    restored.apply(99, story.nowMs + 10_000, new ClusterCommand.PassTime());
    assertThat(restored.run(RUN).orElseThrow().isLate()).isTrue();
    assertThat(StateBytes.read(StateBytes.of(restored)).run(RUN).orElseThrow().isLate()).isTrue();
  }

  @Test
  void latenessAlertsSubscribedChannels() {
    List<AlertEvent> late = List.of(AlertEvent.LATE);
    story.accept(
        new AlertCommand.ConfigureAlerts(
            List.of(new AlertChannel("ops", late, List.of(AlertChannel.ALL), false, 0))));
    story.registerJobs(new JobDefinition(job(0, 10_000), 0, "name: job", ""));
    story.submit("job");
    story.pass(10_000);
    assertThat(story.state.alerts().outboxes().getFirst().gathering().incidents())
        .extracting(Incident::event, Incident::run)
        .containsExactly(org.assertj.core.groups.Tuple.tuple(AlertEvent.LATE, 1L));
  }
}
