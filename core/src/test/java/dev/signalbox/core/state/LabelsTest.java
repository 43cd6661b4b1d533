package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.queue.Shortages;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that tasks are placed on workers with the required labels. */
class LabelsTest {
  private static final WorkerId PLAIN = new WorkerId("w2");
  private static final WorkerId GPU = new WorkerId("w3");
  private static final Action TRUE = new Action.Command(List.of("true"));

  private final Story story = Story.withSlots(9);

  LabelsTest() {
    register(PLAIN, 9);
    register(GPU, 1, "gpu", "disk=ssd");
  }

  private void register(WorkerId worker, int slots, String... labels) {
    story.accept(new QueueCommand.RegisterWorker(worker, slots, List.of(labels)));
  }

  private static TaskSpec task(String name, String... labels) {
    return TaskSpec.of(name, TRUE).withRunsOn(labels);
  }

  private void place() {
    story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER, PLAIN, GPU)));
  }

  private String workerOf(RunId run, int task) {
    return story.run(run).task(task).last().map(a -> a.worker().value()).orElse("none");
  }

  @Test
  void aTaskRunsWhereAllItsLabelsAre() {
    RunId gpu = story.submit(task("a", "gpu"));
    RunId both = story.submit(task("a", "disk=ssd", "gpu"));
    RunId never = story.submit(task("a", "gpu", "disk=hdd"));
    RunId any = story.submit(task("a"));
    place();
    assertThat(workerOf(gpu, 0)).isEqualTo("w3");
    assertThat(workerOf(both, 0)).as("the only slot is taken").isEqualTo("none");
    assertThat(workerOf(any, 0)).as("what cannot start holds up nobody").isEqualTo("w1");
    story.ended(gpu, 0, AttemptState.SUCCEEDED);
    place();
    assertThat(workerOf(both, 0)).isEqualTo("w3");
    assertThat(workerOf(never, 0)).isEqualTo("none");
  }

  @Test
  void aRunBeginsWithTheTaskThatFindsAWorker() {
    RunId run = story.submit(task("a", "tape"), task("b", "gpu"), task("c").withNeeds("b"));
    place();
    assertThat(story.tasks(run)).isEqualTo("a=READY b=RUNNING c=WAITING");
    story.ended(run, 1, AttemptState.SUCCEEDED);
    place();
    assertThat(story.tasks(run)).isEqualTo("a=READY b=SUCCEEDED c=RUNNING");
    register(new WorkerId("w4"), 1, "tape");
    story.accept(new AttemptCommand.FillSlots(List.of(new WorkerId("w4"))));
    assertThat(workerOf(run, 0)).isEqualTo("w4");
  }

  @Test
  void unplaceableTaskReportsWhyUntilAWorkerMatches() {
    RunId run = story.submit(task("train", "tape", "gpu"));
    assertThat(new Shortages(story.state.readyQueues()).noWorker(story.run(run)))
        .contains("task \"train\" waits for a worker with gpu, tape");
    register(GPU, 1, "gpu", "tape");
    assertThat(new Shortages(story.state.readyQueues()).noWorker(story.run(run))).isEmpty();
    story.accept(new AttemptCommand.LoseWorker(GPU, 0));
    assertThat(new Shortages(story.state.readyQueues()).noWorker(story.run(run))).isPresent();
    assertThat(story.state.placeable(Story.START_MS)).isFalse();
  }

  @Test
  void aWorkerCanBeAskedForByName() {
    RunId run = story.submit(task("a", "worker=w2"));
    place();
    assertThat(workerOf(run, 0)).isEqualTo("w2");
  }

  @Test
  void serverOnlyTasksStayOnServers() {
    RunId named = story.submit(TaskSpec.of("a", new Action.Sql("select 1", "warehouse")));
    RunId home = story.submit(TaskSpec.of("a", new Action.Sql("select 1", "default")));
    place();
    assertThat(workerOf(named, 0)).isEqualTo("w1");
    assertThat(workerOf(home, 0)).as("the founder is not there").isEqualTo("none");
    story.accept(new QueueCommand.RegisterWorker(new WorkerId("n1"), 1));
    story.accept(new AttemptCommand.FillSlots(List.of(new WorkerId("n1"))));
    assertThat(workerOf(home, 0)).isEqualTo("n1");
  }

  /** Each task requires a different label that no worker has. */
  @Test
  void placementDoesNotScanUnmatchedLabelSets() {
    long alone = bytesAllocatedByRuns();
    for (int i = 0; i < 20_000; i++) {
      story.submit(Submission.of(JobSpec.of("job", task("a", "host=h" + i))));
    }
    assertThat(bytesAllocatedByRuns()).isLessThan(4 * alone);
  }

  private long bytesAllocatedByRuns() {
    long before = StateCostTest.allocatedBytes();
    for (int i = 0; i < 2_000; i++) {
      RunId run = story.submit(task("a"));
      place();
      story.ended(run, 0, AttemptState.SUCCEEDED);
    }
    return StateCostTest.allocatedBytes() - before;
  }
}
