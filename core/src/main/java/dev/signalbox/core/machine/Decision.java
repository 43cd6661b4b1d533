package dev.signalbox.core.machine;

import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a command. */
public sealed interface Decision {
  /**
   * The command changed the state, or there was nothing left to change.
   *
   * @param events in the order they happened
   * @param effects the instructions that the leader must send to workers
   * @param run the command's run after the change; null if the command concerns no run
   * @param ended the runs that the command ended, which are no longer part of the state
   */
  record Accepted(List<Event> events, List<Effect> effects, @Nullable Run run, List<Run> ended)
      implements Decision {}

  /** A duplicate submission: the same request id and body already created this run. */
  record Existing(RunId run) implements Decision {}

  /** The command changed nothing. The detail is the offending value or a message for users. */
  record Rejected(Reason reason, String detail) implements Decision {}

  /** Why a command was rejected. Servers exchange the ordinals, so only append constants. */
  enum Reason {
    UNKNOWN_RUN,
    REQUEST_CONFLICT,
    UNKNOWN_QUEUE,
    TOO_MANY_RUNS,
    TOO_MANY_REQUESTS,
    UNKNOWN_WORKER,
    WORKER_FULL,
    QUEUE_FULL,
    TASK_NOT_READY,
    STALE_FENCE,
    UNKNOWN_JOB,
    /** The job is not at the version that the command expects. */
    JOB_CHANGED,
    TOO_MANY_JOBS,
    UNKNOWN_BACKFILL,
    BACKFILL_ENDED,
    /** Another backfill covers some of the same scheduled times. */
    BACKFILL_OVERLAPS,
    /** One of the backfill's scheduled times already has a live run. */
    TICK_LIVE,
    TOO_MANY_BACKFILLS,
    /** A job would call a missing job, wait for a missing or unscheduled one, or form a cycle. */
    JOB_ORDER,
    UNKNOWN_TASK,
    /** The task is running or has ended, so a user can no longer set its outcome. */
    TASK_BEGUN,
    /**
     * A user cannot set a task's outcome yet, because the run is still queued and its tasks need
     * different worker labels or resources. The worker chosen for the run's first task might not
     * suit the task that would start instead.
     */
    RUN_QUEUED,
    /** The secret, variable or data source does not exist. */
    UNKNOWN_VALUE,
    TOO_MANY_VALUES,
    /** The queue still has live runs. */
    QUEUE_USED,
    TOO_MANY_QUEUES,
    /** A variable that the job references is missing; the detail is the whole message. */
    NO_VARIABLE,
    /** The job is at its concurrency limit, and is configured to reject further runs. */
    JOB_FULL,
    TOO_MANY_NAMESPACES,
    /** A task cannot run on the default engine of its queue; the detail says why. */
    WRONG_ENGINE,
    /** The command needs a higher feature level; the detail says which. */
    FEATURE_LEVEL,
    AUTH_CHANGED,
    TOO_MANY_AUTH_RECORDS,
    /** A late copy of a forwarded command, which its sender no longer waits for. */
    ABANDONED,
    /** Any other rejection. The detail is the whole message, including its error code. */
    CODED
  }
}
