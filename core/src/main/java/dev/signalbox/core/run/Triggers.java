package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.error.FrozenText;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.References;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.TaskGraph;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Decides whether a task may start, from its trigger rule and its dependencies. */
public final class Triggers {
  public sealed interface Verdict {
    /** A dependency has not ended. */
    record Wait() implements Verdict {}

    record Start() implements Verdict {}

    /** The task will never start. */
    record Skip(String why, boolean absorbsFailures) implements Verdict {
      Skip(String why) {
        this(why, false);
      }
    }

    /** The task's start condition cannot be evaluated. */
    record Fail(String why) implements Verdict {}
  }

  private static final int CONDITION_CHARS_MAX = 200;

  private static final String NOTHING_TO_TEAR_DOWN = "there is nothing to tear down";
  private static final Verdict WAIT = new Verdict.Wait();
  private static final Verdict START = new Verdict.Start();

  private Triggers() {}

  /**
   * The tasks to re-evaluate now that the given task has ended. {@code open} remembers, between
   * calls, a dependency that each task was found waiting for.
   */
  static List<Integer> affected(Run run, int ended, Map<Integer, Integer> open) {
    TaskState state = run.task(ended).state();
    List<Integer> affected = new ArrayList<>();
    for (int task : run.spec().tasks().dependents(ended)) {
      boolean allMustEnd =
          !state.failure() || run.taskSpec(task).when().rule() != TriggerRule.ALL_SUCCEEDED;
      if (run.task(task).state() == TaskState.WAITING
          && (!(allMustEnd && waitsForAnother(run, task, open)) || startsEarly(run, task, ended))) {
        affected.add(task);
      } else if (Upstream.isLoop(run.taskSpec(task))) {
        run.spec().tasks().dependents(task).stream()
            .filter(next -> startsEarly(run, next, ended))
            .forEach(affected::add);
      }
    }
    if (run.spec().tasks().hasTeardowns()) {
      addIndirectTeardowns(run, ended, affected);
    }
    return affected;
  }

  /** Adds the teardown tasks that depend on {@code ended} through tasks that have already ended. */
  private static void addIndirectTeardowns(Run run, int ended, List<Integer> affected) {
    BitSet seen = new BitSet();
    Deque<Integer> open = new ArrayDeque<>(List.of(ended));
    while (!open.isEmpty()) {
      int from = open.remove();
      for (int task : run.spec().tasks().dependents(from)) {
        if (seen.get(task)) {
          continue;
        }
        seen.set(task);
        TaskState state = run.task(task).state();
        if (state.terminal()) {
          open.add(task);
        } else if (from != ended
            && state == TaskState.WAITING
            && !run.taskSpec(task).get(TaskOption.TEARS_DOWN).isEmpty()) {
          affected.add(task);
        }
      }
    }
  }

  private static boolean startsEarly(Run run, int task, int ended) {
    TriggerRule rule = run.taskSpec(task).when().rule();
    return rule.startsEarly()
        && run.task(task).state() == TaskState.WAITING
        && Upstream.satisfies(rule, Set.of(Upstream.result(run, ended)));
  }

  /** Checks in reverse: tasks start in order, so the last dependency usually ends last. */
  private static boolean waitsForAnother(Run run, int task, Map<Integer, Integer> open) {
    List<String> needs = run.taskSpec(task).needs();
    int first = open.getOrDefault(task, needs.size() - 1);
    for (int i = 0; i < needs.size(); i++) {
      int at = Math.floorMod(first - i, needs.size());
      if (!state(run, needs.get(at)).terminal()) {
        open.put(task, at);
        return true;
      }
    }
    return false;
  }

  public static Verdict of(Run run, int task, RunContext context) {
    if (FanOutLimit.wasStopped(run, task)) {
      return new Verdict.Skip(run.task(task).message(), true);
    }
    Verdict verdict = byRule(run, task);
    return verdict.equals(START) && !awaitsState(run, task, context)
        ? byCondition(run, task, context)
        : verdict;
  }

  /**
   * Whether the task's condition reads values stored by earlier runs, and must wait until the task
   * has locked them. Otherwise two runs could see the same values and do the same work.
   */
  static boolean awaitsState(Run run, int task, RunContext context) {
    return run.task(task).stored().isEmpty()
        && run.task(task).attempts().isEmpty()
        && dependsOnState(run, task, context);
  }

  /**
   * Whether the task's condition must be evaluated on the stored values before the next attempt,
   * because another run can change them between attempts. False if the attempt continues earlier
   * work, by taking over a pod or by repeating a task that has succeeded.
   */
  static boolean dependsOnState(Run run, int task, RunContext context) {
    return context.rules().values().defersStateConditions()
        && run.task(task).attempts().stream().noneMatch(a -> a.state() == AttemptState.SUCCEEDED)
        && Adoption.of(run.task(task)).isEmpty()
        && !run.taskSpec(task).fanOut().isDue()
        && References.conditionReadsState(run.taskSpec(task));
  }

  static Verdict byCondition(Run run, int task, RunContext context) {
    String condition = run.taskSpec(task).when().condition();
    if (condition.isEmpty() || References.selectsItems(run.taskSpec(task))) {
      return START;
    }
    StoredTexts texts = context.rules().texts();
    try {
      return context.resolver(run, task).holds(condition)
          ? START
          : new Verdict.Skip(
              texts.falseCondition(Bounds.cut(condition, CONDITION_CHARS_MAX)),
              !run.taskSpec(task).when().isBasic());
    } catch (ExpressionException e) {
      return new Verdict.Fail(ErrorCode.TASK_CONDITION_FAILED.message(texts.invalidCondition(e)));
    }
  }

