package dev.signalbox.sim.recovery;

import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.retry.PlannedRetry;
import dev.signalbox.core.retry.Repair;
import dev.signalbox.core.retry.RetryFamily;
import dev.signalbox.core.retry.RetryPlanner;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.retry.Work;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.value.Values;
import dev.signalbox.sim.job.JobCatalog;
import dev.signalbox.sim.job.JobGenerator;
import dev.signalbox.sim.system.Machine;
import dev.signalbox.sim.workload.Workload;
import dev.signalbox.sim.world.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Runs a generated job with faults, and retries it in random ways until the failure is resolved.
 * The data must then equal that of a fault-free run, except for results that a retry's plan
 * reported as changed.
 */
public final class RecoveryWorkload extends Workload {
  private static final String JOB = "job";

  /** After this many random retries, the user does only what leads to a repair. */
  private static final int RANDOM_RETRIES = 14;

  private static final int RETRIES_MAX = RANDOM_RETRIES + 10;

  /** Faults stop after this many retries. */
  private static final int DISTURBED_RETRIES = 5;

  private static final List<String> FIXED_JOBS =
      List.of(
          "name: gate\nparams: {q: q}\ntasks: {ask: {wait-for: {approval: '${params.q} ${vars.x}'}}}",
          "name: softgate\nparams: {q: q}\ntasks: {ask: {wait-for: {approval: '${params.q} ${vars.x}'}, optional: true}}",
          "name: broken\nparams: {p: p0}\ntasks: {a: {script: x, env: {OP: work}}, b: {needs: a, script: x, env: {OP: work}, exit-codes: {no-retry: 3}}}");

  private final Machine machine;
  private final Execution execution;
  private final List<JobGenerator> jobs = new ArrayList<>();

  /** The step of each task's last attempt and last success, by {@link OutsideWorld#cell}. */
  private final Map<String, Integer> attempted = new TreeMap<>();

  private final Map<String, Integer> succeeded = new TreeMap<>();

  /** The current variables, while those of an earlier run are restored. */
  private final Map<String, String> suspended = new TreeMap<>();

  private final Map<RunId, Map<String, String>> variablesOf = new TreeMap<>();

  /** The retries that the user has limited to some tasks. */
  private final Set<RunId> limited = new TreeSet<>();

  private int step;
  private boolean updated;
  private boolean otherParams;

  private @Nullable RunId current;
  private int retries;
  private boolean repaired;

  public RecoveryWorkload(Machine machine) {
    super(machine, 100);
    this.machine = machine;
    execution = new Execution(machine, this::checkAsked);
  }

  @Override
  public void begin() {
    super.begin();
    machine.beforeLoss(execution::lose);
    execution.set("x", "x" + world.below(5) % 3);
    execution.set("items", "a,b");
    FIXED_JOBS.forEach(machine::register);
    jobs.add(generator("inner").tasks(1 + world.below(2), List.of()));
    jobs.add(
        generator(JOB)
            .producing(JobCatalog.SOURCES)
            .tasks(1 + world.below(5), List.of("inner", "inner", "broken")));
    jobs.forEach(job -> machine.register(job.text()));
    current =
        execution.submit(
            Submission.of(state().jobs().get(JOB).orElseThrow().spec())
                .withParams(Map.of("p", "p" + world.below(3)))
                .withOrigin(Origin.ofVersion(1)));
  }

  private JobGenerator generator(String name) {
    return new JobGenerator(scenario, state().level(), JobGenerator.Role.RECOVERY, name);
  }

  @Override
  public boolean needsFaults() {
    return !repaired && retries <= DISTURBED_RETRIES;
  }

  @Override
  public boolean busy() {
    return !repaired;
  }

  @Override
  protected void act() {
    if (current != null && state().run(current).isPresent()) {
      execution.step(current, retries == 0 ? 0.25 : needsFaults() ? 0.15 : 0);
    } else if (current != null) {
      recordSuccesses(machine.run(current));
      variablesOf.put(current, new TreeMap<>(execution.variables));
      current = null;
    } else if (!repaired && (retries < RANDOM_RETRIES || !world.faultsOn())) {
      recover(machine.history(JOB).getFirst());
    }
  }

  @Override
  protected void windDown() {
    act();
  }

