package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which tasks run after others have not succeeded. */
class TriggersTest {
  private final Story story = Story.withSlots(4);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void triggerRulesDoNotDependOnCompletionOrder(boolean failsFirst) {
    RunId run =
        story.submit(
            Story.task("look"),
            Story.task("load"),
            Story.task("optional", "look")
                .withWhen(new Trigger(TriggerRule.ALL_SUCCEEDED, "1 == 2")),
            Story.task("report", "optional", "load"),
            Story.task("alarm", "report").withWhen(TriggerRule.ANY_FAILED),
            Story.task("fine", "report").withWhen(TriggerRule.NONE_FAILED));
    AttemptState look = AttemptState.SUCCEEDED;
    AttemptState load = AttemptState.FAILED;
    story.attempt(run, failsFirst ? 1 : 0, failsFirst ? load : look);
    story.attempt(run, failsFirst ? 0 : 1, failsFirst ? look : load);
    assertThat(story.tasks(run))
        .isEqualTo(
            "look=SUCCEEDED load=FAILED optional=SKIPPED report=SKIPPED alarm=READY fine=SKIPPED");
  }

  @Test
  void failureHandlerRunsAfterARunTimeout() {
    RunId run =
        story.submit(
            Submission.of(
                new JobSpec(
                    "job",
                    Map.of(),
                    JobSpec.QUEUE_DEFAULT,
                    1_000,
                    List.of(
                        Story.task("work"),
                        Story.task("after", "work"),
                        Story.task("tell", "work").withWhen(TriggerRule.ANY_FAILED)))));
    story.assign(run, 0);
    story.started(run, 0);
    story.pass(2_000);
    story.ended(run, 0, AttemptState.CANCELLED);
    assertThat(story.tasks(run)).isEqualTo("work=CANCELLED after=CANCELLED tell=READY");
  }
}
