package dev.signalbox.core.retry;

import dev.signalbox.core.expression.EarlyVariables;
import dev.signalbox.core.expression.References;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunContext;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunEvolution;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunRules;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.core.value.Values;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Decides which results a run reuses. It makes a trial run with the ordinary rules, in which each
 * task that would start ends at once. A recorded result is reused unless a task upstream of it runs
 * again. The log stores only the plan, so these decisions need no feature level.
 */
public final class RetryPlanner {
  /**
   * Which tasks a user wants to run.
   *
   * @param tasks run only these, whatever their results were; empty for all without a result
   * @param downstream with {@code tasks}, whether to also run their downstream tasks
   * @param done tasks whose work was done manually
   */
  public record Selection(List<String> tasks, boolean downstream, List<String> done) {
    public static final Selection UNFINISHED = new Selection(List.of(), false, List.of());
  }

  /**
   * What the run will do. Conditions and loops that read new outputs can change this, so the tasks
   * of such a loop are named after the old outputs.
   *
   * @param tasks the tasks that run or may run
   * @param reused the tasks that have succeeded and do not run again
   * @param leftOut the tasks that have not succeeded and do not run
   * @param names all names that select a task
   * @param problems the inputs or approvals that a task would be missing
   */
  public record Plan(
      Reuse reuse,
      List<String> tasks,
      List<String> reused,
      List<String> leftOut,
      Set<String> names,
      List<String> problems) {}

  private final EarlierResults earlier;
  private final Selection selection;
  private final Set<String> chosen;

  /** Tasks that run again only because others need them. Downstream results stay valid. */
  private final Set<String> repeated;

  /** The plan's results, and an assumed success for each task that runs. */
  private final Map<String, Reuse.Result> assumed = new TreeMap<>();

  private final Map<String, Reuse.Result> results = new TreeMap<>();
  private final Set<String> added = new TreeSet<>();
  private final Map<String, String> checkpoints = new TreeMap<>();
  private final List<String> problems = new ArrayList<>();
  private final Set<String> taken = new TreeSet<>();
  private final BitSet decided = new BitSet();

  /** Tasks that run or may run, and the loops and nested jobs that contain them. */
  private final BitSet running = new BitSet();

  /** Tasks that run again and their downstream tasks, whose recorded results are out of date. */
  private final BitSet stale = new BitSet();

  /** Tasks that are left out without ever having succeeded, and their downstream tasks. */
  private final BitSet blocked = new BitSet();

  /** By task: an upstream task that declares artifacts which this run will not have. */
  private final Map<Integer, String> lacking = new TreeMap<>();

  private Run trial;
  private TaskGroups groups;

  private RetryPlanner(
      Submission next, EarlierResults earlier, Selection selection, Set<String> repeated) {
    this.repeated = new TreeSet<>(repeated);
    this.earlier = earlier;
    this.selection = selection;
    chosen = new TreeSet<>(selection.tasks());
    groups = new TaskGroups(next.spec());
    Reuse reuse = new Reuse(assumed, forced(next.spec()), Set.of(), Map.of());
    trial = Run.submitted(new RunId(1), next.withOrigin(next.origin().withReuse(reuse)), 0, 0);
  }

  /** Plans a submission that contains its whole job. */
  public static Plan plan(
      Submission next, EarlierResults earlier, Selection selection, RunContext context) {
    Submission whole = next.withVariables(context.variablesOf(next));
    Set<String> repeated = new TreeSet<>();
    while (true) {
      RetryPlanner planner = new RetryPlanner(whole, earlier, selection, repeated);
      new RunRules(planner.trial, 0, context, planner::apply).withResults(planner::onDue).begin();
      RetryGuards guards = new RetryGuards(planner.trial, planner.running, context);
      repeated.addAll(guards.setUpsAndTeardowns());
      if (earlier.hasOtherParams(next)) {
        repeated.addAll(guards.approvalsInUse());
      }
      if (repeated.equals(planner.repeated)) {
        planner.problems.addAll(
            0,
            guards.bypassedApprovals(
                planner.results, planner.forced(next.spec()), planner.blocked));
        return planner.result(next.spec());
      }
    }
  }

  /** The chosen tasks that depend on one that was not chosen. */
  private Set<String> forced(JobSpec job) {
    Set<String> members = new TreeSet<>();
    new TaskGroups(job).members(chosen).forEach(task -> members.add(task.name()));
    Set<String> forced = new TreeSet<>(chosen);
    forced.addAll(members);
    if (!chosen.isEmpty()) {
      forced.addAll(repeated);
    }
    job.tasks().stream()
        .filter(task -> members.containsAll(task.needs()))
        .forEach(task -> forced.remove(task.name()));
    return forced;
  }