  private void recover(Run first) {
    Violation.unless(retries < RETRIES_MAX, "unrepaired: %s after %s retries", first.id(), retries);
    suspended.forEach(execution::set);
    suspended.clear();
    Optional<Run> repairer = repairer(first);
    boolean releases = (repairer.isPresent() || hasCompleteRun()) && releasesAny();
    if (!releases && repairer.isPresent()) {
      new Comparison(execution, repairer.get(), limited.contains(repairer.get().id())).check();
      world.note(retries == 0 ? "succeeded at once" : "repaired");
      repaired = true;
    } else if (!releases && retries < RANDOM_RETRIES) {
      retry();
    } else if (!releases) {
      // The approver now agrees. Other parameters would not repair task state that has moved.
      execution.set("x", "x0");
      updated = true;
      Run last = machine.history(JOB).getLast();
      var params = Map.of("p", first.submission().params().getOrDefault("p", ""));
      submit(
          last,
          next(last, true, params),
          retries == RANDOM_RETRIES ? Selection.UNFINISHED : Selection.ALL);
      world.note("deliberate repair");
    }
    retries++;
  }

  /**
   * Returns the run that made up for the failure of {@code first}, if any. Under the rules of
   * 0.4.0, that is the earliest successful run of the whole job.
   */
  private Optional<Run> repairer(Run first) {
    if (first.state() == RunState.SUCCEEDED || !state().level().has(Feature.RECOVERY)) {
      return machine.history(JOB).stream().filter(RecoveryWorkload::isComplete).findFirst();
    }
    return Optional.ofNullable(repair(first).repairedBy()).map(machine::run);
  }

  private boolean hasCompleteRun() {
    return machine.history(JOB).stream().anyMatch(RecoveryWorkload::isComplete);
  }

  private static boolean isComplete(Run run) {
    return run.state() == RunState.SUCCEEDED
        && run.submission().origin().scope() != Origin.Scope.PART;
  }

  private Repair repair(Run run) {
    return Repair.of(
        Work.of(run),
        machine.history(JOB).stream()
            .filter(each -> each.id().compareTo(run.id()) > 0)
            .map(Work::of)
            .iterator());
  }

  /**
   * Checks that each leftover resource belongs to a run that lists unreleased resources, then
   * retries the teardown tasks of one such run. Returns false if there is nothing to release.
   */
  private boolean releasesAny() {
    execution.outside.resources.forEach(
        (resource, creator) -> {
          if (!state().level().has(Feature.RECOVERY)
              || repair(machine.run(creator)).unreleased().isEmpty()) {
            throw new Violation(
                "resource", resource + " of " + creator + " exists, and no run shows it");
          }
        });
    for (Run run : state().level().has(Feature.RECOVERY) ? machine.history(JOB) : List.<Run>of()) {
      List<String> teardowns = repair(run).unreleased();
      if (!teardowns.isEmpty()) {
        world.note("release");

        Selection selection = new Selection(teardowns, false, List.of());
        if (!submit(run, next(run, false, Map.of()), selection)) {
          // Follow the server's advice, and restore the variables that the run had.
          suspended.putAll(execution.variables);
          variablesOf.getOrDefault(run.id(), Map.of()).forEach(execution::set);
          submit(run, next(run, false, Map.of()), selection);
        }
        return true;
      }
    }
    return false;
  }

  private void retry() {
    List<Run> runs = machine.history(JOB);
    Run before = otherParams || world.below(4) > 0 ? runs.getLast() : world.pick(runs);
    Map<String, String> params = update();
    boolean latest = world.below(3) > 0;
    List<String> names = List.copyOf(new TaskGroups(before.spec()).names());
    String task = world.pick(names);
    Selection selection =
        switch (world.below(8)) {
          case 0, 1 -> Selection.ALL;
          case 2 -> new Selection(List.of(task), false, List.of());
          case 3 -> new Selection(List.of(task), true, List.of());
          case 4 -> new Selection(List.of(), false, failedClears(before));
          default -> Selection.UNFINISHED;
        };
    if (submit(before, next(before, latest, params), selection)) {
      world.note(
          selection.all()
              ? "whole"
              : !selection.tasks().isEmpty()
                  ? "task"
                  : selection.done().isEmpty() ? "failed" : "done");
      otherParams |= !params.isEmpty();
    } else {
      world.note("refused");
    }
  }

  /** Sometimes edits a job or changes a variable. Returns the parameters to change. */
  private Map<String, String> update() {
    int choice = world.below(12);
    updated |= choice < 5;
    if (choice < 2) {
      JobGenerator job = world.pick(jobs);
      job.edit();
      machine.register(job.text());
    } else if (choice < 4) {
      String variable = choice == 2 ? "x" : "items";
      String value =
          choice == 2 ? "x" + world.below(3) : List.of("a,b", "b,a", "b,c").get(world.below(3));
      execution.set(variable, value);
    }
    return choice == 4 ? Map.of("p", "p" + world.below(3)) : Map.of();
  }

