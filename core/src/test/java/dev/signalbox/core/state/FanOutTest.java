package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.retry.PartialRetry;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.submission.RunCommand;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests loops, which expand a task into one task per list item. */
class FanOutTest {
  private final Story story = Story.withSlots(4);

  private static TaskSpec each(String name, String over, int atMost, String... needs) {
    return Story.task(name, needs).withFanOut(FanOut.over(over, atMost));
  }

  private RunId submit(Map<String, String> params, TaskSpec... tasks) {
    return story.submit(Submission.of(JobSpec.of("job", tasks)).withParams(params));
  }

  private void succeed(RunId run, int task, Map<String, String> values) {
    story.assign(run, task);
    Outcome outcome = Outcome.exited(0).with(values);
    story.accept(new AttemptCommand.ReportEnded(story.key(run, task), outcome, 0, 0));
  }

  @Test
  void upstreamOutputDeterminesTheItems() {
    RunId run =
        submit(
            Map.of(),
            Story.task("list"),
            each("load", "tasks.list.files", 0, "list"),
            Story.task("report", "load"));
    succeed(run, 0, Map.of("files", "a.csv, b.csv"));
    assertThat(story.tasks(run))
        .isEqualTo("list=SUCCEEDED load=WAITING report=WAITING load.a.csv=READY load.b.csv=READY");
    assertThat(story.run(run).taskSpec(4).env()).containsEntry("SIGNALBOX_EACH", "b.csv");
    story.attempt(run, 3, AttemptState.SUCCEEDED);
    story.attempt(run, 4, AttemptState.SUCCEEDED);
    assertThat(story.tasks(run)).contains("load=SUCCEEDED report=READY");
    assertThat(story.state.budget().clusterBytes(StateKind.RUNS)).isPositive();
    story.attempt(run, 2, AttemptState.SUCCEEDED);
    assertThat(story.run(run).state()).isEqualTo(RunState.SUCCEEDED);
    assertThat(story.state.budget().clusterBytes(StateKind.RUNS)).isZero();
  }

  @Test
  void limitsConcurrentItemsAndStartsTheNextWhenOneEnds() {
    RunId run = submit(Map.of("shops", "a,b,c,d"), each("load", "params.shops", 2));
    assertThat(story.tasks(run))
        .isEqualTo("load=WAITING load.a=READY load.b=READY load.c=WAITING load.d=WAITING");
    story.attempt(run, 2, AttemptState.FAILED);
    assertThat(story.tasks(run))
        .isEqualTo("load=WAITING load.a=READY load.b=FAILED load.c=READY load.d=WAITING");
    story.attempt(run, 3, AttemptState.SUCCEEDED);
    story.attempt(run, 1, AttemptState.SUCCEEDED);
    story.attempt(run, 4, AttemptState.SUCCEEDED);
    assertThat(story.run(run).task(0).message()).isEqualTo("needs load.b");
    assertThat(story.run(run).state()).isEqualTo(RunState.FAILED);

    // A retry contains only the failed loop item. That item must be ready at once, and not wait for
    // the successful items that the retry omits.
    JobSpec left = PartialRetry.unfinished(story.run(run)).orElseThrow();
    RunId again = story.submit(Submission.of(left));
    assertThat(story.tasks(again)).isEqualTo("load=WAITING load.b=READY");
  }

  @Test
  void cleanupWaitsForAllItemsOfAStoppedRun() {
    RunId run =
        submit(
            Map.of("shops", "a,b"),
            each("load", "params.shops", 0),
            Story.task("unmount", "load").withWhen(new Trigger(TriggerRule.ALWAYS, "")));
    story.assign(run, 2);
    story.cancel(run);
    assertThat(story.tasks(run))
        .isEqualTo("load=WAITING unmount=WAITING load.a=RUNNING load.b=CANCELLED");
    story.ended(run, 2, AttemptState.CANCELLED);
    assertThat(story.tasks(run))
        .isEqualTo("load=CANCELLED unmount=READY load.a=CANCELLED load.b=CANCELLED");
    story.attempt(run, 1, AttemptState.SUCCEEDED);
    assertThat(story.run(run).state()).isEqualTo(RunState.CANCELLED);
  }

  @Test
  void itemTaskReadsUpstreamOutputs() {
    TaskSpec load =
        each("load", "tasks.list.files", 0, "list")
            .withAction(new Action.Command(List.of("cat", "${tasks.list.dir}/${each}")));
    RunId run = submit(Map.of(), Story.task("list"), load);
    succeed(run, 0, Map.of("files", "a.csv", "dir", "/data"));
    assertThat(story.tasks(run)).isEqualTo("list=SUCCEEDED load=WAITING load.a.csv=READY");
  }

  @Test
  void markingAWaitingItemFreesNoSlot() {
    RunId run = submit(Map.of("shops", "a,b,c"), each("load", "params.shops", 1));
    story.accept(new RunCommand.MarkTask(run, "load.b", TaskState.SUCCEEDED, "by hand"));
    assertThat(story.tasks(run))
        .isEqualTo("load=WAITING load.a=READY load.b=SUCCEEDED load.c=WAITING");
  }

  @Test
  void withoutItemsThereIsNothingToWaitFor() {
    RunId run =
        submit(Map.of("shops", " "), each("load", "params.shops", 1), Story.task("end", "load"));
    assertThat(story.tasks(run)).isEqualTo("load=SUCCEEDED end=READY");
  }

  @Test
  void aListThatIsNotThereFailsTheTask() {
    RunId run =
        submit(
            Map.of(),
            Story.task("list"),
            each("load", "tasks.list.files", 0, "list"),
            Story.task("tell", "load").withWhen(TriggerRule.ANY_FAILED));
    succeed(run, 0, Map.of());
    assertThat(story.tasks(run)).isEqualTo("list=SUCCEEDED load=FAILED tell=READY");
    assertThat(story.run(run).task(1).message())
        .isEqualTo("SB-TASK-412: there is no tasks.list.files to take its items from");
  }

  @Test
  void tooManyItemsFailTheTaskAndNothingElse() {
    String many = "x,".repeat(60_000);
    RunId run = submit(Map.of("all", many), each("load", "params.all", 0), Story.task("other"));
    assertThat(story.tasks(run)).isEqualTo("load=FAILED other=READY");
  }

  @Test
  void runKeepsBothExpandedAndSubmittedSpecs() {
    RunId id = submit(Map.of("shops", "a,b"), each("load", "params.shops", 1));
    Run run = RunCodec.decode(RunCodec.encode(story.run(id)));
    assertThat(run).isEqualTo(story.run(id));
    assertThat(run.spec().tasks()).hasSize(3);
    assertThat(run.submission().spec().tasks()).hasSize(1);
    assertThat(List.copyOf(StateBytes.read(StateBytes.of(story.state)).runs().values()))
        .containsExactly(run);
  }

  @Test
  void aLoopAfterSeveralSkippedTasksIsExpandedOnce() {
    Trigger never = new Trigger(TriggerRule.ALL_SUCCEEDED, "1 == 2");
    RunId run =
        story.submit(
            Story.task("a").withWhen(never),
            Story.task("b").withWhen(never),
            Story.task("loop", "a", "b")
                .withWhen(TriggerRule.NONE_FAILED)
                .withFanOut(FanOut.of(List.of("x"), 1)));
    assertThat(story.tasks(run)).isEqualTo("a=SKIPPED b=SKIPPED loop=WAITING loop.x=READY");
  }
}
