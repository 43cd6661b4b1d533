package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Decision.Reason;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.queue.QueueDecisions;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.submission.RunCommand;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QueueTest {
  private final Story story = Story.withSlots(10);

  private Submission submission(String queue, int priority, int tasks) {
    var specs =
        java.util.stream.IntStream.range(0, tasks).mapToObj(i -> Story.task("t" + i)).toList();
    return Submission.of(new JobSpec("job", Map.of(), queue, 0, specs)).withPriority(priority);
  }

  private RunId submit(String queue, int priority) {
    return story.submit(submission(queue, priority, 1));
  }

  /** Fills these workers' slots, and returns the runs whose tasks were assigned. */
  private List<Long> place(WorkerId... workers) {
    return story.accept(new AttemptCommand.FillSlots(List.of(workers))).events().stream()
        .map(
            event ->
                event instanceof Event.OfRun(RunEvent.AttemptAssigned e) ? e.run().value() : 0L)
        .filter(run -> run > 0)
        .toList();
  }

  private List<Long> place() {
    return place(Story.WORKER);
  }

  @Test
  void queueRunsUpToItsConcurrencyLimit() {
    story.accept(new QueueCommand.ConfigureQueue("etl", 2));
    for (int i = 0; i < 5; i++) {
      submit("etl", 0);
    }
    assertThat(place()).containsExactly(1L, 2L);
    assertThat(story.reject(story.assignment(new RunId(3), 0))).isEqualTo(Reason.QUEUE_FULL);
    story.ended(new RunId(1), 0, AttemptState.SUCCEEDED);
    assertThat(place()).containsExactly(3L);
  }

  @Test
  void runSizeIsCountedWhileTheRunIsLive() {
    RunId small = submit(JobSpec.QUEUE_DEFAULT, 0);
    long one = story.state.budget().clusterBytes(StateKind.RUNS);
    assertThat(one).isBetween(500L, 2_000L);
    TaskSpec large = TaskSpec.of("t", new Action.Script("x".repeat(1_000_000)));
    RunId second = story.submit(Submission.of(JobSpec.of("job", large)));
    assertThat(story.state.budget().clusterBytes(StateKind.RUNS))
        .isBetween(1_000_000 + one, 1_010_000 + one);
    story.accept(new RunCommand.CancelRun(second, StopCause.CANCEL, ""));
    assertThat(story.state.budget().clusterBytes(StateKind.RUNS)).isEqualTo(one);
    story.accept(new RunCommand.CancelRun(small, StopCause.CANCEL, ""));
    assertThat(story.state.budget().clusterBytes(StateKind.RUNS)).isZero();
  }

  @Test
  void ordersByPriorityThenSubmission() {
    story.accept(new QueueCommand.ConfigureQueue("etl", 3));
    submit("etl", 0);
    submit("etl", 5);
    submit("etl", -5);
    submit("etl", 5);
    assertThat(place()).containsExactly(2L, 4L, 1L);
  }

  @Test
  void oneFullQueueHoldsUpNoOther() {
    story.accept(new QueueCommand.ConfigureQueue("etl", 1));
    submit("etl", 50);
    submit("etl", 50);
    submit(JobSpec.QUEUE_DEFAULT, 0);
    assertThat(place()).containsExactly(1L, 3L);
  }

  @Test
  void tasksOfRunningRunsGoBeforeNewRuns() {
    story.accept(new QueueCommand.RegisterWorker(Story.WORKER, 1));
    story.submit(submission(JobSpec.QUEUE_DEFAULT, 0, 2));
    submit(JobSpec.QUEUE_DEFAULT, 100);
    story.assign(new RunId(1), 0);
    assertThat(place()).isEmpty();
    story.ended(new RunId(1), 0, AttemptState.SUCCEEDED);
    assertThat(place()).containsExactly(1L);
  }

  @Test
  void aWorkerNeverGetsMoreThanItsSlots() {
    story.accept(new QueueCommand.RegisterWorker(Story.WORKER, 2));
    for (int i = 0; i < 3; i++) {
      submit(JobSpec.QUEUE_DEFAULT, 0);
    }
    assertThat(place()).hasSize(2);
    assertThat(story.reject(story.assignment(new RunId(3), 0))).isEqualTo(Reason.WORKER_FULL);
  }

  @Test
  void independentTasksOfARunStartTogether() {
    story.submit(submission(JobSpec.QUEUE_DEFAULT, 0, 3));
    submit(JobSpec.QUEUE_DEFAULT, 0);
    assertThat(place()).containsExactly(1L, 1L, 1L, 2L);
  }

  @Test
  void onlyListedWorkersGetTasks() {
    story.accept(new QueueCommand.RegisterWorker(new WorkerId("w2"), 2));
    submit(JobSpec.QUEUE_DEFAULT, 0);
    assertThat(place(new WorkerId("w2"), new WorkerId("w9"))).containsExactly(1L);
    assertThat(story.attempt(new RunId(1), 0).worker()).isEqualTo(new WorkerId("w2"));
  }

  @Test
  void placementIsDueOnlyWhileSomethingCanBePlaced() {
    assertThat(story.state.placeable(Story.START_MS)).isFalse();
    submit(JobSpec.QUEUE_DEFAULT, 0);
    assertThat(story.state.placeable(Story.START_MS)).isTrue();
    story.accept(new QueueCommand.RegisterWorker(Story.WORKER, 0));
    assertThat(story.state.placeable(Story.START_MS)).isFalse();
  }

  @Test
  void workIsSpreadOverTheFreestWorkers() {
    story.accept(new QueueCommand.RegisterWorker(Story.WORKER, 2));
    story.accept(new QueueCommand.RegisterWorker(new WorkerId("w2"), 2));
    for (int i = 0; i < 4; i++) {
      submit(JobSpec.QUEUE_DEFAULT, 0);
    }
    place(Story.WORKER, new WorkerId("w2"));
    assertThat(story.state.workers()).allMatch(worker -> worker.free() == 0);
  }

  @Test
  void anUnknownQueueIsRejectedAtSubmission() {
    assertThat(story.reject(new RunCommand.SubmitRun(submission("nope", 0, 1))))
        .isEqualTo(Reason.UNKNOWN_QUEUE);
  }

  @Test
  void removedQueueRejectsNewRunsAndDisappearsAfterItsLastRun() {
    story.accept(new QueueCommand.ConfigureQueue("etl", 5));
    RunId id = submit("etl", 0);
    story.assign(id, 0);
    story.accept(new QueueCommand.ConfigureQueue("etl", 0));
    assertThat(story.reject(new RunCommand.SubmitRun(submission("etl", 0, 1))))
        .isEqualTo(Reason.UNKNOWN_QUEUE);
    assertThat(story.state.queue("etl")).isPresent();
    story.ended(id, 0, AttemptState.SUCCEEDED);
    assertThat(story.state.queue("etl")).isEmpty();
  }

  @Test
  void aSmallerLimitStopsNothingButStartsNothingMore() {
    submit(JobSpec.QUEUE_DEFAULT, 0);
    submit(JobSpec.QUEUE_DEFAULT, 0);
    submit(JobSpec.QUEUE_DEFAULT, 0);
    story.assign(new RunId(1), 0);
    story.assign(new RunId(2), 0);
    story.accept(new QueueCommand.ConfigureQueue(JobSpec.QUEUE_DEFAULT, 1));
    story.ended(new RunId(1), 0, AttemptState.SUCCEEDED);
    assertThat(place()).isEmpty();
    story.ended(new RunId(2), 0, AttemptState.SUCCEEDED);
    assertThat(place()).containsExactly(3L);
  }

  @Test
  void userSettingOverridesTheConfiguration() {
    story.accept(new QueueCommand.ConfigureQueue("etl", 5));
    story.accept(new QueueCommand.SetQueue("etl", 2));
    story.accept(new QueueCommand.SetQueue("more", 1));
    State restored = StateBytes.read(StateBytes.of(story.state));
    restored.apply(99, 99, new QueueCommand.ConfigureQueue("etl", 7));
    restored.apply(99, 99, new QueueCommand.ConfigureQueue("more", 0));
    assertThat(restored.queue("etl").orElseThrow().concurrency()).isEqualTo(2);
    assertThat(restored.queue("more").orElseThrow().concurrency()).isEqualTo(1);
  }

  @Test
  void aQueueIsDeletedWhenNoRunIsInIt() {
    assertThat(story.reject(new QueueCommand.SetQueue("etl", 0))).isEqualTo(Reason.UNKNOWN_QUEUE);
    story.accept(new QueueCommand.SetQueue("etl", 1));
    RunId run = submit("etl", 0);
    assertThat(story.reject(new QueueCommand.SetQueue("etl", 0))).isEqualTo(Reason.QUEUE_USED);
    story.attempt(run, 0, AttemptState.SUCCEEDED);
    story.accept(new QueueCommand.SetQueue("etl", 0));
    assertThat(story.state.queue("etl")).isEmpty();
    // The configuration can recreate the queue.
    story.accept(new QueueCommand.ConfigureQueue("etl", 4));
    assertThat(story.state.queue("etl").orElseThrow().concurrency()).isEqualTo(4);
  }

  @Test
  void limitsTheNumberOfQueues() {
    for (int n = 0; n < QueueDecisions.QUEUES_MAX; n++) {
      story.accept(new QueueCommand.SetQueue("q" + n, 1));
    }
    assertThat(story.reject(new QueueCommand.SetQueue("more", 1)))
        .isEqualTo(Reason.TOO_MANY_QUEUES);
    story.accept(new QueueCommand.SetQueue("q9", 2));
  }
}
