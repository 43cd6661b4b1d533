package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests fair share between namespaces that compete for slots. */
class NamespaceTurnsTest {
  private Story story = Story.withSlots(1);

  private void submit(int runs, String job, String queue, int priority) {
    for (int i = 0; i < runs; i++) {
      JobSpec spec = JobSpec.of(job, Story.task("a")).as(job, queue, 0);
      story.submit(Submission.of(spec).withPriority(priority));
    }
  }

  private void submit(int runs, String job) {
    submit(runs, job, JobSpec.QUEUE_DEFAULT, 0);
  }

  /** Completes runs one at a time, and returns the initials of their jobs in start order. */
  private String order(int count) {
    StringBuilder order = new StringBuilder();
    for (int i = 0; i < count; i++) {
      story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
      Run run =
          story.state.runs().values().stream()
              .filter(each -> each.state() == RunState.RUNNING)
              .findFirst()
              .orElseThrow();
      order.append(run.spec().name().charAt(0));
      IntStream.range(0, run.tasks().size())
          .filter(task -> run.task(task).live().isPresent())
          .forEach(task -> story.ended(run.id(), task, AttemptState.SUCCEEDED));
    }
    return order.toString();
  }

  @Test
  void namespacesAlternateRegardlessOfArrivalAndPriority() {
    submit(20, "a/job", JobSpec.QUEUE_DEFAULT, 100);
    submit(3, "b/job");
    assertThat(order(8)).isEqualTo("abababaa");
  }

  @Test
  void higherWeightGetsALargerShare() {
    story.accept(new QueueCommand.WeighNamespace("b", 3));
    submit(20, "a/job");
    submit(20, "b/job");
    assertThat(order(16).chars().filter(c -> c == 'b').count()).isBetween(11L, 13L);
  }

  @Test
  void idleNamespaceAccumulatesNoCredit() {
    submit(20, "a/job");
    submit(1, "b/job");
    assertThat(order(10)).isEqualTo("abaaaaaaaa");
    submit(5, "b/job");
    assertThat(order(6)).isEqualTo("ababab");
  }

  @Test
  void theTasksOfALargeRunHoldUpNoOtherNamespace() {
    TaskSpec[] tasks =
        IntStream.range(0, 10).mapToObj(i -> Story.task("t" + i)).toArray(TaskSpec[]::new);
    story.submit(Submission.of(JobSpec.of("a/large", tasks)));
    story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
    submit(1, "b/job");
    for (int task = 0; task < 2; task++) {
      story.ended(new RunId(1), task, AttemptState.SUCCEEDED);
      story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
    }
    assertThat(story.run(new RunId(2)).state()).isEqualTo(RunState.RUNNING);
  }

  /** A namespace's use of other queues does not reduce its share of this one. */
  @Test
  void fairShareAppliesPerQueue() {
    story = Story.withSlots(50);
    story.accept(new QueueCommand.SetQueue("small", 1));
    submit(5, "a/job", "small", 0);
    submit(5, "b/job", "small", 0);
    StringBuilder order = new StringBuilder();
    for (int i = 0; i < 6; i++) {
      submit(5, "a/other");
      story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
      Run run =
          story.state.runs().values().stream()
              .filter(r -> r.state() == RunState.RUNNING && r.spec().queue().equals("small"))
              .findFirst()
              .orElseThrow();
      order.append(run.spec().name().charAt(0));
      story.ended(run.id(), 0, AttemptState.SUCCEEDED);
    }
    assertThat(order.toString()).isEqualTo("ababab");
  }

  @Test
  void snapshotPreservesFairShareOrder() {
    submit(4, "a/job");
    submit(4, "b/job");
    assertThat(order(1)).isEqualTo("a");
    Decision next =
        new Story(StateBytes.read(StateBytes.of(story.state)))
            .apply(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
    assertThat(next).isEqualTo(story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER))));
    assertThat(story.run(new RunId(5)).state()).isEqualTo(RunState.RUNNING);
  }
}
