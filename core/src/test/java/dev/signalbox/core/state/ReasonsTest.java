package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReasonsTest {
  private final Story story = Story.withSlots(1);

  private List<String> why(RunId run) {
    return story.why(run).stream().map(reason -> reason.task() + ": " + reason.text()).toList();
  }

  @Test
  void pausedJobReasonExplainsHowToResume() {
    story.registerJobs(Story.definition("job", Story.task("a")));
    story.accept(new RegistryCommand.PauseJob("job", true));
    assertThat(why(story.submit("job")))
        .containsExactly(": its job is paused; to resume it, run: signalbox job resume job");
  }

  @Test
  void fullQueueReasonListsItsRuns() {
    story.accept(new QueueCommand.ConfigureQueue(JobSpec.QUEUE_DEFAULT, 1));
    story.assign(story.submit(Story.task("a")), 0);
    assertThat(why(story.submit(Story.task("b"))))
        .containsExactly(": its queue default is at its concurrency limit with 1 running: r1 job");
  }

  @Test
  void reportsOccupiedSlots() {
    story.assign(story.submit(Story.task("a")), 0);
    assertThat(why(story.submit(Story.task("b"))))
        .containsExactly(": waits for a worker: all 1 slots are in use");
  }

  @Test
  void tasksSayWhatTheyNeedAndWhenTheyAreTriedAgain() {
    RetryPolicy retry = new RetryPolicy(2, 60_000, 1, 0, 0);
    RunId run = story.submit(Story.task("a").withRetry(retry), Story.task("b", "a"));
    story.attempt(run, 0, AttemptState.FAILED);
    assertThat(why(run))
        .containsExactly(
            "a: waits for a retry, after: exit code 1; attempt 2 of 3", "b: waits for a");
    assertThat(story.why(run).getFirst().untilMs()).isEqualTo(Story.START_MS + 60_000);
  }
}
