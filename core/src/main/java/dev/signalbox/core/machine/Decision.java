package dev.signalbox.core.machine;

import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What came of a command. */
public sealed interface Decision {
  /**
   * It changed something, or there was nothing left to change.
   *
   * @param events in the order they happened
   * @param effects to be told to the world by the leader
   * @param run the run it was about, as it is now; null if it was about none
   * @param ended the runs that it ended: they are no longer part of the state
   */
  record Accepted(List<Event> events, List<Effect> effects, @Nullable Run run, List<Run> ended)
      implements Decision {}

  /** A submission whose request id was used before, with the same body: that run stands for it. */
  record Existing(RunId run) implements Decision {}

  /**
   * It changed nothing.
   *
   * @param reason why
   * @param detail the value it was about, for people
   */
  record Rejected(Reason reason, String detail) implements Decision {}

  /** Why a command changes nothing. Members tell each other the ordinals: add at the end only. */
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
    /** It is not at the version that the change expects. */
    JOB_CHANGED,
    TOO_MANY_JOBS,
    UNKNOWN_BACKFILL,
    BACKFILL_ENDED,
    /** Another one has some of its ticks. */
    BACKFILL_OVERLAPS,
    /** A run of one of its ticks is live. */
    TICK_LIVE,
    TOO_MANY_BACKFILLS,
    /** A job would come after one that is not there, or after itself. */
    JOB_ORDER,
    UNKNOWN_TASK,
    /** It runs, or has ended: nobody can decide for it any more. */
    TASK_BEGUN,
    /** It waits in its queue, and its tasks ask for different workers: nobody can decide yet. */
    RUN_QUEUED,
    /** A secret or a variable. */
    UNKNOWN_VALUE,
    TOO_MANY_VALUES,
    /** Runs are in it. */
    QUEUE_USED,
    TOO_MANY_QUEUES,
    /** A run would lack a variable that its job names; the detail says it all. */
    NO_VARIABLE,
    /** As many runs of the job go on or wait as may, and it wants no other to wait. */
    JOB_FULL,
    TOO_MANY_NAMESPACES,
    /** It cannot run on the default engine of its queue; the detail says why. */
    WRONG_ENGINE,
    /** The command needs a higher feature level; the detail says which. */
    FEATURE_LEVEL,
    AUTH_CHANGED,
    TOO_MANY_AUTH_RECORDS,
    /** A late copy of a forwarded command, which its sender no longer waits for. */
    ABANDONED,
    /** The detail is the whole message, with its error code. */
    CODED
  }
}
