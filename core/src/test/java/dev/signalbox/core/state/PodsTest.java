package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.validation.DefaultEngines;
import dev.signalbox.core.validation.Engines;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that pods report why they are pending, and outlive their workers. */
class PodsTest {
  private static final TaskSpec DOCKER =
      TaskSpec.of("a", new Action.Script("true")).withContainer(Container.of("busybox"));
  static final Command ON_ARGO =
      new QueueCommand.ConfigureEngines(
          new DefaultEngines(Engines.ARGO, Map.of("pods", Engines.KUBERNETES)));
  private static final TaskSpec POD = DOCKER.withRunsOn(Engines.KUBERNETES);
  private static final Command LOSS = new AttemptCommand.LoseWorker(Story.WORKER, 0, true);

  private final Story story = Story.withSlots(1);

  private void place() {
    story.accept(
        new QueueCommand.RegisterWorker(
            Story.WORKER, 2, List.of(Engines.DOCKER, Engines.KUBERNETES)));
    story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
  }

  private RunId placed(TaskSpec task) {
    RunId run = story.submit(task);
    place();
    return run;
  }

  @Test
  void waitReasonShowsTheEngineMessageUntilThePodRuns() {
    RunId run = placed(POD);
    Command waiting = new AttemptCommand.ReportWaiting(story.key(run, 0), "no node");
    story.accept(waiting);
    assertThat(story.why(run).getFirst().text())
        .isEqualTo("has not started yet on worker w1: no node");
    story.started(run, 0);
    story.accept(waiting);
    assertThat(story.why(run).getFirst().text()).isEqualTo("runs on worker w1");
  }

  @Test
  void podAdoptionUsesNoRetryAndKeepsTheTimeout() {
    RunId run = placed(POD.withTimeoutMs(10_000).withRetry(new RetryPolicy(1, 0, 1, 0, 0)));
    story.started(run, 0);
    long startedMs = story.attempt(run, 0).startedMs();
    for (int i = 0; i < 2; i++) {
      story.nowMs += 4_000;
      assertThat(story.accept(LOSS).effects()).as("nobody is told to remove it").isEmpty();
      place();
      story.started(run, 0);
      assertThat(Adoption.of(story.run(run).only(0).task(0))).contains(new Adoption(1, startedMs));
    }
    story.pass(2_000);
    assertThat(story.attempt(run, 0).stop().requested()).isTrue();
    story.ended(run, 0, AttemptState.TIMED_OUT);
    place();
    assertThat(Adoption.of(story.run(run).task(0))).isEmpty();
    story.ended(run, 0, AttemptState.FAILED);
    assertThat(story.tasks(run)).isEqualTo("a=FAILED");
  }

  @Test
  void containersOfDockerAndPodsThatAreBeingStoppedAreLost() {
    RunId docker = placed(DOCKER);
    RunId cancelled = placed(POD);
    story.cancel(cancelled);
    story.accept(LOSS);
    assertThat(story.ended).containsKeys(docker, cancelled);
  }

  @Test
  void anOlderLogIsReplayedAsItWasDecided() {
    RunId run = placed(POD);
    story.accept(new AttemptCommand.LoseWorker(Story.WORKER, 0));
    assertThat(story.tasks(run)).isEqualTo("a=FAILED");
  }

  @Test
  void tasksWithoutRunsOnUseTheQueueDefaultEngine() {
    TaskSpec script = TaskSpec.of("b", new Action.Script("true"));
    JobSpec job = JobSpec.of("job", DOCKER, script, script.withName("c").withRunsOn("gpu"));
    story.accept(new QueueCommand.ConfigureQueue("pods", 1));
    story.accept(ON_ARGO);
    Submission submission = Submission.of(job).withRequestId("once");
    RunId run = story.submit(submission);
    assertThat(asked(run)).containsExactly("argo", "argo", "gpu");
    assertThat(story.apply(new RunCommand.SubmitRun(submission)))
        .isEqualTo(new Decision.Existing(run));
    assertThat(asked(story.submit(Submission.of(job.as("job", "pods", 0)))))
        .containsExactly("kubernetes", "", "gpu");
    story.registerJobs(Story.definition("inner", script));
    assertThat(asked(story.submit(TaskSpec.of("outer", new Action.NestedJob("inner", Map.of())))))
        .containsExactly("", "argo");
  }

  private List<String> asked(RunId run) {
    return story.run(run).spec().tasks().stream().map(Labels::asked).toList();
  }

  @Test
  void theDefaultEnginesAreInASnapshot() throws IOException {
    story.accept(ON_ARGO);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    StateCodec.copy(story.state).write(bytes);
    State restored = StateCodec.read(new ByteArrayInputStream(bytes.toByteArray()));
    assertThat(new QueueCommand.ConfigureEngines(restored.readyQueues().engines()))
        .isEqualTo(ON_ARGO);
  }
}
