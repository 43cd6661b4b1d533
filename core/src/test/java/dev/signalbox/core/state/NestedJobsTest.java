package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.retry.PartialRetry;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.SubmissionCheck;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.value.Values;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests nested jobs: a task names another job, whose tasks are then added to the same run. */
class NestedJobsTest {
  private final Story story = Story.withSlots(8);

  private static TaskSpec runs(String name, String job, Map<String, String> params) {
    return TaskSpec.of(name, new Action.NestedJob(job, params));
  }

  private static TaskSpec reads(TaskSpec task, String... texts) {
    return task.withAction(new Action.Command(List.of(texts)));
  }

  private void registerJobs(String name, Map<String, String> params, TaskSpec... tasks) {
    JobSpec spec = new JobSpec(name, params, "default", 0, List.of(tasks));
    story.registerJobs(new JobDefinition(spec, 0, "name: " + name + " # " + spec, ""));
  }

  private void succeed(RunId run, String task, Map<String, String> values) {
    int index = story.run(run).spec().indexOf(task);
    story.assign(run, index);
    Outcome outcome = Outcome.exited(0).with(values);
    story.accept(new AttemptCommand.ReportEnded(story.key(run, index), outcome, 0, 0));
  }

  private void fail(RunId run, String task) {
    story.attempt(run, story.run(run).spec().indexOf(task), AttemptState.FAILED);
  }

  private Map<String, String> inputs(RunId run, String task) {
    return story.run(run).inputs(story.run(run).spec().indexOf(task)).texts();
  }

  private void keepLoad() {
    registerJobs(
        "load-region",
        Map.of("region", "", "rows", "0"),
        Story.task("fetch"),
        reads(Story.task("load", "fetch"), "load", "${params.region}", "${tasks.fetch.file}"));
  }

  @Test
  void aMarkThatEndsAnItemOfALimitedLoopStartsTheNextItem() {
    registerJobs(
        "idle",
        Map.of(),
        Story.task("a").withWhen(new Trigger(TriggerRule.ALL_SUCCEEDED, "1 > 2")));
    RunId run =
        story.submit(
            Story.task("begin"),
            Story.task("first"),
            Story.task("second", "first"),
            runs("loop", "idle", Map.of())
                .withNeeds("second")
                .withFanOut(FanOut.of(List.of("x", "y"), 1)));
    succeed(run, "begin", Map.of());
    story.accept(new RunCommand.MarkTask(run, "second", TaskState.SUCCEEDED, ""));
    succeed(run, "first", Map.of());
    assertThat(story.run(run).state()).isEqualTo(RunState.SUCCEEDED);
  }

  @Test
  void theTasksOfAnotherJobBecomeTasksOfTheRun() {
    keepLoad();
    RunId run =
        story.submit(
            runs("north", "load-region", Map.of("region", "north")),
            runs("south", "load-region", Map.of("region", "s", "rows", "${tasks.north.rows}"))
                .withNeeds("north"),
            Story.task("report", "north", "south"));
    assertThat(story.tasks(run))
        .isEqualTo(
            "north=WAITING south=WAITING report=WAITING north.fetch=READY north.load=WAITING");
    succeed(run, "north.fetch", Map.of("file", "a.csv"));
    assertThat(inputs(run, "north.load"))
        .isEqualTo(Map.of("region", "north", "rows", "0", "tasks.fetch.file", "a.csv"));
    succeed(run, "north.load", Map.of("rows", "7"));
    assertThat(story.tasks(run)).startsWith("north=SUCCEEDED south=WAITING report=WAITING ");
    assertThat(inputs(run, "south.fetch")).isEqualTo(Map.of("region", "s", "rows", "7"));
    succeed(run, "south.fetch", Map.of());
    succeed(run, "south.load", Map.of());
    succeed(run, "report", Map.of());
    assertThat(story.run(run).state()).isEqualTo(RunState.SUCCEEDED);
    assertThat(story.state.budget().clusterBytes(StateKind.RUNS)).isZero();
  }

