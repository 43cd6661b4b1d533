package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AssignmentPlanner;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.attempt.AttemptCommand.AssignTasks;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.queue.Capacity;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.submission.RunCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PlannedPlacementTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);
  private static final AttemptCommand.Fill FILL = new AttemptCommand.FillSlotsExcept(List.of());

  private final Story story = Story.withSlots(1);

  private RunId submit(String job) {
    return story.submit(Submission.of(JobSpec.of(job, Story.task("t"))));
  }

  private static AssignTasks assigning(RunId... runs) {
    return new AssignTasks(
        Stream.of(runs)
            .map(run -> new AssignTasks.Assignment(new TaskRef(run.value(), 0), Story.WORKER))
            .toList());
  }

  @Test
  void aTaskWithoutCompetitorsStartsWithoutAPlan() {
    RunId run = submit("a/job");
    story.applyAlone(FILL);
    assertThat(story.tasks(run)).isEqualTo("t=RUNNING");
  }

  @Test
  void theLogAloneDecidesBetweenCompetingTasks() {
    RunId first = submit("a/job");
    RunId second = submit("b/job");
    story.applyAlone(FILL);
    assertThat(AssignmentPlanner.plan(story.state, FILL)).contains(assigning(first));

    story.accept(assigning(second, first, second));
    assertThat(story.tasks(first)).isEqualTo("t=READY");
    assertThat(story.run(second).task(0).attempts()).hasSize(1);
  }

  static Stream<Command> obstacles() {
    return Stream.of(
        new RunCommand.CancelRun(new RunId(1), StopCause.CANCEL, ""),
        new RegistryCommand.PauseJob("job", true),
        new QueueCommand.DrainWorker(Story.WORKER, true),
        new AttemptCommand.LoseWorker(Story.WORKER, 0.5, true),
        new QueueCommand.RegisterWorker(Story.WORKER, 1, List.of(), new Capacity(cpus(2))),
        new QueueCommand.RegisterWorker(Story.WORKER, 1, List.of("gpu"), new Capacity(cpus(1))),
        new QueueCommand.SetPool("db", 0));
  }

  @ParameterizedTest
  @MethodSource("obstacles")
  void aStaleAssignmentIsSkipped(Command obstacle) {
    story.accept(
        new QueueCommand.RegisterWorker(Story.WORKER, 1, List.of("gpu"), new Capacity(cpus(2))));
    story.accept(new QueueCommand.SetPool("db", 1));
    story.registerJobs(
        Story.definition(
            "job",
            script("t")
                .withRunsOn("gpu")
                .with(TaskOption.RESOURCES, cpus(2))
                .with(TaskOption.POOL, new PoolUse("db", 1))));
    story.submit("job");
    AssignTasks plan = AssignmentPlanner.plan(story.state, FILL).orElseThrow();

    story.accept(obstacle);
    assertThat(story.accept(plan).events()).isEmpty();
  }

  @Test
  void level5HasNoPlans() {
    Story old = Story.withSlots(1, FeatureLevel.L5);
    RunId run = old.submit(Story.task("t"));
    assertThat(AssignmentPlanner.plan(old.state, FILL)).isEmpty();
    assertThat(Entry.rejectionAt(FeatureLevel.L5, assigning(run))).isPresent();
  }

  @Test
  void plansStartTheSameTasksAsLevel5UnlessAPoolsTaskHasResources() {
    for (long seed = SEED; seed < SEED + 10; seed++) {
      assertThat(starts(FeatureLevel.L6, seed, false))
          .as("seed %d", seed)
          .isNotEmpty()
          .isEqualTo(starts(FeatureLevel.L5, seed, false));
    }
  }

  /** Release 0.5.0 gives this hash. If it changes, that release's logs replay differently. */
  @Test
  void theChoicesOfLevel5AreFrozen() {
    assertThat(
            IntStream.range(0, 10)
                .mapToObj(seed -> starts(FeatureLevel.L5, seed, true))
                .toList()
                .hashCode())
        .isEqualTo(-1128402279);
  }

  /** Applies a random history, and returns when and where each attempt started. */
  private static List<String> starts(FeatureLevel level, long seed, boolean sizedInPools) {
    Random random = new Random(seed);
    Story history = new Story(level);
    history.accept(new QueueCommand.SetQueue("narrow", 2));
    history.accept(new QueueCommand.SetPool("db", 3));
    history.accept(new QueueCommand.WeighNamespace("b", 3));
    List<String> starts = new ArrayList<>();
    for (int step = 0; step < 150; step++) {
      for (int i = random.nextInt(5); i >= 0; i--) {
        history.apply(anyCommand(history.state, random, sizedInPools));
      }
      for (Effect effect : history.accept(FILL).effects()) {
        starts.add(step + " " + effect.key() + " " + effect.worker().value());
      }
    }
    return starts;
  }

  private static Command anyCommand(State state, Random random, boolean sizedInPools) {
    List<Effect> live = Story.due(state);
    int kind = random.nextInt(20);
    if (kind == 0 || state.workers().isEmpty()) {
      return new QueueCommand.RegisterWorker(
          new WorkerId("w" + random.nextInt(3)),
          1 + random.nextInt(4),
          random.nextBoolean() ? List.of("gpu") : List.of(),
          new Capacity(cpus(4)));
    } else if (kind < 14 && !live.isEmpty()) {
      return new AttemptCommand.ReportEnded(
          live.get(random.nextInt(live.size())).key(), Outcome.exited(0), 1, 0.5);
    }
    String name = List.of("job", "a/job", "b/job").get(random.nextInt(3));
    List<TaskSpec> tasks =
        IntStream.rangeClosed(0, random.nextInt(3))
            .mapToObj(i -> anyTask(i, random))
            .map(
                task ->
                    sizedInPools || task.get(TaskOption.POOL).isNone()
                        ? task
                        : task.with(TaskOption.RESOURCES, Resources.NONE))
            .toList();
    var job =
        new JobSpec(
            name, Map.of(), random.nextInt(3) == 0 ? "narrow" : JobSpec.QUEUE_DEFAULT, 0, tasks);
    return new RunCommand.SubmitRun(Submission.of(job));
  }

  private static TaskSpec anyTask(int index, Random random) {
    TaskSpec task = script("t" + index);
    task = index > 0 && random.nextBoolean() ? task.withNeeds("t0") : task;
    task = random.nextInt(8) == 0 ? task.withRunsOn("gpu") : task;
    task =
        random.nextInt(4) == 0
            ? task.with(TaskOption.POOL, new PoolUse("db", 1 + random.nextInt(2)))
            : task;
    return random.nextBoolean()
        ? task.with(TaskOption.RESOURCES, cpus(1 + random.nextInt(4)))
        : task;
  }

  private static TaskSpec script(String name) {
    return TaskSpec.of(name, new Action.Script("true"));
  }

  private static Resources cpus(int count) {
    return Resources.parse(Map.of("cpus", Integer.toString(count)));
  }
}
