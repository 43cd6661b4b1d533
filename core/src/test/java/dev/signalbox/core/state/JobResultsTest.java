package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobResult;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobResultsTest {
  private static Story withJob(FeatureLevel level) {
    Story story = Story.withSlots(1, level);
    story.registerJobs(Story.definition("job", Story.task("a")));
    return story;
  }

  private static RunId run(Story story, AttemptState end) {
    story.pass(1_000);
    RunId run = story.submit("job");
    story.pass(1_000);
    story.attempt(run, 0, end);
    return run;
  }

  @Test
  void failuresCountFromTheLastSuccessAndSurviveASnapshot() {
    Story story = withJob(FeatureLevel.CURRENT);
    run(story, AttemptState.FAILED);
    long succeededMs = story.run(run(story, AttemptState.SUCCEEDED)).endedMs();
    assertThat(story.state.results().of("job")).isEqualTo(new JobResult(succeededMs, 0, 0));

    long attemptedMs = story.run(run(story, AttemptState.FAILED)).createdMs();
    run(story, AttemptState.FAILED);
    story.cancel(story.submit("job"));

    assertThat(StateBytes.read(StateBytes.of(story.state)).results().of("job"))
        .isEqualTo(new JobResult(succeededMs, attemptedMs, 2));
  }

  @Test
  void aDeletedJobLeavesNothingEvenIfItsRunEndsLater() {
    Story story = withJob(FeatureLevel.CURRENT);
    RunId run = story.submit("job");
    story.assign(run, 0);
    assertThat(story.state.results().isEmpty()).isFalse();

    story.accept(new RegistryCommand.ChangeJobs(List.of(new JobChange("job", 1, null)), ""));
    story.ended(run, 0, AttemptState.FAILED);

    assertThat(story.state.results().isEmpty()).isTrue();
  }

  @Test
  void aRunFromAFileDoesNotCountForTheRegisteredJobOfItsName() {
    Story story = withJob(FeatureLevel.CURRENT);
    RunId run = story.submit(Submission.of(JobSpec.of("job", Story.task("a"))));
    story.attempt(run, 0, AttemptState.SUCCEEDED);
    assertThat(story.state.results().isEmpty()).isTrue();
  }

  @Test
  void nothingIsRecordedWhileAnEarlierReleaseMayCompareTheState() {
    Story story = withJob(FeatureLevel.L2);
    run(story, AttemptState.SUCCEEDED);
    assertThat(story.state.results().isEmpty()).isTrue();
  }
}
