package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Decision.Reason;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.reason.Reasons;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.Backfill.Action;
import dev.signalbox.core.schedule.Backfill.Phase;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Backfills a registered job, starting from day 1. */
class BackfillsTest {
  private static final long DAY = 86_400_000;

  private final Story story = Story.withSlots(5);

  @BeforeEach
  void registerJobs() {
    story.registerJobs(Story.definition("job", Story.task("a")));
  }

  private static BackfillOrder order(String id, int atMost, boolean goesOn, int... days) {
    List<Tick> ticks = new ArrayList<>();
    for (int day : days) {
      ticks.add(new Tick(day * DAY, (day - 1) * DAY, 0));
    }
    return new BackfillOrder(id, "job", "", atMost, goesOn, ticks);
  }

  private void begin(BackfillOrder order) {
    story.accept(new ScheduleCommand.BeginBackfill(order));
  }

  private Backfill backfill(long number) {
    return story.state.backfills().get(number).orElseThrow();
  }

  private void end(long run, AttemptState state) {
    story.attempt(new RunId(run), 0, state);
    story.pass(100);
  }

  private void control(Action action) {
    story.accept(new ScheduleCommand.ControlBackfill(1, action));
  }

  @Test
  void runsEachTickOnceWithinTheConcurrencyLimit() {
    begin(order("x", 2, false, 3, 2, 1));
    assertThat(story.state.runs()).containsOnlyKeys(1L, 2L);
    assertThat(story.pass(0).events()).isEmpty();
    Run run = story.run(new RunId(1));
    assertThat(run.submission().cause()).isEqualTo(Cause.BACKFILL);
    assertThat(run.submission().origin().backfill()).isEqualTo(1);
    assertThat(run.submission().priority()).isEqualTo(-100);
    assertThat(run.submission().params())
        .containsEntry("tick", "1970-01-04T00:00:00Z")
        .containsEntry("window_start", "1970-01-03T00:00:00Z");

    end(2, AttemptState.SUCCEEDED);
    assertThat(story.state.runs()).containsOnlyKeys(1L, 3L);
    end(1, AttemptState.SUCCEEDED);
    end(3, AttemptState.SUCCEEDED);
    assertThat(backfill(1).phase()).isEqualTo(Phase.SUCCEEDED);
    assertThat(story.ended).hasSize(3);
  }

  @Test
  void failurePausesTheBackfillUntilResumed() {
    begin(order("x", 1, false, 1, 2, 3));
    end(1, AttemptState.FAILED);
    assertThat(story.state.runs()).isEmpty();
    assertThat(backfill(1).phase()).isEqualTo(Phase.PAUSED);
    assertThat(backfill(1).message()).isEqualTo("r1 for 1970-01-02T00:00:00Z did not succeed");
    control(Action.RESUME);
    end(2, AttemptState.SUCCEEDED);
    end(3, AttemptState.SUCCEEDED);
    assertThat(backfill(1).phase()).isEqualTo(Phase.FAILED);
    assertThat(backfill(1).failures()).isEqualTo(1);
  }

  @Test
  void continuesAfterFailureIfRequested() {
    begin(order("x", 1, true, 1, 2));
    end(1, AttemptState.FAILED);
    end(2, AttemptState.SUCCEEDED);
    assertThat(backfill(1).phase()).isEqualTo(Phase.FAILED);
  }

  @Test
  void pauseStartsNoRunsAndCancelStopsLiveRuns() {
    begin(order("x", 1, false, 1, 2, 3));
    control(Action.PAUSE);
    end(1, AttemptState.SUCCEEDED);
    assertThat(story.state.runs()).isEmpty();
    assertThat(story.state.nextDueMs()).isEmpty();
    control(Action.RESUME);
    assertThat(story.state.runs()).containsOnlyKeys(2L);
    control(Action.CANCEL);
    story.pass(0);
    assertThat(story.run(new RunId(2)).state()).isEqualTo(RunState.CANCELLED);
    assertThat(backfill(1).phase()).isEqualTo(Phase.CANCELLED);
    assertThat(story.state.runs()).isEmpty();
    assertThat(story.reject(new ScheduleCommand.ControlBackfill(1, Action.RESUME)))
        .isEqualTo(Reason.BACKFILL_ENDED);
  }

