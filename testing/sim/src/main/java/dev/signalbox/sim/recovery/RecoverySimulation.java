package dev.signalbox.sim.recovery;

import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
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
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.value.Values;
import dev.signalbox.sim.machine.Cluster;
import dev.signalbox.sim.machine.Mismatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Runs a generated job with faults, and retries it in random ways until the failure is resolved.
 * The data must then equal that of a fault-free run, except for results that a retry's plan
 * reported as changed.
 */
public final class RecoverySimulation {
  private static final int RETRIES_MAX = 14;

  /** Faults stop after this many retries. */
  private static final int DISTURBED_RETRIES = 5;

  private static final List<String> FIXED_JOBS =
      List.of(
          "name: gate\nparams: {q: q}\ntasks: {ask: {wait-for: {approval: '${params.q} ${vars.x}'}}}",
          "name: softgate\nparams: {q: q}\ntasks: {ask: {wait-for: {approval: '${params.q} ${vars.x}'}, optional: true}}",
          "name: broken\nparams: {p: p0}\ntasks: {a: {script: x, env: {OP: work}}, b: {needs: a, script: x, env: {OP: work}, exit-codes: {no-retry: 3}}}");

  private final Random random;
  private final Cluster cluster;
  private final Execution execution;
  private final Consumer<String> trace;
  private final List<GeneratedJob> jobs = new ArrayList<>();
  private final Set<String> cases = new TreeSet<>();

  /** The step of each task's last attempt and last success, by {@link OutsideWorld#cell}. */
  private final Map<String, Integer> attempted = new TreeMap<>();

  private final Map<String, Integer> succeeded = new TreeMap<>();
  private int step;
  private boolean updated;
  private boolean otherParams;

  /** Creates a simulation. {@code level} selects which release's rules the state machine uses. */
  public RecoverySimulation(long seed, FeatureLevel level, Consumer<String> trace) {
    random = new Random(new SplittableRandom(seed).nextLong());
    cluster = new Cluster(level);
    execution = new Execution(cluster, random, trace);
    this.trace = trace;
  }

  /** Runs the simulation, and returns the scenarios covered. Throws {@link Mismatch} on a bug. */
  public Set<String> run() {
    cluster.set("x", "x" + random.nextInt(5) % 3);
    cluster.set("items", "a,b");
    FIXED_JOBS.forEach(cluster::register);
    jobs.add(new GeneratedJob("inner", random, 1 + random.nextInt(2), List.of()));
    jobs.add(
        new GeneratedJob(
            "job", random, 1 + random.nextInt(5), List.of("inner", "inner", "broken")));
    jobs.forEach(this::register);
    RegisteredJob job = cluster.state().jobs().get("job").orElseThrow();
    Run first =
        execute(
            Submission.of(job.spec())
                .withParams(Map.of("p", "p" + random.nextInt(3)))
                .withOrigin(Origin.ofVersion(1)),
            0.25);
    for (int retry = 0; retry < RETRIES_MAX; retry++) {
      Optional<Run> repairer = repairer(first);
      if (repairer.isPresent() && !releasesAny(retry)) {
        new Comparison(execution, repairer.get(), trace).check();
        cases.add(retry == 0 ? "succeeded at once" : "repaired");
        break;
      } else if (repairer.isEmpty() && !(hasCompleteRun() && releasesAny(retry))) {
        retry(retry < DISTURBED_RETRIES ? 0.15 : 0);
      }
    }
    return cases;
  }

  private void register(GeneratedJob job) {
    trace.accept(job.text());
    cluster.register(job.text());
  }

  /**
   * Returns the run that made up for the failure of {@code first}, if any. Under the rules of
   * 0.4.0, that is the earliest successful run of the whole job.
   */
  private Optional<Run> repairer(Run first) {
    if (first.state() == RunState.SUCCEEDED || !cluster.state().level().has(Feature.RECOVERY)) {
      return cluster.history().stream().filter(RecoverySimulation::isComplete).findFirst();
    }
    return Optional.ofNullable(repair(first).repairedBy()).map(cluster::run);
  }

  private boolean hasCompleteRun() {
    return cluster.history().stream().anyMatch(RecoverySimulation::isComplete);
  }

  private static boolean isComplete(Run run) {
    return run.state() == RunState.SUCCEEDED
        && run.submission().origin().scope() != Origin.Scope.PART;
  }

  private Repair repair(Run run) {
    return Repair.of(
        Work.of(run),
        cluster.history().stream()
            .filter(each -> each.id().compareTo(run.id()) > 0)
            .map(Work::of)
            .iterator());
  }

  /**
   * Checks that each leftover resource belongs to a run that lists unreleased resources, then
   * retries the teardown tasks of one such run. Returns false if there is nothing to release.
   */
  private boolean releasesAny(int retry) {
    execution.world.resources.forEach(
        (resource, creator) -> {
          if (!cluster.state().level().has(Feature.RECOVERY)
              || repair(cluster.run(creator)).unreleased().isEmpty()) {
            throw new Mismatch(
                "resource", resource + " of " + creator + " exists, and no run shows it");
          }
        });
    for (Run run :
        cluster.state().level().has(Feature.RECOVERY) ? cluster.history() : List.<Run>of()) {
      List<String> teardowns = repair(run).unreleased();
      if (!teardowns.isEmpty()) {
        cases.add("release");
        if (!submit(
            run,
            next(run, false, Map.of()),
            new Selection(teardowns, false, List.of()),
            retry < DISTURBED_RETRIES ? 0.15 : 0)) {
          cases.add("release refused");
        }
        return true;
      }
    }
    return false;
  }

