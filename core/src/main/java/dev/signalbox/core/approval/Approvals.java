package dev.signalbox.core.approval;

import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.JobLookup;
import dev.signalbox.core.run.Rejections;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.Task;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.Triggers;
import java.util.BitSet;
import java.util.Optional;

/**
 * Rules for tasks that wait for a user's approval. A pending approval is an ordinary waiting
 * attempt that the answer ends, so timeouts, cancellation and lost workers need no extra rules.
 */
public final class Approvals {
  private Approvals() {}

  public static boolean isOpen(Run run, int task) {
    return run.taskSpec(task).isApproval()
        && run.task(task).live().filter(attempt -> !attempt.stop().requested()).isPresent();
  }

  /** The question with its references resolved, or as written if a reference has no value. */
  public static String question(Action.Approval approval, Resolver resolver) {
    try {
      return resolver.text(approval.question());
    } catch (ExpressionException e) {
      return approval.question();
    }
  }

  /** Finds an ungranted approval that marking this task as {@code mark} would bypass. */
  public static Optional<String> bypassedByMark(Run run, int task, TaskState mark, JobLookup jobs) {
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
        .filter(each -> Rejections.isOrContainsApproval(each, jobs))
        .map(TaskSpec::name)
        .findFirst();
  }

  /**
   * Whether an approval task ended without being granted. One that was skipped by its own condition
   * does not count, because no approval was required.
   */
  private static boolean isWithheld(Run run, int task) {
    Task ended = run.task(task);
    return ended.state().failure()
        || (ended.state() == TaskState.SKIPPED
            && (!ended.attempts().isEmpty()
                || Reuse.resultOf(run, task).isPresent()
                || !(Triggers.byRule(run, task) instanceof Triggers.Verdict.Start)));
  }
}
