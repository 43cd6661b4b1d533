package dev.signalbox.kubernetes.argo;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import java.util.List;
import java.util.Optional;

/**
 * The server operations that the Argo engine needs. Calls may block, and throw {@link
 * IllegalStateException} while the cluster is unavailable.
 */
public interface Runs {
  /** The message of an attempt that was lost with its workflow. */
  String DELETED = ErrorCode.ARGO_WORKFLOW_DELETED.message("the run's workflow was deleted");

  /** Returns the finished upstream tasks of the attempt's task. */
  List<String> before(AttemptKey key);

  /** The number of the first SQL statement of each workflow step; empty for other tasks. */
  List<Integer> steps(AttemptKey key);

  /** How many steps the run has if each of its tasks on Argo runs once. */
  int plannedSteps(RunId run);

  /** Returns the run's final state; empty if it is unfinished or unknown. */
  Optional<RunState> end(RunId run);

  /** Whether the run was cancelled or timed out, but has not ended yet. */
  boolean isStopping(RunId run);

  /** Whether the workflow should exist: a step has run, and no attempt has reported deletion. */
  boolean hasWorkflow(RunId run);

  /** Cancels the run and all its tasks, unless it has ended. */
  void cancel(RunId run, String why);

  /**
   * Retries a finished run, at most once per requesting workflow, and returns a message for users.
   * With {@code whole}, the successful tasks run again too.
   */
  String retry(RunId run, boolean whole, String workflow);
}
