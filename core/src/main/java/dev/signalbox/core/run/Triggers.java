package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.error.FrozenText;
import dev.signalbox.core.expression.Condition;
import dev.signalbox.core.expression.Parameters;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Whether a task of a run may start, by its rule and by what it needs. */
final class Triggers {
  /** What is to be done with a task that waits. */
  sealed interface Verdict {
    /** Something it needs has not ended. */
    record Wait() implements Verdict {}

    record Start() implements Verdict {}

    /** It will never start. */
    record Skip(String why) implements Verdict {}

    /** Nobody can say whether it may start. */
    record Fail(String why) implements Verdict {}
  }

  /** Of a condition in a message. */
  private static final int CONDITION_CHARS_MAX = 200;

  private static final Verdict WAIT = new Verdict.Wait();
  private static final Verdict START = new Verdict.Start();

  private Triggers() {}

  /** The tasks of which more can be said now that this one has ended. */
  static List<Integer> concerned(Run run, int ended) {
    TaskState state = run.task(ended).state();
    List<Integer> concerned = new ArrayList<>();
    for (int task : run.spec().tasks().dependents(ended)) {
      boolean allMustEnd =
          !state.failure() || run.taskSpec(task).when().rule() != TriggerRule.ALL_SUCCEEDED;
      if (run.task(task).state() == TaskState.WAITING
          && !(allMustEnd && waitsForAnother(run, task))) {
        concerned.add(task);
      }
    }
    return concerned;
  }

  /** Tasks start in order, so the last is about the last to end: of ten thousand, one is asked. */
  private static boolean waitsForAnother(Run run, int task) {
    for (String need : run.taskSpec(task).needs().reversed()) {
      if (!state(run, need).terminal()) {
        return true;
      }
    }
    return false;
  }

  static Verdict of(Run run, int task, RunContext context) {
    Verdict verdict = byRule(run, task);
    return verdict.equals(START) ? byCondition(run, task, context) : verdict;
  }

  private static Verdict byCondition(Run run, int task, RunContext context) {
    String condition = run.taskSpec(task).when().condition();
    if (condition.isEmpty()) {
      return START;
    }
    FeatureLevel level = context.level();
    try {
      String isFalse = level.wording("condition is false: ", "it is not so that ");
      return Condition.parse(condition).holds(names(run, task, context))
          ? START
          : new Verdict.Skip(isFalse + Bounds.cut(condition, CONDITION_CHARS_MAX));
    } catch (Condition.ConditionException e) {
      String verb = level.wording("evaluated", "decided");
      return new Verdict.Fail(
          ErrorCode.TASK_CONDITION_FAILED.message(
              "its condition cannot be " + verb + ": " + Parameters.stored(e, level)));
    }
  }

  private static Condition.Names names(Run run, int task, RunContext context) {
    List<Parameter> declared = run.spec().parameters();
    String parent = run.taskSpec(task).parent();
    if (!parent.isEmpty()
        && run.taskSpec(run.spec().indexOf(parent)).action() instanceof Action.SubJob job) {
      declared =
          context.jobs().get(job.name()).map(kept -> kept.spec().parameters()).orElse(List.of());
    }
    return new Condition.Names(
        run.inputs(task), declared, context.level().has(Feature.EXACT_VALUES));
  }

  private static Verdict byRule(Run run, int task) {
    TriggerRule rule = run.taskSpec(task).when().rule();
    boolean allEnded = true;
    Verdict skip = null;
    for (String need : run.taskSpec(task).needs()) {
      TaskState state = state(run, need);
      if (rule == TriggerRule.ALL_SUCCEEDED && state.failure()) {
        return new Verdict.Skip(FrozenText.NEEDS + need);
      }
      if (rule == TriggerRule.ALL_SUCCEEDED && state == TaskState.SKIPPED && skip == null) {
        // Whether it counts as failed is known when all have ended.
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

  private static Verdict ended(Run run, int task, TriggerRule rule) {
    return switch (rule) {
      case ALL_SUCCEEDED, ALL_DONE, ALWAYS -> START;
      case ANY_FAILED ->
          failed(run, task).isPresent() ? START : new Verdict.Skip("nothing it needs has failed");
      case NONE_FAILED ->
          failed(run, task)
              .<Verdict>map(need -> new Verdict.Skip(FrozenText.NEEDS + need))
              .orElse(START);
    };
  }

  /** The task before this one that has failed, if there is one: skipped ones are looked through. */
  static Optional<String> failed(Run run, int task) {
    Deque<String> open = new ArrayDeque<>(run.taskSpec(task).needs());
    TreeSet<String> seen = new TreeSet<>(open);
    while (!open.isEmpty()) {
      String need = open.remove();
      TaskState state = state(run, need);
      if (state.failure()) {
        return Optional.of(need);
      }
      if (state == TaskState.SKIPPED) {
        run.taskSpec(run.spec().indexOf(need)).needs().stream()
            .filter(seen::add)
            .forEach(open::add);
      }
    }
    return Optional.empty();
  }

  /** Each waiting task with its first dependency that has ended without success. */
  static SortedMap<Integer, String> blocked(Run run) {
    SortedMap<Integer, String> blocked = new TreeMap<>();
    for (int task = 0; task < run.tasks().size(); task++) {
      for (String need : run.taskSpec(task).needs()) {
        TaskState needed = state(run, need);
        if (run.task(task).state() == TaskState.WAITING
            && needed.terminal()
            && needed != TaskState.SUCCEEDED) {
          blocked.putIfAbsent(task, need);
        }
      }
    }
    return blocked;
  }

  private static TaskState state(Run run, String name) {
    return run.task(run.spec().indexOf(name)).state();
  }
}