  /**
   * Returns the names of the failed tasks whose operation is "clear". These have no outputs that
   * later tasks need, so the simulated user can do their work manually instead of rerunning them.
   */
  private static List<String> failedClears(Run run) {
    return run.spec().tasks().stream()
        .filter(task -> "clear".equals(task.env().get("OP")))
        .map(TaskSpec::name)
        .filter(name -> run.task(run.spec().indexOf(name)).state() == TaskState.FAILED)
        .toList();
  }

  private Submission next(Run before, boolean latest, Map<String, String> params) {
    RegisteredJob job = state().jobs().get(JOB).orElseThrow();
    Submission old = before.submission();
    return new Submission(
        latest ? job.spec() : old.spec(),
        ValueNames.withoutVariables(old.values()).with(Values.of(params)),
        0,
        0,
        Cause.RETRY,
        "",
        new Origin(latest ? job.latest().number() : old.origin().version(), before.id()));
  }

  /** Returns false if the retry is rejected. */
  private boolean submit(Run before, Submission next, Selection selection) {
    List<Run> others =
        machine.history(JOB).stream().filter(run -> !run.id().equals(before.id())).toList();
    PlannedRetry planned =
        PlannedRetry.of(
            next,
            new RetryFamily(List.of(before), others),
            selection,
            machine.context(),
            state().taskStates());
    RetryPlanner.Plan plan = planned.plan();
    world.trace("retry", before.id(), next.origin().version(), next.params(), selection);
    world.trace("  runs", plan.tasks(), "leaves", plan.leftOut(), planned.warnings());
    world.trace("  problems", plan.problems().toString(), planned.conflict());
    if (!planned.conflict().isEmpty()
        || (!selection.all() && !plan.problems().isEmpty())
        || !plan.runsAnyOf(selection)) {
      return false;
    }
    for (String name : selection.done()) {
      int task = before.spec().indexOf(name);
      if (plan.reuse().results().containsKey(name) && !plan.reused().contains(name)) {
        execution.outside.perform(before, task, before.taskSpec(task).env(), false);
        execution.outside.appends.ran(before, task);
        attempted.put(OutsideWorld.cell(before, task), ++step);
      }
    }
    if (selection.all()
        || !selection.tasks().isEmpty()
        || planned.warnings().toString().contains("other retries")) {
      succeeded.clear();
    }
    allowNamedAppends(planned.warnings());
    world.note(planned.changed().isEmpty() ? "unchanged" : "changed work reused");
    current = execution.submit(planned.submission());
    if (!selection.tasks().isEmpty()) {
      limited.add(current);
    }
    return true;
  }

  /** A repeated commit needs this warning, besides a reason that {@link Appends} accepts. */
  private void allowNamedAppends(List<String> warnings) {
    for (String warning : warnings) {
      if (warning.startsWith("these appends")) {
        world.note("append repeated");
        execution.repeatable.addAll(
            List.of(warning.substring(warning.lastIndexOf(": ") + 2).split(", ", -1)));
      }
    }
  }

  private void recordSuccesses(Run run) {
    for (int task = 0; task < run.tasks().size(); task++) {
      String cell = OutsideWorld.cell(run, task);
      if (run.task(task).state() == TaskState.SUCCEEDED && !run.task(task).attempts().isEmpty()) {
        succeeded.put(cell, attempted.getOrDefault(cell, 0));
        execution.repeatable.add(cell);
        execution.outside.appends.succeeded(cell);
      } else if (!run.task(task).attempts().isEmpty()) {
        succeeded.remove(cell);
      }
    }
  }

  /** Checks that a successful task reruns only on request, or after an upstream task has rerun. */
  private void checkAsked(Run run, int task) {
    String cell = OutsideWorld.cell(run, task);
    TaskSpec spec = run.taskSpec(task);
    Integer successAt = succeeded.get(cell);
    boolean isWork =
        spec.env().containsKey("OP") && !List.of("create", "drop").contains(spec.env().get("OP"));
    if (successAt != null
        && isWork
        && !updated
        && state().level().has(Feature.RECOVERY)
        && run.spec().tasks().upstream(task).stream()
            .noneMatch(
                before ->
                    attempted.getOrDefault(OutsideWorld.cell(run, before), 0) > successAt
                        || !run.task(before).state().terminal())) {
      throw new Violation("repeat", spec.name() + " has succeeded, and runs again unasked");
    }
    attempted.put(cell, ++step);
    execution.outside.appends.ran(run, task);
  }
}
