package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.FileSpec;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.retry.RetryPlanner;
import dev.signalbox.core.retry.RetryPlanner.Plan;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunContext;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.state.RandomPipeline.Seen;
import dev.signalbox.core.submission.RunCommand;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RetryPlannerTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);
  private static final int SEEDS = 600;

  private final Story story = Story.withSlots(4);

  /** A retry must equal a fresh run in which the reused tasks return their recorded results. */
  @Test
  @Tag("slow")
  @Tag("exhaustive")
  void aRetryDoesWhatAFreshRunDoesWithTheReusedResults() {
    assertThat(compareRetries(SEEDS)).isGreaterThan(SEEDS);
  }

  @Test
  void aRetryDoesWhatAFreshRunDoesWithTheReusedResultsInASample() {
    compareRetries(40);
  }

  private int compareRetries(int seeds) {
    int reused = 0;
    for (long seed = SEED; seed < SEED + seeds; seed++) {
      try {
        reused +=
            compareWithFreshRuns(new Random(seed), false)
                + (seed % 3 == 0 ? compareWithFreshRuns(new Random(seed), true) : 0);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    return reused;
  }

  /** Retries up to three times, with failures each day. Returns the number of reused results. */
  private static int compareWithFreshRuns(Random random, boolean outcomes) {
    RandomPipeline pipeline = new RandomPipeline(random, outcomes);
    Map<String, Outcome> recorded = new TreeMap<>();
    Map<String, Seen> recordedWith = new TreeMap<>();
    Run last =
        pipeline.run(pipeline.submission(Map.of()), List.of(), recordedWith, world(0, recorded));
    int reused = 0;
    for (int day = 1; day <= 3 && last.state() == RunState.FAILED; day++) {
      if (random.nextInt(3) == 0) {
        pipeline.addTask();
        pipeline.register();
      }
      Submission next =
          pipeline.submission(random.nextInt(3) == 0 ? Map.of("mode", "full") : Map.of());
      Plan plan = RetryPlanner.plan(next, List.of(last), Selection.UNFINISHED, pipeline.context());
      Map<String, Outcome> before = Map.copyOf(recorded);
      Map<String, Seen> inRetry = new TreeMap<>();
      Run retry =
          pipeline.run(
              next.withOrigin(next.origin().withReuse(plan.reuse())),
              List.of(),
              inRetry,
              world(day, recorded));

      var today = world(day, new TreeMap<>());
      Map<String, Seen> inFresh = new TreeMap<>();
      List<String> failed = reusedFailures(plan);
      Run fresh =
          pipeline.run(
              next,
              Stream.concat(plan.reused().stream(), failed.stream()).toList(),
              inFresh,
              (task, seen) ->
                  plan.reused().contains(task)
                      ? before.get(task)
                      : failed.contains(task) ? Outcome.exited(1) : today.apply(task, seen));
      failed.forEach(inFresh::remove);
      assertThat(states(retry)).isEqualTo(states(fresh));
      removeReused(plan, inFresh, recordedWith, before);
      assertThat(inRetry).isEqualTo(inFresh);
      assertNothingRanNeedlessly(last, retry, inRetry, recordedWith);
      recordedWith.putAll(inRetry);
      reused += plan.reused().size();
      last = retry;
    }
    return reused;
  }

  private static List<String> reusedFailures(Plan plan) {
    return plan.reuse().results().entrySet().stream()
        .filter(each -> each.getValue().kind() == Reuse.Kind.FAILED)
        .map(Map.Entry::getKey)
        .toList();
  }

  private static void removeReused(
      Plan plan,
      Map<String, Seen> inFresh,
      Map<String, Seen> recordedWith,
      Map<String, Outcome> before) {
    for (String task : plan.reused()) {
      // A reused task must have the same loop item and artifacts as when its result was recorded.
      Seen now = Objects.requireNonNull(inFresh.remove(task), task);
      assertThat(now.item())
          .as(task)
          .isEqualTo(Objects.requireNonNull(recordedWith.get(task)).item());
      assertThat(now.artifacts())
          .as(task)
          .isSubsetOf(before.values().stream().map(Outcome::artifacts).toList());
    }
  }

  private static void assertNothingRanNeedlessly(
      Run before, Run retry, Map<String, Seen> ran, Map<String, Seen> earlier) {
    for (String task : ran.keySet()) {
      int old = before.spec().indexOf(task);
      if (old >= 0
          && before.task(old).state() == TaskState.SUCCEEDED
          && retry.taskSpec(retry.spec().indexOf(task)).needs().isEmpty()) {
        assertThat(ran.get(task).item())
            .as(task + " ran again")
            .isNotEqualTo(Objects.requireNonNull(earlier.get(task)).item());
      }
    }
  }

  private static BiFunction<String, Seen, Outcome> world(int day, Map<String, Outcome> recorded) {
    return (task, seen) -> {
      if (new Random(Objects.hash(day, task, seen) * 31L).nextInt(5) == 0) {
        return Outcome.exited(1);
      }
      recorded.put(task, RandomPipeline.success(task, seen, day));
      return recorded.get(task);
    };
  }

  private static Map<String, String> states(Run run) {
    Map<String, String> states = new TreeMap<>(Map.of("", run.state().name()));
    for (int task = 0; task < run.tasks().size(); task++) {
      states.put(
          run.taskSpec(task).name(),
          run.task(task).state() + " " + new TreeMap<>(run.values(task).texts()));
    }
    return states;
  }

  private Plan plan(RunId before, JobSpec job, Selection selection) {
    var context =
        new RunContext(story.state.jobs(), story.state.values()::variable, story.state.rules());
    return RetryPlanner.plan(Submission.of(job), List.of(story.run(before)), selection, context);
  }

  private Plan plan(RunId before, Selection selection) {
    return plan(before, story.run(before).submission().spec(), selection);
  }

  private RunId submit(JobSpec job, Plan plan) {
    return story.submit(Submission.of(job).withOrigin(Origin.NONE.withReuse(plan.reuse())));
  }

  private void end(RunId run, String task, AttemptState state) {
    story.attempt(run, story.run(run).spec().indexOf(task), state);
  }

  private static Selection only(boolean downstream, String... tasks) {
    return new Selection(List.of(tasks), downstream, List.of());
  }

  @Test
  void doneSelectsByOriginAndNotByPrefix() {
    RunId run = story.submit(Story.task("load"), Story.task("load.verify", "load"));
    end(run, "load", AttemptState.FAILED);
    assertThat(plan(run, new Selection(List.of(), false, List.of("load"))).tasks())
        .containsExactly("load.verify");
  }

  @Test
  void oneItemIsRetriedWithOrWithoutWhatFollows() {
    RunId run =
        story.submit(
            Story.task("store").withFanOut(FanOut.of(List.of("a", "b", "c"), 1)),
            Story.task("publish", "store"));
    end(run, "store.a", AttemptState.SUCCEEDED);
    end(run, "store.b", AttemptState.FAILED);
    end(run, "store.c", AttemptState.SUCCEEDED);

    Plan alone = plan(run, only(false, "store.b"));
    assertThat(alone.tasks()).containsExactly("store.b");
    assertThat(alone.leftOut()).containsExactly("publish");
    assertThat(plan(run, only(true, "store.b")).tasks()).containsExactly("publish", "store.b");
    assertThat(plan(run, only(true, "store.a")).tasks())
        .as("store.b still fails")
        .containsExactly("store.a");

    RunId retry = submit(story.run(run).submission().spec(), alone);
    end(retry, "store.b", AttemptState.SUCCEEDED);
    assertThat(story.run(retry).state()).isEqualTo(RunState.SUCCEEDED);
    assertThat(story.tasks(retry)).contains("publish=SKIPPED", "store.c=SUCCEEDED");
    assertThat(plan(retry, Selection.UNFINISHED).tasks()).containsExactly("publish");
  }

  @Test
  void aChosenTaskRunsAlthoughItsDependencyHasFailed() {
    RunId run =
        story.submit(
            Story.task("a"),
            Story.task("b", "a"),
            Story.task("both", "a", "b").withWhen(TriggerRule.NONE_FAILED));
    end(run, "a", AttemptState.FAILED);
    Plan plan = plan(run, only(true, "b"));
    assertThat(plan.leftOut()).containsExactly("a", "both");
    assertThat(story.tasks(submit(story.run(run).spec(), plan)))
        .isEqualTo("a=SKIPPED b=READY both=WAITING");
  }

  @Test
  void aNewTaskDoesNotUndoTheSuccessesAfterItEvenIfItFailsOnce() {
    RunId run = story.submit(Story.task("extract"), Story.task("load", "extract"));
    end(run, "extract", AttemptState.SUCCEEDED);
    end(run, "load", AttemptState.FAILED);
    JobSpec fixed =
        JobSpec.of(
            "job",
            Story.task("setup"),
            Story.task("extract", "setup"),
            Story.task("load", "extract"));

    RunId retry = submit(fixed, plan(run, fixed, Selection.UNFINISHED));
    assertThat(story.tasks(retry)).isEqualTo("setup=READY extract=WAITING load=WAITING");
    end(retry, "setup", AttemptState.FAILED);
    Plan again = plan(retry, Selection.UNFINISHED);
    assertThat(again.tasks()).containsExactly("setup", "load");
    assertThat(Objects.requireNonNull(again.reuse().results().get("extract")).run()).isEqualTo(run);
  }

  @Test
  void aTaskThatAUserHasSkippedStaysSkipped() {
    RunId run = story.submit(Story.task("a"), Story.task("b"));
    story.accept(new RunCommand.MarkTask(run, "a", TaskState.SKIPPED, "not today"));
    end(run, "b", AttemptState.FAILED);
    assertThat(plan(run, Selection.UNFINISHED).tasks()).containsExactly("b");
  }

  @Test
  void anOutputOrArtifactThatAReusedTaskLacksIsAProblem() {
    RunId run = story.submit(Story.task("extract"), Story.task("load", "extract"));
    end(run, "extract", AttemptState.SUCCEEDED);
    end(run, "load", AttemptState.FAILED);
    JobSpec fixed =
        JobSpec.of(
            "job",
            Story.task("extract").withFiles(FileSpec.NONE.withArtifacts(List.of("rows.csv"))),
            TaskSpec.of("load", new Action.Command(List.of("load", "${tasks.extract.rows}")))
                .withNeeds("extract"));
    assertThat(plan(run, fixed, Selection.UNFINISHED).problems())
        .satisfiesExactly(
            output -> assertThat(output).contains("reads tasks.extract.rows"),
            files -> assertThat(files).contains("receives the artifacts of extract"));
    assertThat(plan(run, fixed, only(true, "extract")).problems()).isEmpty();
  }

  @Test
  void aRetryDoesNotWaitForTheWorkerOfAReusedTask() {
    RunId run = story.submit(Story.task("train"), Story.task("report", "train"));
    end(run, "train", AttemptState.SUCCEEDED);
    end(run, "report", AttemptState.FAILED);
    JobSpec job =
        JobSpec.of(
            "job",
            Story.task("train").withRunsOn("gpu"),
            TaskSpec.of("report", new Action.Script("true")).withNeeds("train"));
    RunId retry = submit(job, plan(run, job, Selection.UNFINISHED));
    story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
    assertThat(story.tasks(retry)).isEqualTo("train=SUCCEEDED report=RUNNING");
  }
}