  @Test
  void remoteWorkerGetsTheNestedJobsParameters() {
    keepLoad();
    Submission submission =
        Submission.of(
            new JobSpec(
                "job",
                Map.of("secret", "outer"),
                "default",
                0,
                List.of(runs("a", "load-region", Map.of()))));
    RunId run = story.submit(submission);
    Map<String, String> own = Map.of("region", "", "rows", "0");
    assertThat(story.run(run).only(1).inputs(0).texts()).isEqualTo(own);
    assertThat(RunCodec.decode(RunCodec.encode(story.run(run).only(1))).inputs(0).texts())
        .isEqualTo(own);
  }

  @Test
  void usesTheVersionRegisteredWhenTheTaskIsDue() {
    keepLoad();
    RunId run = story.submit(Story.task("a"), runs("b", "load-region", Map.of()).withNeeds("a"));
    registerJobs("load-region", Map.of(), Story.task("other"));
    succeed(run, "a", Map.of());
    assertThat(story.tasks(run)).isEqualTo("a=SUCCEEDED b=WAITING b.other=READY");
    assertThat(story.run(run).taskSpec(1).action())
        .isEqualTo(new Action.NestedJob("load-region", Values.NONE, 2, Assets.NONE));
  }

  @Test
  void nestedFailureFailsTheCallingTask() {
    keepLoad();
    RunId run =
        story.submit(
            runs("a", "load-region", Map.of()),
            Story.task("next", "a"),
            Story.task("tell", "a").withWhen(TriggerRule.ANY_FAILED));
    fail(run, "a.fetch");
    assertThat(story.tasks(run))
        .isEqualTo("a=FAILED next=SKIPPED tell=READY a.fetch=FAILED a.load=SKIPPED");
    succeed(run, "tell", Map.of());
    assertThat(story.run(run).state()).isEqualTo(RunState.FAILED);
  }

  @Test
  void nestedConditionUsesItsOwnParametersAndTasks() {
    registerJobs(
        "some",
        Map.of("mode", "full"),
        Story.task("all").withWhen(new Trigger(TriggerRule.ALL_SUCCEEDED, "params.mode == 'full'")),
        Story.task("part").withWhen(new Trigger(TriggerRule.ALL_SUCCEEDED, "params.mode == 'x'")),
        Story.task("end", "all", "part")
            .withWhen(new Trigger(TriggerRule.ALL_DONE, "tasks.part.state == 'skipped'")));
    RunId run = story.submit(runs("a", "some", Map.of("mode", "x")), runs("b", "some", Map.of()));
    assertThat(story.tasks(run))
        .isEqualTo(
            "a=WAITING b=WAITING a.all=SKIPPED a.part=READY a.end=WAITING"
                + " b.all=READY b.part=SKIPPED b.end=WAITING");
    succeed(run, "b.all", Map.of());
    assertThat(story.tasks(run)).endsWith("b.end=READY");
    succeed(run, "a.part", Map.of());
    assertThat(story.tasks(run)).startsWith("a=SUCCEEDED ").contains("a.end=SKIPPED");
  }

  @Test
  void jobsRunWithinJobsWithinJobs() {
    registerJobs("inner", Map.of("x", "?"), Story.task("t"));
    registerJobs("middle", Map.of("y", "?"), runs("m", "inner", Map.of("x", "<${params.y}>")));
    RunId run = story.submit(runs("a", "middle", Map.of("y", "1")), Story.task("end", "a"));
    assertThat(story.tasks(run)).isEqualTo("a=WAITING end=WAITING a.m=WAITING a.m.t=READY");
    assertThat(inputs(run, "a.m.t")).isEqualTo(Map.of("x", "<1>"));
    succeed(run, "a.m.t", Map.of("rows", "3"));
    assertThat(story.tasks(run)).startsWith("a=SUCCEEDED end=READY a.m=SUCCEEDED");
    assertThat(inputs(run, "end")).containsEntry("tasks.a.rows", "3");
  }