  private Run apply(RunEvent event) {
    trial = RunEvolution.evolve(trial, event);
    if (event instanceof RunEvent.TasksMade) {
      groups = new TaskGroups(trial.spec());
    } else if (event instanceof RunEvent.TaskEnded ended) {
      onEnded(ended.task(), ended.state());
    }
    return trial;
  }

  private Optional<Reuse.Result> onDue(Run run, int task) {
    Optional<Reuse.Result> result = decide(task);
    TaskSpec spec = run.taskSpec(task);
    boolean certain = spec.when().condition().isEmpty() || !anyNeed(task, running);
    if (running.get(task) && certain) {
      checkInputs(task);
    }
    result.ifPresent(each -> assumed.put(spec.name(), each));
    return result;
  }

  private void onEnded(int task, TaskState state) {
    TaskSpec spec = trial.taskSpec(task);
    boolean uncertain = anyNeed(task, stale) || anyNeed(task, running);
    if (spec.standsForOthers()) {
      running.set(task, running.get(task) || anyNeed(task, running));
      stale.set(task, stale.get(task) || earlier.hasLostItems(trial, task, groups));
    } else if (state == TaskState.FAILED && !results.containsKey(spec.name())) {
      // Its condition or its expansion failed. New outputs may change that.
      stale.set(task);
      if (!decided.get(task)) {
        decide(task);
      }
      if (!results.containsKey(spec.name())) {
        running.set(task);
        if (!uncertain) {
          problems.add("task " + spec.name() + ": " + trial.task(task).message());
        }
      }
    } else if (!decided.get(task)
        && (anyNeed(task, stale) || (RunMetadata.isReadBy(spec) && !chosen.isEmpty()))) {
      // The task was skipped with the assumed results, but may run with the real ones.
      decide(task);
    }
    inherit(task);
  }

  private void inherit(int task) {
    stale.set(task, stale.get(task) || anyNeed(task, stale));
    if (trial.task(task).state() != TaskState.SUCCEEDED) {
      blocked.set(task, blocked.get(task) || anyNeed(task, blocked));
    }
    needs(task)
        .mapToObj(lacking::get)
        .filter(Objects::nonNull)
        .findFirst()
        .ifPresent(producer -> lacking.putIfAbsent(task, producer));
  }

  /** Returns how the task ends in the trial; empty if it is to be expanded. */
  private Optional<Reuse.Result> decide(int task) {
    decided.set(task);
    TaskSpec spec = trial.taskSpec(task);
    stale.set(
        task, stale.get(task) || anyNeed(task, stale) || earlier.hasLostItems(trial, task, groups));
    boolean isChosen = groups.isPartOf(spec, chosen);
    Optional<Reuse.Result> recorded = earlier.resultFor(trial, task, taken);
    boolean isRepeated = groups.isPartOf(spec, repeated);
    if (recorded.isPresent() && !isChosen && !isRepeated && !stale.get(task)) {
      return reuse(task, recorded.get());
    }
    boolean expands = spec.expands();
    if (expands && !stale.get(task) && hasDecidableParts(spec)) {
      return Optional.empty();
    }
    if (groups.isPartOf(spec, selection.done())) {
      stale.set(task);
      return give(task, Reuse.Kind.DONE);
    }
    if (!isChosen && !isRepeated && !follows(task)) {
      return leaveOut(task);
    }
    running.set(task);
    if (earlier.isAdded(groups.lineage(spec))) {
      added.add(spec.name());
    }
    return expands ? Optional.empty() : Optional.of(run(task, recorded, isChosen));
  }

  /** Whether some of the tasks that it generates may have results, or may have been chosen. */
  private boolean hasDecidableParts(TaskSpec task) {
    return earlier.wasExpanded(task.name())
        || chosen.stream().anyMatch(name -> name.startsWith(task.name() + "."));
  }

  private boolean follows(int task) {
    boolean needsSuccess = trial.taskSpec(task).when().needsSuccess();
    return chosen.isEmpty()
        || (selection.downstream()
            && anyNeed(task, running)
            && !(needsSuccess && anyNeed(task, blocked)));
  }

