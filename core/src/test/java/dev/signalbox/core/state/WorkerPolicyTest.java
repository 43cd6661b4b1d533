package dev.signalbox.core.state;

import static dev.signalbox.core.state.Story.WORKER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.alert.AlertCommand;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.queue.Shortages;
import dev.signalbox.core.queue.WorkerPolicy;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import java.util.List;
import org.junit.jupiter.api.Test;

class WorkerPolicyTest {
  private static final Command FILL = new AttemptCommand.FillSlots(List.of(WORKER));

  @Test
  void aDrainedWorkerFinishesItsTaskAndGetsNoNewOneEvenAfterItWasLost() {
    Story story = Story.withSlots(2);
    RunId before = story.submit(Story.task("a"));
    story.accept(FILL);
    story.accept(new QueueCommand.DrainWorker(WORKER, true));
    RunId after = story.submit(Story.task("a"));
    story.ended(before, 0, AttemptState.SUCCEEDED);
    story.accept(new AttemptCommand.LoseWorker(WORKER, 0));
    story.accept(new QueueCommand.RegisterWorker(WORKER, 2));
    story.accept(FILL);
    assertThat(story.run(before).state()).isEqualTo(RunState.SUCCEEDED);
    assertThat(story.run(after).state()).isEqualTo(RunState.QUEUED);
    assertThat(new Shortages(story.state.readyQueues()).noWorker(story.run(after))).isPresent();
    assertThat(StateBytes.read(StateBytes.of(story.state)).placeable(Story.START_MS)).isFalse();

    story.accept(new QueueCommand.DrainWorker(WORKER, false));
    story.accept(FILL);
    assertThat(story.run(after).state()).isEqualTo(RunState.RUNNING);
  }

  @Test
  void thePreviousReleaseNeverSeesTheNewCommands() {
    for (Command command :
        List.of(
            new QueueCommand.DrainWorker(WORKER, true),
            new QueueCommand.SetLease(1),
            new AlertCommand.ReportServer("n1", true, ""))) {
      assertThat(Entry.rejectionAt(FeatureLevel.L2, command)).isPresent();
      assertThat(Entry.rejectionAt(FeatureLevel.L3, command)).isEmpty();
    }
  }

  @Test
  void anAcceptedReplayLeavesNoRunThatCouldStart() {
    Story story = Story.withSlots(1);
    TaskSpec retried = Story.task("a").withRetry(new RetryPolicy(3, 0, 1, 0, 0));
    story.submit(retried, Story.task("clean-up", "a").withWhen(TriggerRule.ALWAYS));
    story.submit(retried);
    story.accept(FILL);
    State state = StateBytes.read(StateBytes.of(story.state));

    assertThat(Recovery.restartWithoutLiveRuns(state, new Recovery.Recorded(500, 70)))
        .extracting(Run::state)
        .containsExactly(RunState.CANCELLED, RunState.CANCELLED);
    assertThat(state.runs()).isEmpty();
    assertThat(state.index()).isGreaterThan(1_000_500);
    assertThat(state.nextRun()).isEqualTo(71 + Recovery.SKIPPED_IDS);
  }

  @Test
  void aRecoveredStateHasNoWorkersAndSkipsTheIdsOfTheLostCluster() {
    Story story = Story.withSlots(1);
    RunId running = story.submit(Story.task("a"));
    RunId queued = story.submit(Story.task("a"));
    story.accept(FILL);
    story.accept(new QueueCommand.DrainWorker(WORKER, true));
    State state = StateBytes.read(StateBytes.of(story.state));

    assertThat(Recovery.restart(state, new Recovery.Recorded(0, 0)))
        .singleElement()
        .matches(run -> run.id().equals(running) && run.state() == RunState.FAILED);
    assertThat(state.runs()).containsOnlyKeys(queued.value());
    assertThat(state.workers()).isEmpty();
    assertThat(state.readyQueues().policy()).isEqualTo(WorkerPolicy.NONE);
    assertThat(state.nextRun()).isEqualTo(queued.value() + 1 + Recovery.SKIPPED_IDS);
  }
}
