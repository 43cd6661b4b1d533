package dev.signalbox.worker.engine.argo;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import java.util.List;
import java.util.Optional;

/**
 * What workflows need of their server. Calls may wait, and throw {@link IllegalStateException}
 * while the servers cannot decide.
 */
public interface Runs {
  /** The message of an attempt that was lost with its workflow. */
  String DELETED = ErrorCode.ARGO_WORKFLOW_DELETED.message("the run's workflow was deleted");

  /** The tasks that have ended and that the attempt's task came after. */
  List<String> before(AttemptKey key);

  /** The first statement of each step of a SQL program; nothing for any other task. */
  List<Integer> steps(AttemptKey key);

  /** How many steps the run has if each of its tasks on Argo runs once. */
  int plannedSteps(RunId run);

  /** Empty while it is live, or not known here. */
  Optional<RunState> end(RunId run);

  /** Whether it was cancelled or has timed out, and has not ended yet. */
  boolean isStopping(RunId run);

  /** Whether a step of it has run, and no attempt has yet been lost with its workflow. */
  boolean hasWorkflow(RunId run);

  /** Stops it with all its tasks; nothing if it has ended. */
  void cancel(RunId run, String why);

  /**
   * Begins a new run of an ended one, once for each workflow that asks.
   *
   * @param whole all of it, or what has not succeeded
   * @return what came of it, for people
   */
  String retry(RunId run, boolean whole, String workflow);
}