  private Reuse.Result run(int task, Optional<Reuse.Result> recorded, boolean isChosen) {
    TaskSpec spec = trial.taskSpec(task);
    if (chosen.isEmpty() && !stale.get(task)) {
      earlier
          .checkpointFor(EarlyVariables.replace(spec, trial.inputs(task).texts()))
          .ifPresent(statement -> checkpoints.put(spec.name(), statement));
    }
    // A newly added task does not invalidate successful downstream tasks.
    boolean onlyRepeated =
        groups.isPartOf(spec, repeated)
            && recorded.filter(each -> each.state() == TaskState.SUCCEEDED).isPresent();
    if (isChosen || !(added.contains(spec.name()) || onlyRepeated)) {
      stale.set(task);
    }
    Values values = recorded.map(Reuse.Result::values).orElse(Values.NONE);
    return new Reuse.Result(Reuse.Kind.DONE, null, 0, "", values, null);
  }

  private Optional<Reuse.Result> reuse(int task, Reuse.Result result) {
    TaskSpec spec = trial.taskSpec(task);
    results.put(spec.name(), result);
    List<String> stored = earlier.spec(spec.name()).orElse(spec).files().artifacts();
    if (result.kind() == Reuse.Kind.SUCCEEDED && !stored.containsAll(spec.files().artifacts())) {
      lacking.put(task, spec.name());
    }
    return Optional.of(result);
  }

  private Optional<Reuse.Result> leaveOut(int task) {
    TaskSpec spec = trial.taskSpec(task);
    blocked.set(task, isOwed(spec));
    if ((earlier.isEmpty() || earlier.wasLeftOut(spec.name()))
        && !spec.files().artifacts().isEmpty()) {
      lacking.put(task, spec.name());
    }
    return give(task, Reuse.Kind.LEFT_OUT);
  }

  /** Whether the task still has to run. A failure handler does not once the failure is fixed. */
  private boolean isOwed(TaskSpec task) {
    return !earlier.isFinished(task.name()) && !task.when().needsFailure();
  }

  private Optional<Reuse.Result> give(int task, Reuse.Kind kind) {
    Reuse.Result result = Reuse.Result.of(kind, EarlierResults.item(trial, task));
    results.put(trial.taskSpec(task).name(), result);
    assumed.put(trial.taskSpec(task).name(), result);
    return Optional.of(result);
  }

  /** Reports the outputs and artifacts that the task needs from tasks that do not run. */
  private void checkInputs(int task) {
    TaskSpec spec = trial.taskSpec(task);
    String nested = spec.parent().isEmpty() ? "" : spec.parent() + ".";
    TaskSpec unconditional = spec.withWhen(Trigger.SUCCESS);
    for (String name : Artifacts.outputsReadBy(unconditional)) {
      int source = trial.spec().indexOf(nested + ValueNames.taskOf(name));
      // SQL reads a missing output as NULL, and may expect that of a task that has run.
      boolean required =
          source >= 0 && (References.required(unconditional).contains(name) || isLeftOut(source));
      if (required && !running.get(source) && !trial.inputs(task).has(name)) {
        problems.add(
            "task %s reads %s, but %s does not run and has no such output"
                .formatted(spec.name(), name, trial.taskSpec(source).name()));
      }
    }
    List<String> sources = spec.files().sources();
    needs(task)
        .mapToObj(lacking::get)
        .filter(Objects::nonNull)
        .filter(
            producer -> Engines.isProgram(spec) && (sources == null || sources.contains(producer)))
        .findFirst()
        .ifPresent(
            producer ->
                problems.add(
                    "task %s receives the artifacts of %s, which does not run and has not stored them"
                        .formatted(spec.name(), producer)));
  }

  private boolean isLeftOut(int task) {
    return Reuse.resultOf(trial, task)
        .filter(each -> each.kind() == Reuse.Kind.LEFT_OUT)
        .isPresent();
  }

  private IntStream needs(int task) {
    return trial.taskSpec(task).needs().stream().mapToInt(trial.spec()::indexOf);
  }

  private boolean anyNeed(int task, BitSet tasks) {
    return needs(task).anyMatch(tasks::get);
  }

  private Plan result(JobSpec job) {

    return new Plan(
        new Reuse(results, forced(job), added, checkpoints),
        work(running::get),
        work(task -> isReused(trial.taskSpec(task))),
        work(task -> blocked.get(task) && !running.get(task) && isOwed(trial.taskSpec(task))),
        groups.names(),
        problems);
  }

  private boolean isReused(TaskSpec task) {
    Reuse.Result result = results.get(task.name());
    return result != null && result.kind() == Reuse.Kind.SUCCEEDED;
  }

  /** The names of the matching tasks, without the placeholders for generated tasks. */
  private List<String> work(IntPredicate matches) {
    return IntStream.range(0, trial.tasks().size())
        .filter(matches)
        .mapToObj(trial::taskSpec)
        .filter(task -> !task.standsForOthers())
        .map(TaskSpec::name)
        .toList();
  }
}
