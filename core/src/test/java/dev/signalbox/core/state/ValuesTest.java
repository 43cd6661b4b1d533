package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.retry.PartialRetry;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.SubmissionCheck;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests task outputs, and the conditions that read them. */
class ValuesTest {
  private final Story story = Story.withSlots(4);

  private static TaskSpec only(TaskSpec task, String condition) {
    return task.withWhen(new Trigger(task.when().rule(), condition));
  }

  private void succeed(RunId run, int task, Map<String, String> values) {
    story.assign(run, task);
    Outcome outcome = Outcome.exited(0).with(values);
    story.accept(new AttemptCommand.ReportEnded(story.key(run, task), outcome, 0, 0));
  }

  @Test
  void taskReadsTheOutputsOfItsDependencies() {
    RunId run =
        story.submit(
            Story.task("a"),
            Story.task("b", "a").withEnv(Map.of("WAS", "${tasks.a.state}")),
            Story.task("c", "b"));
    succeed(run, 0, Map.of("rows", "7"));
    Map<String, String> read = Map.of("tasks.a.rows", "7", "tasks.a.state", "succeeded");
    assertThat(story.run(run).inputs(1).texts()).isEqualTo(read);
    assertThat(story.run(run).inputs(2).texts()).isEmpty();
    story.assign(run, 1);
    // A remote worker receives only one task, with all of its inputs.
    assertThat(story.run(run).only(1).inputs(0).texts()).isEqualTo(read);
  }

  @Test
  void taskSkippedBeforeTheRunStartsStaysSkipped() {
    RunId run = story.submit(only(Story.task("a"), "1 > 2"), Story.task("b"));
    story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
    assertThat(story.tasks(run)).isEqualTo("a=SKIPPED b=RUNNING");
  }

  @Test
  void aConditionDecidesWhetherATaskRuns() {
    RunId run =
        story.submit(
            Story.task("a"),
            only(Story.task("many", "a"), "tasks.a.rows > 100"),
            only(Story.task("few", "a"), "tasks.a.rows <= 100"),
            Story.task("end", "many", "few").withWhen(TriggerRule.NONE_FAILED));
    succeed(run, 0, Map.of("rows", "7"));
    assertThat(story.tasks(run)).isEqualTo("a=SUCCEEDED many=SKIPPED few=READY end=WAITING");
    assertThat(story.run(run).task(1).message())
        .isEqualTo("condition is false: tasks.a.rows > 100");
    succeed(run, 2, Map.of());
    succeed(run, 3, Map.of());
    assertThat(story.run(run).state()).isEqualTo(RunState.SUCCEEDED);
  }

  @Test
  void aConditionThatCannotBeDecidedIsAFailure() {
    RunId run = story.submit(Story.task("a"), only(Story.task("b", "a"), "tasks.a.rows > 1"));
    succeed(run, 0, Map.of());
    assertThat(story.run(run).state()).isEqualTo(RunState.FAILED);
    assertThat(story.run(run).message())
        .startsWith("task b: SB-TASK-410: ")
        .contains("task \"a\" has no output \"rows\"");
  }

  @Test
  void aConditionOfTheFirstTaskIsDecidedAtOnce() {
    JobSpec job =
        JobSpec.of(
            "job",
            only(Story.task("a"), "params.mode == \"full\""),
            Story.task("b", "a"),
            only(Story.task("c"), "params.mode == \"delta\""));
    Submission full = Submission.of(job).withParams(Map.of("mode", "full"));
    assertThat(story.tasks(story.submit(full))).isEqualTo("a=READY b=WAITING c=SKIPPED");
    RunId none = story.submit(full.withParams(Map.of("mode", "none")));
    assertThat(story.tasks(none)).isEqualTo("a=SKIPPED b=SKIPPED c=SKIPPED");
    assertThat(story.run(none).state()).isEqualTo(RunState.SUCCEEDED);
    assertThat(story.state.liveRuns()).isOne();
  }

  @Test
  void limitsTheTotalOutputSizeOfARun() {
    TaskSpec[] tasks = new TaskSpec[70];
    for (int i = 0; i < tasks.length; i++) {
      tasks[i] = Story.task("t" + i);
    }
    RunId run = story.submit(tasks);
    Map<String, String> most = Map.of("v", "é".repeat((256 * 1024 - 1) / 2));
    for (int i = 0; i < tasks.length; i++) {
      succeed(run, i, most);
    }
    assertThat(story.run(run).message()).startsWith("task t64: SB-TASK-413: ");
  }

  @Test
  void retriedTasksGetTheOutputsOfReusedTasks() {
    RunId run =
        story.submit(
            Story.task("a"), only(Story.task("b", "a"), "tasks.a.rows > 1"), Story.task("c", "b"));
    succeed(run, 0, Map.of("rows", "7"));
    story.attempt(run, 1, AttemptState.FAILED);
    JobSpec rest = PartialRetry.unfinished(story.run(run)).orElseThrow();
    Submission again =
        Submission.of(rest).withValues(PartialRetry.outputsFor(story.run(run), rest));
    assertThat(SubmissionCheck.check(again)).isEmpty();
    assertThat(story.tasks(story.submit(again))).isEqualTo("b=READY c=WAITING");
  }

  @Test
  void aConditionHasALimitInBytes() {
    String longest = "'x" + "é".repeat(2_044) + "' != 1";
    assertThat(SubmissionCheck.check(conditional(longest))).isEmpty();
    assertThat(SubmissionCheck.check(conditional(longest + " "))).hasSize(1);
  }

  private static Submission conditional(String condition) {
    return Submission.of(JobSpec.of("job", only(Story.task("a"), condition)));
  }

  @Test
  void referencedTaskMustBeADependency() {
    JobSpec job =
        JobSpec.of("job", Story.task("a"), Story.task("b").withEnv(Map.of("N", "${tasks.a.rows}")));
    assertThat(SubmissionCheck.check(Submission.of(job)))
        .extracting(Object::toString)
        .containsExactly(
            "tasks.b: tasks.a.rows is of a task that it does not need: add that to its needs");
  }
}
