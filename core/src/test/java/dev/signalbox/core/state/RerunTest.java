package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.retry.PartialRetry;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import java.util.List;
import org.junit.jupiter.api.Test;

class RerunTest {
  private final Story story = Story.withSlots(4);

  private List<String> unfinished(RunId run) {
    return PartialRetry.unfinished(story.run(run)).stream()
        .map(JobSpec::tasks)
        .flatMap(List::stream)
        .map(task -> task.name() + task.needs() + " " + task.when().rule().word())
        .toList();
  }

  @Test
  void omitsSucceededTasksAndDependenciesOnThem() {
    RunId run = story.submit(Story.task("a"), Story.task("b", "a"), Story.task("c", "b", "a"));
    story.attempt(run, 0, AttemptState.SUCCEEDED);
    story.attempt(run, 1, AttemptState.FAILED);
    assertThat(unfinished(run)).containsExactly("b[] all-succeeded", "c[b] all-succeeded");
  }

  @Test
  void rerunsSucceededTasksDownstreamOfUnfinishedOnes() {
    RunId run =
        story.submit(
            Story.task("a"),
            Story.task("told", "a").withWhen(TriggerRule.ANY_FAILED),
            Story.task("clean", "a", "told").withWhen(TriggerRule.ALWAYS));
    story.attempt(run, 0, AttemptState.FAILED);
    story.attempt(run, 1, AttemptState.SUCCEEDED);
    story.attempt(run, 2, AttemptState.SUCCEEDED);
    assertThat(unfinished(run))
        .containsExactly("a[] all-succeeded", "told[a] any-failed", "clean[a, told] always");
  }

  @Test
  void deliberatelySkippedTasksAreNotRerun() {
    RunId run =
        story.submit(
            Story.task("a"),
            Story.task("mend", "a").withWhen(TriggerRule.ANY_FAILED),
            Story.task("after", "mend"),
            Story.task("b", "a"));
    story.attempt(run, 0, AttemptState.SUCCEEDED);
    story.attempt(run, 3, AttemptState.FAILED);
    assertThat(unfinished(run)).containsExactly("b[] all-succeeded");
  }

  @Test
  void aConditionIsDecidedAgainIfWhatItReadsRunsAgain() {
    RunId run =
        story.submit(
            Story.task("a"),
            Story.task("count", "a").withWhen(TriggerRule.ALL_DONE),
            Story.task("report", "count")
                .withWhen(
                    new Trigger(TriggerRule.ALL_SUCCEEDED, "tasks.count.state != 'succeeded'")),
            Story.task("send", "report"));
    story.attempt(run, 0, AttemptState.FAILED);
    story.attempt(run, 1, AttemptState.SUCCEEDED);
    assertThat(story.tasks(run)).endsWith("report=SKIPPED send=SKIPPED");
    assertThat(unfinished(run))
        .containsExactly(
            "a[] all-succeeded",
            "count[a] all-done",
            "report[count] all-succeeded",
            "send[report] all-succeeded");
  }

  @Test
  void succeededRunHasNothingToRerun() {
    RunId run = story.submit(Story.task("a"));
    story.attempt(run, 0, AttemptState.SUCCEEDED);
    assertThat(PartialRetry.unfinished(story.run(run))).isEmpty();
  }

  @Test
  void chosenTasksCompleteARunOnlyIfNothingElseWasLeftUndone() {
    RunId id = story.submit(Story.task("a"), Story.task("b", "a"));
    story.attempt(id, 0, AttemptState.FAILED);
    Run run = story.run(id);
    assertThat(PartialRetry.completes(run, PartialRetry.only(run, List.of("a"), false))).isFalse();
    assertThat(PartialRetry.completes(run, PartialRetry.only(run, List.of("a"), true))).isTrue();
  }

  @Test
  void omitsADependentWhoseOtherDependencyFailed() {
    RunId id =
        story.submit(
            Story.task("a"),
            Story.task("b"),
            Story.task("both", "a", "b"),
            Story.task("last", "both"),
            Story.task("c", "a"));
    story.attempt(id, 0, AttemptState.FAILED);
    story.attempt(id, 1, AttemptState.FAILED);
    assertThat(PartialRetry.only(story.run(id), List.of("a"), true).tasks())
        .extracting(TaskSpec::name)
        .containsExactly("a", "c");
  }

  @Test
  void failureHandlerIsNotRequiredAfterRepair() {
    RunId id =
        story.submit(Story.task("a"), Story.task("undo", "a").withWhen(TriggerRule.ANY_FAILED));
    story.attempt(id, 0, AttemptState.FAILED);
    story.attempt(id, 1, AttemptState.FAILED);
    Run run = story.run(id);
    assertThat(PartialRetry.completes(run, PartialRetry.only(run, List.of("a"), false))).isTrue();

    RunId byHand =
        story.submit(
            Submission.of(
                PartialRetry.withDone(PartialRetry.unfinished(run).orElseThrow(), List.of("a"))));
    story.attempt(byHand, 0, AttemptState.SUCCEEDED);
    assertThat(story.tasks(byHand)).isEqualTo("a=SUCCEEDED undo=SKIPPED");
  }
}
