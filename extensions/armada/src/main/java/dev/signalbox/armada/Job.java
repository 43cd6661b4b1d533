package dev.signalbox.armada;

import dev.signalbox.api.armada.Cause;
import dev.signalbox.api.armada.EventMessage;
import dev.signalbox.api.armada.JobFailedEvent;
import dev.signalbox.api.armada.JobState;
import dev.signalbox.api.jobservice.JobServiceResponse.State;
import java.util.List;

/**
 * The cached state of one Armada job, and its transitions.
 *
 * @param state the state in Armada's API
 * @param coarse the Job Service's simpler state, which stays RUNNING from the first start until the
 *     end
 * @param changedSeconds Armada's time of the state change, in unsigned epoch seconds
 * @param key the {@link JobKey} of the submitter's name for the job, or 0
 * @param reason why the job ended; empty if unknown
 * @param version increases with each change of any job
 */
record Job(
    JobState state, State coarse, int changedSeconds, long key, String reason, long version) {
  /** A job of which only the id is known. */
  static final Job UNKNOWN = new Job(JobState.UNKNOWN, State.SUBMITTED, 0, 0, "", 0);

  /** The states in the order in which a job normally passes through them. */
  private static final List<JobState> STATE_ORDER =
      List.of(
          JobState.UNKNOWN,
          JobState.SUBMITTED,
          JobState.QUEUED,
          JobState.LEASED,
          JobState.PENDING,
          JobState.RUNNING,
          JobState.PREEMPTED);

  private static final int REASON_CHARS_MAX = 8 * 1024;

  boolean ended() {
    return coarse == State.SUCCEEDED || coarse == State.FAILED || coarse == State.CANCELLED;
  }

  /**
   * Applies an event without updating the time and version. Returns this object if nothing changes.
   * Events may be repeated, so the state moves back only if Armada requeues the job, after a
   * returned lease or a retryable failure. A terminal state never changes.
   */
  Job after(EventMessage event) {
    if (ended()) {
      return explained(event);
    }
    return switch (event.getEventsCase()) {
      case SUBMITTED -> submitted(JobKey.of(event.getSubmitted().getJob()));
      case QUEUED -> reached(JobState.QUEUED);
      case LEASED -> reached(JobState.LEASED);
      case PENDING -> reached(JobState.PENDING);
      case RUNNING -> reached(JobState.RUNNING);
      case LEASE_RETURNED, LEASE_EXPIRED -> in(JobState.QUEUED, coarse, "");
      case PREEMPTED -> in(JobState.PREEMPTED, coarse, event.getPreempted().getReason());
      case FAILED -> failed(event.getFailed());
      case SUCCEEDED -> in(JobState.SUCCEEDED, State.SUCCEEDED, "");
      case CANCELLED -> in(JobState.CANCELLED, State.CANCELLED, event.getCancelled().getReason());
      case EVENTS_NOT_SET -> this;
    };
  }

  /** Adds the event's reason to a job that ended without one. */
  private Job explained(EventMessage event) {
    String why =
        coarse == State.FAILED
            ? event.getFailed().getReason()
            : coarse == State.CANCELLED ? event.getCancelled().getReason() : "";
    return !reason.isEmpty() || why.isEmpty()
        ? this
        : new Job(state, coarse, changedSeconds, key, bounded(why), version);
  }

  /** Applies a state from one of Armada's status responses, if it is terminal. */
  Job answered(JobState end) {
    if (ended()) {
      return this;
    }
    return switch (end) {
      case SUCCEEDED -> in(end, State.SUCCEEDED, "");
      case FAILED, REJECTED -> in(end, State.FAILED, "");
      case CANCELLED -> in(end, State.CANCELLED, "");
      default -> this;
    };
  }

  /** Keeps a key from the proxied submit request, which is more accurate than the event's. */
  private Job submitted(long name) {
    Job reached = reached(JobState.SUBMITTED);
    return key == 0 ? reached.named(name) : reached;
  }

  private Job failed(JobFailedEvent event) {
    if (event.getRetryable()) {
      return in(JobState.QUEUED, coarse, "");
    }
    JobState how =
        state == JobState.PREEMPTED
            ? JobState.PREEMPTED
            : event.getCause() == Cause.Rejected ? JobState.REJECTED : JobState.FAILED;
    // Prefer a known reason: an earlier preemption event has more detail than this failure.
    return in(how, State.FAILED, reason.isEmpty() ? event.getReason() : reason);
  }

  boolean isReasonWhole() {
    return reason.length() <= REASON_CHARS_MAX;
  }

  /** Never moves back, because the cache may learn of a job's end before its submission. */
  Job reached(JobState next) {
    return !ended() && STATE_ORDER.indexOf(next) > STATE_ORDER.indexOf(state)
        ? in(next, next == JobState.RUNNING ? State.RUNNING : coarse, "")
        : this;
  }

  /** Sets the hash of the job's client-chosen name, unless {@code newKey} is 0. */
  Job named(long newKey) {
    return newKey == 0 || newKey == key
        ? this
        : new Job(state, coarse, changedSeconds, newKey, reason, version);
  }

  private Job in(JobState next, State nextCoarse, String why) {
    return next == state && nextCoarse == coarse
        ? this
        : new Job(next, nextCoarse, changedSeconds, key, bounded(why), version);
  }

  Job at(long seconds, long newVersion) {
    return new Job(state, coarse, (int) seconds, key, reason, newVersion);
  }

  private static String bounded(String reason) {
    int more = reason.length() - REASON_CHARS_MAX;
    return more <= 0
        ? reason
        : reason.substring(0, REASON_CHARS_MAX)
            + "… (and %,d more characters, which Armada has)".formatted(more);
  }
}