  @Test
  void waitsWhileTheJobIsPausedAndEndsWhenItIsDeleted() {
    story.accept(new RegistryCommand.PauseJob("job", true));
    begin(order("x", 1, false, 1, 2));
    assertThat(story.state.runs()).isEmpty();
    assertThat(story.state.nextDueMs()).isEmpty();
    assertThat(Reasons.of(story.state, story.state.backfills().get(1).orElseThrow(), _ -> true))
        .hasValue("the paused job job to be resumed");
    story.accept(new RegistryCommand.PauseJob("job", false));
    story.pass(0);
    assertThat(story.state.runs()).hasSize(1);
    var away = new dev.signalbox.core.registry.JobChange("job", 1, null);
    story.accept(new RegistryCommand.ChangeJobs(List.of(away), "ann"));
    assertThat(backfill(1).phase()).isEqualTo(Phase.CANCELLED);
    end(1, AttemptState.SUCCEEDED);
    assertThat(story.state.runs()).isEmpty();
  }

  @Test
  void repeatedRequestIsIdempotentAndOverlapIsRejected() {
    begin(order("x", 1, false, 1, 2));
    begin(order("x", 1, false, 1, 2));
    assertThat(story.state.backfills().all()).hasSize(1);
    assertThat(story.reject(new ScheduleCommand.BeginBackfill(order("y", 1, false, 2, 3))))
        .isEqualTo(Reason.BACKFILL_OVERLAPS);
    begin(order("z", 1, false, 3, 4));
    control(Action.CANCEL);
    assertThat(story.ended).hasSize(1);
  }

  @Test
  void doesNotStartATickThatAlreadyHasALiveRun() {
    var byHand =
        new dev.signalbox.core.run.Submission(
            story.state.jobs().get("job").orElseThrow().spec(),
            java.util.Map.of("tick", "1970-01-02T00:00:00Z"),
            0,
            0,
            Cause.MANUAL,
            "");
    story.submit(byHand);
    assertThat(story.reject(new ScheduleCommand.BeginBackfill(order("x", 1, false, 1, 2))))
        .isEqualTo(Reason.TICK_LIVE);
  }

  @Test
  void snapshotPreservesProgress() throws IOException {
    begin(order("x", 1, false, 1, 2));
    State restored = StateCodec.read(new ByteArrayInputStream(StateBytes.of(story.state)));
    assertThat(StateBytes.of(restored)).isEqualTo(StateBytes.of(story.state));
    restored.apply(story.index + 1, story.nowMs, new ClusterCommand.PassTime());
    assertThat(restored.runs()).hasSize(1);
  }

  /** A false condition can end a run before any task starts. */
  @Test
  void runsThatEndAsTheyBeginAreCounted() {
    Trigger never = new Trigger(TriggerRule.ALL_SUCCEEDED, "params.tick == \"never\"");
    story.registerJobs(Story.definition("job", Story.task("a").withWhen(never)));
    begin(order("x", 1, false, 1, 2, 3));
    assertThat(story.ended).hasSize(3);
    assertThat(backfill(1).live()).isEmpty();
    assertThat(backfill(1).phase().ended()).isTrue();
  }

  @Test
  void currentRunsHavePriorityOverBackfills() {
    story.accept(new QueueCommand.ConfigureQueue("default", 1));
    begin(order("x", 3, false, 1, 2, 3));
    RunId present = story.submit("job");
    story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
    assertThat(story.run(present).state()).isEqualTo(RunState.RUNNING);
    assertThat(story.run(new RunId(1)).state()).isEqualTo(RunState.QUEUED);
  }

  @Test
  void laterSuccessClearsAFailedTick() {
    begin(order("x", 2, true, 1, 2));
    end(1, AttemptState.FAILED);
    end(
        story.submit(story.run(new RunId(1)).submission().withOrigin(Origin.ofVersion(1))).value(),
        AttemptState.SUCCEEDED);
    assertThat(backfill(1).failures()).isZero();

    end(2, AttemptState.FAILED);
    begin(order("y", 1, false, 3, 2));
    end(4, AttemptState.SUCCEEDED);
    assertThat(backfill(1).phase()).as("that was another time").isEqualTo(Phase.FAILED);
    end(5, AttemptState.SUCCEEDED);
    assertThat(backfill(1).phase()).isEqualTo(Phase.SUCCEEDED);
  }
}
