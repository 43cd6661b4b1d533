package dev.signalbox.core.run;

import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.value.Values;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ApprovalForm;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.text.Spans;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The rules of approvals. An open approval is a live wait-for attempt, which an answer ends, so
 * timeouts, cancellation and lost workers need no rules of their own.
 */
public final class Approvals {
  private Approvals() {}

  /** Whether the task can be answered now. */
  public static boolean isOpen(Run run, int task) {
    return run.taskSpec(task).isApproval()
        && run.task(task).live().filter(attempt -> !attempt.stop().requested()).isPresent();
  }

  /** The question with its references replaced; as written if one has no value. */
  public static String question(Action.Approval approval, Resolver resolver) {
    try {
      return resolver.text(approval.question());
    } catch (ExpressionException e) {
      return approval.question();
    }
  }

  /** The inputs must be valid for the form. */
  public static Outcome approved(ApprovalForm form, Map<String, String> inputs, String by, String reason, FeatureLevel level) {
    Values.Builder values = Values.NONE.edit();
    for (Parameter input : form.inputs()) {
      String text = inputs.getOrDefault(input.name(), form.defaults().getOrDefault(input.name(), ""));
      // A text that a person enters is one item, whatever it contains.
      boolean exact = level.has(Feature.TYPED_VALUES) && input.type() != Parameter.Type.TEXT;
      values.put(input.name(), new TypedValue(text, exact ? input.type().valueType() : input.type().basicValueType()));
    }
    return new Outcome(AttemptState.SUCCEEDED, 0, 0, message("approved", by, reason))
        .with(values.putText("by", by).putText("reason", reason).build())
        .silently();
  }

  public static Outcome rejected(String by, String reason) {
    Map<String, String> values = new TreeMap<>();
    values.put("by", by);
    values.put("reason", reason);
    return Outcome.failed(message("rejected", by, reason)).with(values).silently();
  }

  static Outcome byDefault(Action.Approval approval, long timeoutMs, FeatureLevel level) {
    return approved(approval.form(), Map.of(), "", "by default, after no answer within " + Spans.text(timeoutMs), level);
  }

  private static String message(String verb, String by, String reason) {
    return verb + (by.isEmpty() ? "" : " by " + by) + (reason.isEmpty() ? "" : ": " + reason);
  }

  /** Whether the task is an approval, or would get one when it is expanded. */
  public static boolean isOrContains(TaskSpec task, JobRegistry jobs) {
    return isOrContains(task, jobs, new TreeSet<>());
  }

  private static boolean isOrContains(TaskSpec task, JobRegistry jobs, Set<String> seen) {
    return task.isApproval()
        || (task.action() instanceof Action.NestedJob nested
            && !nested.begun()
            && seen.add(nested.name())
            && jobs.get(nested.name()).stream()
                .flatMap(job -> job.spec().tasks().stream())
                .anyMatch(inner -> isOrContains(inner, jobs, seen)));
  }

  /** The missing approval that a mark of the task would skip, or let later tasks overtake. */
  public static Optional<String> bypassedByMark(
      Run run, int task, TaskState mark, JobRegistry jobs) {
    BitSet affected = run.spec().tasks().upstream(task);
    affected.set(task);
    if (mark == TaskState.SKIPPED) {
      affected.or(run.spec().tasks().downstream(task));
    }
    return affected.stream()
        .filter(
            each ->
                !run.task(each).state().terminal()
                    || (mark == TaskState.SUCCEEDED && isWithheld(run, each)))
        .mapToObj(run::taskSpec)
        .filter(each -> isOrContains(each, jobs))
        .map(TaskSpec::name)
        .findFirst();
  }

  /** Whether an approval has ended without success, and not by its own condition. */
  private static boolean isWithheld(Run run, int task) {
    Task ended = run.task(task);
    return ended.state().failure()
        || (ended.state() == TaskState.SKIPPED
            && (!ended.attempts().isEmpty()
                || Reuse.resultOf(run, task).isPresent()
                || !(Triggers.byRule(run, task) instanceof Triggers.Verdict.Start)));
  }
}