  private void retry(double faultRate) {
    List<Run> runs = cluster.history();
    Run before =
        otherParams || random.nextInt(4) > 0
            ? runs.getLast()
            : runs.get(random.nextInt(runs.size()));
    Map<String, String> params = update();
    boolean latest = random.nextInt(3) > 0;
    List<String> names = List.copyOf(new TaskGroups(before.spec()).names());
    String task = names.get(random.nextInt(names.size()));
    Selection selection =
        switch (random.nextInt(8)) {
          case 0, 1 -> Selection.ALL;
          case 2 -> new Selection(List.of(task), false, List.of());
          case 3 -> new Selection(List.of(task), true, List.of());
          case 4 -> new Selection(List.of(), false, failedClears(before));
          default -> Selection.UNFINISHED;
        };
    if (submit(before, next(before, latest, params), selection, faultRate)) {
      cases.add(
          selection.all()
              ? "whole"
              : !selection.tasks().isEmpty()
                  ? "task"
                  : selection.done().isEmpty() ? "failed" : "done");
      otherParams |= !params.isEmpty();
    } else {
      cases.add("refused");
    }
  }

  /** Sometimes edits a job or changes a variable. Returns the parameters to change. */
  private Map<String, String> update() {
    int choice = random.nextInt(12);
    updated |= choice < 5;
    if (choice < 2) {
      GeneratedJob job = jobs.get(random.nextInt(jobs.size()));
      job.edit();
      register(job);
    } else if (choice < 4) {
      String variable = choice == 2 ? "x" : "items";
      String value =
          choice == 2
              ? "x" + random.nextInt(3)
              : List.of("a,b", "b,a", "b,c").get(random.nextInt(3));
      trace.accept(variable + " = " + value);
      cluster.set(variable, value);
    }
    return choice == 4 ? Map.of("p", "p" + random.nextInt(3)) : Map.of();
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
    RegisteredJob job = cluster.state().jobs().get("job").orElseThrow();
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
  private boolean submit(Run before, Submission next, Selection selection, double faultRate) {
    List<Run> others =
        cluster.history().stream().filter(run -> !run.id().equals(before.id())).toList();
    PlannedRetry planned =
        PlannedRetry.of(
            next,
            new RetryFamily(List.of(before), others),
            selection,
            cluster.context(),
            cluster.state().taskStates());
    RetryPlanner.Plan plan = planned.plan();
    trace.accept(
        "retry %s v%s %s %s: runs %s, leaves %s %s %s %s"
            .formatted(
                before.id(),
                next.origin().version(),
                next.params(),
                selection,
                plan.tasks(),
                plan.leftOut(),
                plan.problems(),
                planned.conflict(),
                planned.warnings()));
    if (!planned.conflict().isEmpty()
        || (!selection.all() && !plan.problems().isEmpty())
        || !plan.names().containsAll(selection.tasks())) {
      return false;
    }
    for (String name : selection.done()) {
      int task = before.spec().indexOf(name);
      if (plan.reuse().results().containsKey(name) && !plan.reused().contains(name)) {
        execution.world.perform(before, task, before.taskSpec(task).env(), false);
        attempted.put(OutsideWorld.cell(before, task), ++step);
      }
    }
    if (selection.all()
        || !selection.tasks().isEmpty()
        || planned.warnings().toString().contains("other retries")) {
      succeeded.clear();
    }
    allowNamedAppends(planned.warnings());
    cases.add(planned.changed().isEmpty() ? "unchanged" : "changed work reused");
    execute(planned.submission(), faultRate);
    return true;
  }

  private void allowNamedAppends(List<String> warnings) {
    for (String warning : warnings) {
      if (warning.startsWith("these appends")) {
        cases.add("append repeated");
        execution.repeatable.addAll(
            List.of(warning.substring(warning.lastIndexOf(": ") + 2).split(", ", -1)));
      }
    }
  }

  private Run execute(Submission submission, double faultRate) {
    Run run = execution.finish(cluster.submit(submission), faultRate, this::checkAsked);
    for (int task = 0; task < run.tasks().size(); task++) {
      String cell = OutsideWorld.cell(run, task);
      if (run.task(task).state() == TaskState.SUCCEEDED && !run.task(task).attempts().isEmpty()) {
        succeeded.put(cell, attempted.getOrDefault(cell, 0));
        execution.repeatable.add(cell);
      } else if (!run.task(task).attempts().isEmpty()) {
        succeeded.remove(cell);
      }
    }
    return run;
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
        && cluster.state().level().has(Feature.RECOVERY)
        && run.spec().tasks().upstream(task).stream()
            .noneMatch(
                before ->
                    attempted.getOrDefault(OutsideWorld.cell(run, before), 0) > successAt
                        || !run.task(before).state().terminal())) {
      throw new Mismatch("repeat", spec.name() + " has succeeded, and runs again unasked");
    }
    attempted.put(cell, ++step);
  }
}
