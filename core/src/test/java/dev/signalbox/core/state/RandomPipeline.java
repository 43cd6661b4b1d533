package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.files.FilePlan;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Artifact;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.FileSpec;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunContext;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates a seeded random job with conditions, trigger rules, loops and a nested job, and
 * simulates its runs.
 */
final class RandomPipeline {
  private static final List<TriggerRule> RULES =
      List.of(
          TriggerRule.ALL_SUCCEEDED,
          TriggerRule.ALL_SUCCEEDED,
          TriggerRule.NONE_FAILED,
          TriggerRule.ALL_DONE,
          TriggerRule.ANY_FAILED);

  /** Loop items. Those with a slash are invalid in task names, so their tasks get numbers. */
  private static final List<String> ITEMS = List.of("north", "a/1", "south", "a/2");

  final Story story = Story.withSlots(1);
  private final Random random;
  private final boolean outcomes;
  private final List<TaskSpec> tasks = new ArrayList<>();

  /** What a task was given when it ran. */
  record Seen(Map<String, String> inputs, String item, List<Blob> artifacts) {}

  /**
   * With {@code outcomes}, the job also has optional tasks, and the remaining trigger rules that
   * wait for all dependencies.
   */
  RandomPipeline(Random random, boolean outcomes) {
    this.outcomes = outcomes;
    this.random = random;
    story.registerJobs(
        Story.definition(
            "inner",
            plain("list"),
            plain("each", "list").withFanOut(FanOut.over("tasks.list.items", 0)),
            plain("sum", "each")));
    for (int count = 3 + random.nextInt(6); count > 0; count--) {
      addTask();
    }
    register();
  }

  private static TaskSpec plain(String name, String... needs) {
    return TaskSpec.of(name, new Action.Script("true"))
        .withNeeds(needs)
        .withFiles(FileSpec.NONE.withArtifacts(List.of("out")));
  }

  /** Appends a task. Some names look like a loop item or nested task of an earlier task. */
  void addTask() {
    List<TaskSpec> needs = tasks.stream().filter(_ -> random.nextInt(3) == 0).toList();
    String name =
        tasks.isEmpty() || random.nextInt(4) > 0
            ? "t" + tasks.size()
            : tasks.getLast().name() + ".v" + tasks.size();
    TaskSpec task = plain(name, needs.stream().map(TaskSpec::name).toArray(String[]::new));
    TriggerRule rule =
        needs.isEmpty() ? TriggerRule.ALL_SUCCEEDED : RULES.get(random.nextInt(RULES.size()));
    Optional<String> source =
        needs.stream()
            .filter(need -> need.fanOut().isNone())
            .map(need -> "tasks." + need.name())
            .findFirst();
    task =
        switch (random.nextInt(7)) {
          case 0 ->
              task.withFanOut(
                  source
                      .map(each -> FanOut.over(each + ".items", random.nextInt(3)))
                      .orElse(FanOut.NONE));
          case 1 -> task.withFanOut(FanOut.of(ITEMS, 2));
          case 2 ->
              task.withFiles(FileSpec.NONE).withAction(new Action.NestedJob("inner", Map.of()));
          default -> task;
        };
    String condition =
        switch (random.nextInt(6)) {
          case 0 -> "params.mode == 'full'";
          case 1 -> source.map(each -> each + ".flag == 'yes'").orElse("");
          default -> "";
        };
    task = task.withWhen(new Trigger(rule, condition));
    tasks.add(outcomes ? withOutcomes(task) : task);
  }

  private TaskSpec withOutcomes(TaskSpec task) {
    List<TriggerRule> rules =
        Stream.of(TriggerRule.values())
            .filter(rule -> !rule.startsEarly() && rule != TriggerRule.ALWAYS)
            .toList();
    return (task.needs().isEmpty() ? task : task.withWhen(rules.get(random.nextInt(rules.size()))))
        .with(TaskOption.OPTIONAL, random.nextInt(3) == 0);
  }

  void register() {
    JobSpec job = new JobSpec("job", Map.of("mode", "delta"), JobSpec.QUEUE_DEFAULT, 0, tasks);
    story.registerJobs(new JobDefinition(job, 0, "# " + tasks.size(), ""));
  }

  Submission submission(Map<String, String> params) {
    RegisteredJob job = story.state.jobs().get("job").orElseThrow();
    return Submission.of(job.spec())
        .withParams(params)
        .withOrigin(Origin.ofVersion(job.latest().number()));
  }

  RunContext context() {
    return new RunContext(story.state.jobs(), story.state.values()::variable, story.state.rules());
  }

  /** A pseudo-random successful outcome, determined by the task, its inputs and the day. */
  static Outcome success(String task, Seen seen, int day) {
    Random of = new Random(Objects.hash(task, seen, day));
    String items = ITEMS.stream().filter(_ -> of.nextInt(3) > 0).collect(Collectors.joining(","));
    Blob archive =
        new Blob(Hashes.sha256Hex((task + of.nextLong()).getBytes(StandardCharsets.UTF_8)), 1);
    return Outcome.exited(0)
        .with(Map.of("items", items, "flag", of.nextBoolean() ? "yes" : "no"))
        .withArtifacts(archive);
  }

  /**
   * Runs a submission to its end, and records what each task that started was given.
   *
   * @param first tasks that start before all others. A failure handler gets the artifacts that
   *     exist when it starts, so runs that are compared need the same order
   */
  Run run(
      Submission submission,
      List<String> first,
      Map<String, Seen> started,
      BiFunction<String, Seen, Outcome> world) {
    RunId id = story.submit(submission);
    while (!story.run(id).state().terminal()) {

      Run run = story.run(id);
      assertThat(RunCodec.decode(RunCodec.encode(run))).isEqualTo(run);
      int task =
          IntStream.range(0, run.tasks().size())
              .filter(each -> run.task(each).state() == TaskState.READY)
              .boxed()
              .min(
                  Comparator.comparing(
                      each ->
                          !first.contains(run.taskSpec(each).name()) + run.taskSpec(each).name()))
              .orElseThrow();
      story.assign(id, task);
      List<Blob> files =
          FilePlan.of(run, task, story.state.jobs(), _ -> true).inputs().stream()
              .map(Artifact::archive)
              .toList();
      TaskSpec spec = run.taskSpec(task);
      Seen seen =
          new Seen(run.inputs(task).texts(), spec.env().getOrDefault(FanOut.VARIABLE, ""), files);
      started.put(spec.name(), seen);
      story.accept(
          new AttemptCommand.ReportEnded(
              story.key(id, task), world.apply(spec.name(), seen), 0, 0));
    }
    return story.run(id);
  }
}
