package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import org.junit.jupiter.api.Test;

/** Tests wall clock changes while timers are pending. */
final class SetClockTest {
  private static final long YEAR_MS = 365L * 24 * 3600 * 1000;

  private final Story story = Story.withSlots(2);

  private void set(long aheadMs) {
    story.accept(new ClusterCommand.SetClock(aheadMs));
  }

  @Test
  void timesThatAreShownAreThoseOfTheWallClock() {
    set(YEAR_MS);
    RunId ahead = story.submit(Story.task("a"));
    set(0);
    RunId right = story.submit(Story.task("a"));
    assertThat(story.run(ahead).createdMs()).isEqualTo(Story.START_MS + YEAR_MS);
    assertThat(story.run(right).createdMs()).isEqualTo(Story.START_MS);
  }

  @Test
  void aTimeoutComesNeitherEarlyNorLate() {
    for (long aheadMs : new long[] {YEAR_MS, -500_000}) {
      RunId id = story.submit(Story.task("a").withTimeoutMs(5_000));
      story.assign(id, 0);
      set(aheadMs);
      story.started(id, 0);
      story.pass(2_000);
      set(0);
      story.pass(2_999);
      assertThat(story.run(id).task(0).live().orElseThrow().stop()).isEqualTo(StopCause.NONE);
      story.pass(1);
      assertThat(story.run(id).task(0).live().orElseThrow().stop()).isEqualTo(StopCause.TIMEOUT);
      story.ended(id, 0, AttemptState.TIMED_OUT);
    }
  }

  @Test
  void aRunsTimeoutAndARetryDoNotMoveEither() {
    RetryPolicy retry = new RetryPolicy(5, 1_000, 1, 0, 0);
    RunId id =
        story.submit(
            dev.signalbox.core.run.Submission.of(
                new JobSpec(
                    "job",
                    java.util.Map.of(),
                    JobSpec.QUEUE_DEFAULT,
                    10_000,
                    java.util.List.of(Story.task("a").withRetry(retry)))));
    story.attempt(id, 0, AttemptState.FAILED);
    set(YEAR_MS);
    assertThat(story.state.nextDueMs()).hasValue(story.nowMs + 1_000);
    story.pass(1_000);
    assertThat(story.state.nextDueMs()).hasValue(Story.START_MS + 10_000);
    set(-500_000);
    assertThat(story.state.nextDueMs()).hasValue(Story.START_MS + 10_000);
  }

  @Test
  void aRunDoesNotEndBeforeItBegan() {
    set(YEAR_MS);
    RunId id = story.submit(Story.task("a"));
    story.assign(id, 0);
    story.started(id, 0);
    set(0);
    story.ended(id, 0, AttemptState.SUCCEEDED);
    assertThat(story.run(id).endedMs()).isEqualTo(story.run(id).startedMs());
  }
}