  @Test
  void aJobRunsForEachItem() {
    keepLoad();
    TaskSpec each =
        runs("load", "load-region", Map.of("region", "${each}"))
            .withFanOut(FanOut.over("params.regions", 0));
    Submission submission = Submission.of(JobSpec.of("job", each, Story.task("end", "load")));
    RunId run = story.submit(submission.withParams(Map.of("regions", "n,s")));
    assertThat(story.tasks(run))
        .isEqualTo(
            "load=WAITING end=WAITING load.n=WAITING load.s=WAITING load.n.fetch=READY"
                + " load.n.load=WAITING load.s.fetch=READY load.s.load=WAITING");
    assertThat(inputs(run, "load.s.fetch")).containsEntry("region", "s");
    for (String task : List.of("n.fetch", "n.load", "s.fetch", "s.load")) {
      succeed(run, "load." + task, Map.of());
    }
    assertThat(story.tasks(run)).startsWith("load=SUCCEEDED end=READY");
  }

  @Test
  void unrunnableNestedJobFailsTheTaskWithAReason() {
    JobSpec strict =
        new JobSpec(
            "strict",
            Map.of(),
            "default",
            0,
            List.of(Story.task("t")),
            List.of(new Parameter("n", Parameter.Type.INTEGER, List.of(), "")));
    story.registerJobs(new JobDefinition(strict, 0, "", ""));
    RunId run =
        story.submit(
            runs("a", "nowhere", Map.of()),
            runs("b", "strict", Map.of("n", "x")),
            runs("c", "strict", Map.of("n", "1")),
            runs("d", "strict", Map.of("n", "1")),
            Story.task("d.t"));
    assertThat(story.tasks(run))
        .isEqualTo("a=FAILED b=FAILED c=WAITING d=FAILED d.t=READY c.t=READY");
    assertThat(story.run(run).tasks().stream().map(task -> task.message()))
        .startsWith(
            "SB-TASK-414: job \"nowhere\" is not registered; apply it, or correct the name",
            "SB-TASK-414: job strict cannot run with these params: the parameter \"n\" is \"x\";"
                + " it must be a whole number",
            "",
            "SB-TASK-414: the run has a task d.t already; rename one of them");
  }

  @Test
  void excessiveNestingFails() {
    registerJobs("j0", Map.of(), Story.task("t"));
    for (int i = 1; i <= 8; i++) {
      registerJobs("j" + i, Map.of(), runs("r", "j" + (i - 1), Map.of()));
    }
    RunId good = story.submit(runs("r", "j7", Map.of()));
    assertThat(story.tasks(good)).endsWith(" r.r.r.r.r.r.r.r.t=READY");
    RunId bad = story.submit(runs("r", "j8", Map.of()));
    assertThat(story.run(bad).message())
        .isEqualTo(
            "task r.r.r.r.r.r.r.r.r: SB-TASK-414: more than 8 jobs would run within each other");
  }

  @Test
  void oversizedNestedJobFailsOnlyItsCallingTask() {
    registerJobs("many", Map.of(), many(30_000));
    RunId run =
        story.submit(runs("a", "many", Map.of()), runs("b", "many", Map.of()), Story.task("c"));
    assertThat(story.tasks(run)).startsWith("a=WAITING b=FAILED c=READY a.t0=READY");
    assertThat(story.run(run).task(1).message())
        .isEqualTo("SB-TASK-414: the run would have more than 60000 tasks");
  }

  private static TaskSpec[] many(int count) {
    TaskSpec[] tasks = new TaskSpec[count];
    for (int i = 0; i < count; i++) {
      tasks[i] = Story.task("t" + i);
    }
    return tasks;
  }

  @Test
  void cancellationStopsNestedTasksAndRunsTheirCleanup() {
    registerJobs(
        "clean",
        Map.of(),
        Story.task("work"),
        Story.task("always", "work").withWhen(TriggerRule.ALWAYS));
    RunId run = story.submit(runs("a", "clean", Map.of()), Story.task("b", "a"));
    story.assign(run, 2);
    story.cancel(run);
    story.ended(run, 2, AttemptState.CANCELLED);
    assertThat(story.tasks(run)).isEqualTo("a=WAITING b=CANCELLED a.work=CANCELLED a.always=READY");
    succeed(run, "a.always", Map.of());
    assertThat(story.tasks(run)).startsWith("a=CANCELLED");
    assertThat(story.run(run).state()).isEqualTo(RunState.CANCELLED);
  }

