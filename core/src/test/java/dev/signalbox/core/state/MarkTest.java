package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.submission.RunCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests manually marking a task as succeeded or skipped. */
class MarkTest {
  private final Story story = Story.withSlots(2);
  private final RunId run =
      story.submit(Story.task("a"), Story.task("b", "a"), Story.task("c", "b"));

  private Command mark(String task, TaskState state) {
    return new RunCommand.MarkTask(run, task, state, "marked by ann: by hand");
  }

  @Test
  void dependentsOfATaskMarkedDoneStart() {
    story.accept(mark("a", TaskState.SUCCEEDED));
    assertThat(story.tasks(run)).isEqualTo("a=SUCCEEDED b=READY c=WAITING");
    assertThat(story.run(run).task(0).message()).isEqualTo("marked by ann: by hand");
    story.attempt(run, 1, AttemptState.SUCCEEDED);
    story.accept(mark("c", TaskState.SUCCEEDED));
    assertThat(story.run(run).state()).isEqualTo(RunState.SUCCEEDED);
  }

  @Test
  void cannotMarkAQueuedRunThatNeedsDifferentWorkers() {
    RunId other = story.submit(Story.task("a").withRunsOn("gpu"), Story.task("b", "a"));
    assertThat(story.reject(new RunCommand.MarkTask(other, "a", TaskState.SUCCEEDED, "by hand")))
        .isEqualTo(Decision.Reason.RUN_QUEUED);
  }

  @Test
  void dependentsOfASkippedTaskAreSkipped() {
    story.accept(mark("b", TaskState.SKIPPED));
    assertThat(story.tasks(run)).isEqualTo("a=READY b=SKIPPED c=SKIPPED");
  }

  @Test
  void cannotMarkARunningOrEndedTask() {
    story.assign(run, 0);
    assertThat(story.reject(mark("a", TaskState.SKIPPED))).isEqualTo(Decision.Reason.TASK_BEGUN);
    story.ended(run, 0, AttemptState.FAILED);
    assertThat(story.reject(mark("x", TaskState.SKIPPED))).isEqualTo(Decision.Reason.UNKNOWN_RUN);
  }

  @Test
  void aLoopOverAPlainListIsMarkedByItsNameAndATaskWithADottedNameIsNot() {
    Story other = Story.withSlots(4);
    List<TaskSpec> tasks =
        new ArrayList<>(
            FanOut.tasks(
                Story.task("items", "first"), List.of("a", "b"), new TreeSet<String>()::add));
    tasks.addAll(List.of(Story.task("first"), Story.task("items.check", "first")));
    RunId id = other.submit(tasks.toArray(TaskSpec[]::new));
    other.accept(new RunCommand.MarkTask(id, "items", TaskState.SKIPPED, "by hand"));
    assertThat(other.tasks(id))
        .isEqualTo("items.a=SKIPPED items.b=SKIPPED first=READY items.check=WAITING");
  }

  @Test
  void aWaitForTaskIsMarkedWhileItWaits() {
    Story other = Story.withSlots(4);
    RunId id =
        other.submit(
            TaskSpec.of("wait", new Action.Probe("/file", "", "", 1_000)),
            Story.task("next", "wait"));
    other.assign(id, 0);
    other.started(id, 0);
    var marked = other.accept(new RunCommand.MarkTask(id, "wait", TaskState.SUCCEEDED, "by hand"));
    assertThat(other.tasks(id)).isEqualTo("wait=SUCCEEDED next=READY");
    assertThat(marked.effects()).singleElement().isInstanceOf(Effect.ForgetAttempt.class);
  }
}