  /** The warning for a task whose condition has just decided whether it starts. */
  static Optional<Warning> hazard(Run run, int task, RunContext context) {
    String condition = run.taskSpec(task).when().condition();
    if (condition.isEmpty()
        || !context.rules().flow().recordsWarnings()
        || References.selectsItems(run.taskSpec(task))
        || awaitsState(run, task, context)
        || !byRule(run, task).equals(START)) {
      return Optional.empty();
    }
    return context
        .resolver(run, task)
        .hazardOf(condition)
        .map(
            why ->
                WarningCode.CONDITION_INCOMPARABLE.of(
                    "in %s, %s".formatted(Bounds.cut(condition, CONDITION_CHARS_MAX), why)));
  }

  public static Verdict byRule(Run run, int task) {
    if (!run.taskSpec(task).when().isBasic()) {
      return byResults(run, task);
    }
    TriggerRule rule = run.taskSpec(task).when().rule();
    boolean allEnded = true;
    Verdict skip = null;
    for (String need : run.taskSpec(task).needs()) {
      TaskState state = state(run, need);
      if (rule == TriggerRule.ALL_SUCCEEDED
          && state.failure()
          && !Upstream.isTolerated(run, run.spec().indexOf(need))) {
        return new Verdict.Skip(FrozenText.NEEDS + need);
      }
      if (rule == TriggerRule.ALL_SUCCEEDED && state == TaskState.SKIPPED && skip == null) {
        // The task will be skipped, but do not return yet. Another dependency may still fail, which
        // decides whether later tasks see this skip as caused by a failure.
        skip = new Verdict.Skip(FrozenText.NEEDS + need);
      }
      if (!state.terminal()) {
        allEnded = false;
        if (rule != TriggerRule.ALL_SUCCEEDED) {
          break;
        }
      }
    }
    if (!allEnded) {
      return WAIT;
    }
    return skip == null ? ended(run, task, rule) : skip;
  }

  /** Skips a task only after all dependencies end, so the reason is the same in any order. */
  private static Verdict byResults(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    boolean waits = waitsForAnother(run, task, new TreeMap<>());
    if (waits && !spec.when().rule().startsEarly()) {
      return WAIT;
    }
    Set<Upstream.Result> results = Upstream.results(run, spec.needs());
    if (spec.when().rules().stream().allMatch(rule -> Upstream.satisfies(rule, results))) {
      return START;
    }
    if (waits) {
      return WAIT;
    }
    String notMet = "its trigger rule is not met: " + spec.when().words();
    List<TriggerRule> rules = spec.when().rules();
    boolean skipDecides =
        rules.contains(TriggerRule.NONE_SKIPPED) && results.contains(Upstream.Result.SKIPPED);
    boolean lacksSuccess =
        (rules.contains(TriggerRule.ANY_SUCCEEDED) || rules.contains(TriggerRule.FIRST_SUCCEEDED))
            && !results.contains(Upstream.Result.SUCCEEDED);
    return rules.contains(TriggerRule.NONE_FAILED) || (lacksSuccess && !skipDecides)
        ? skip(run, task, notMet)
        : new Verdict.Skip(notMet, true);
  }

  private static Verdict skip(Run run, int task, String unlessFailed) {
    return new Verdict.Skip(
        Upstream.failure(run, task).map(need -> FrozenText.NEEDS + need).orElse(unlessFailed));
  }

  private static Verdict ended(Run run, int task, TriggerRule rule) {
    TaskSpec spec = run.taskSpec(task);
    if (rule == TriggerRule.ANY_FAILED) {
      return Upstream.failure(run, task).isPresent()
              || spec.needs().stream().anyMatch(need -> state(run, need).failure())
          ? START
          : new Verdict.Skip("nothing it needs has failed");
    }
    if (rule == TriggerRule.NONE_FAILED) {
      return Upstream.failure(run, task)
          .<Verdict>map(need -> new Verdict.Skip(FrozenText.NEEDS + need))
          .orElse(START);
    }
    return spec.get(TaskOption.TEARS_DOWN).isEmpty() ? START : teardown(run, task);
  }

  private static Verdict teardown(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    List<String> setups = spec.get(TaskOption.TEARS_DOWN).stream().map(spec::sibling).toList();
    Set<Upstream.Result> results = Upstream.results(run, setups);
    if (results.contains(Upstream.Result.SUCCEEDED)) {
      return groupHasEnded(run, setups, task) ? START : WAIT;
    }
    return Upstream.satisfies(TriggerRule.ALL_SKIPPED, results)
        ? new Verdict.Skip(NOTHING_TO_TEAR_DOWN, true)
        : skip(run, task, NOTHING_TO_TEAR_DOWN);
  }

  /**
   * Whether all tasks between the set-up tasks and the teardown have ended. After a failure,
   * cancellation or early start, direct dependencies can end before indirect ones.
   */
  private static boolean groupHasEnded(Run run, List<String> setups, int teardown) {
    TaskGraph tasks = run.spec().tasks();
    BitSet group = new BitSet();
    setups.forEach(setup -> group.or(tasks.downstream(tasks.place(setup))));
    group.and(tasks.upstream(teardown));
    return group.stream().allMatch(task -> run.task(task).state().terminal());
  }

  private static TaskState state(Run run, String name) {
    return run.task(run.spec().indexOf(name)).state();
  }
}