  @Test
  void retryRerunsUnfinishedNestedTasks() {
    keepLoad();
    RunId id =
        story.submit(
            runs("a", "load-region", Map.of("region", "n")),
            reads(Story.task("end", "a"), "echo", "${tasks.a.file}"));
    succeed(id, "a.fetch", Map.of("file", "f.csv"));
    fail(id, "a.load");
    Run run = story.run(id);
    JobSpec rest = PartialRetry.unfinished(run).orElseThrow();
    Submission again = Submission.of(rest).withValues(PartialRetry.outputsFor(run, rest));
    assertThat(SubmissionCheck.check(again)).isEmpty();
    RunId second = story.submit(again);
    assertThat(story.tasks(second)).isEqualTo("a=WAITING end=WAITING a.load=READY");
    assertThat(inputs(second, "a.load"))
        .isEqualTo(Map.of("region", "n", "rows", "0", "tasks.fetch.file", "f.csv"));
    succeed(second, "a.load", Map.of());
    assertThat(inputs(second, "end")).containsEntry("tasks.a.file", "f.csv");
    succeed(second, "end", Map.of());
    assertThat(story.run(second).state()).isEqualTo(RunState.SUCCEEDED);
  }

  @Test
  void runStoresItsNestedJobs() {
    keepLoad();
    RunId id = story.submit(runs("a", "load-region", Map.of("region", "n")));
    Run run = RunCodec.decode(RunCodec.encode(story.run(id)));
    assertThat(run).isEqualTo(story.run(id));
    assertThat(run.taskSpec(1).parent()).isEqualTo("a");
    assertThat(List.copyOf(StateBytes.read(StateBytes.of(story.state)).runs().values()))
        .containsExactly(run);
  }

  @Test
  void cannotDeleteAJobThatOthersCall() {
    keepLoad();
    registerJobs("nightly", Map.of(), runs("a", "load-region", Map.of()));
    Command remove =
        new RegistryCommand.ChangeJobs(List.of(new JobChange("load-region", 1, null)), "ann");
    assertThat(story.apply(remove))
        .isEqualTo(
            new Decision.Rejected(
                Decision.Reason.JOB_ORDER,
                "a task of nightly runs the job load-region, which would not be registered"));
    JobDefinition circle = Story.definition("load-region", runs("back", "nightly", Map.of()));
    Command change =
        new RegistryCommand.ChangeJobs(List.of(new JobChange("load-region", 1, circle)), "ann");
    assertThat(story.apply(change))
        .isEqualTo(
            new Decision.Rejected(
                Decision.Reason.JOB_ORDER,
                "these jobs run each other: load-region → nightly → load-region"));
  }

  @Test
  void canMarkANestedJobBeforeItStarts() {
    keepLoad();
    RunId run =
        story.submit(
            Story.task("a"),
            runs("b", "load-region", Map.of()).withNeeds("a"),
            Story.task("c", "b"));
    story.assign(run, 0);
    story.accept(new RunCommand.MarkTask(run, "b", TaskState.SUCCEEDED, "by hand"));
    assertThat(story.tasks(run)).isEqualTo("a=RUNNING b=SUCCEEDED c=READY");
  }

  @Test
  void callingTaskRejectsSettingsThatBelongToNestedTasks() {
    TaskSpec task = runs("a", "x", Map.of());
    assertThat(problems(task.withTimeoutMs(5)))
        .containsExactly(
            "tasks.a: a nested job accepts only params, needs and conditions; set other keys in"
                + " its tasks");
    assertThat(problems(Story.task("b"), task.withNeeds("b").withWhen(TriggerRule.ALWAYS)))
        .containsExactly("tasks.a.when: a cancelled run starts no nested job; use all-done");
    assertThat(problems(task.withFanOut(FanOut.of(List.of("1"), 2)))).isEmpty();
    assertThat(problems(runs("a", "no name", Map.of("no name", "")))).hasSize(2);
  }

  private static List<String> problems(TaskSpec... tasks) {
    return SubmissionCheck.check(Submission.of(JobSpec.of("job", tasks))).stream()
        .map(Object::toString)
        .toList();
  }
}
