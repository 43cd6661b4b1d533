package dev.signalbox.armada;

import dev.signalbox.api.armada.Cause;
import dev.signalbox.api.armada.EventMessage;
import dev.signalbox.api.armada.JobFailedEvent;
import dev.signalbox.api.armada.JobState;
import dev.signalbox.api.jobservice.JobServiceResponse.State;
import java.util.List;

/**
 * What is known of one job, and what events make of it.
 *
 * @param state in the words of Armada's API
 * @param coarse in the fewer words of the Job Service, which know no way back: once it ran, a job
 *     is RUNNING until it has ended
 * @param changedSeconds when Armada says it got there, since 1970, unsigned
 * @param key the submitter's own name for it, as {@link JobKey} makes it; 0 if it has none
 * @param reason why it ended so; empty if nobody said
 * @param version grows with each change of any job
 */
record Job(
    JobState state, State coarse, int changedSeconds, long key, String reason, long version) {
  /** Of which nothing is known but that it was named. */
  static final Job UNKNOWN = new Job(JobState.UNKNOWN, State.SUBMITTED, 0, 0, "", 0);

  /** The way of a job that nothing holds up. */
  private static final List<JobState> WAY =
      List.of(
          JobState.UNKNOWN,
          JobState.SUBMITTED,
          JobState.QUEUED,
          JobState.LEASED,
          JobState.PENDING,
          JobState.RUNNING,
          JobState.PREEMPTED);

  private static final int REASON_CHARS_MAX = 8 * 1024;

  /** Whether it will never change again. */
  boolean ended() {
    return coarse == State.SUCCEEDED || coarse == State.FAILED || coarse == State.CANCELLED;
  }

  /**
   * The job after an event, without its time and version: the same object if the event says nothing
   * new. Events may be repeated, so none but a returned lease or a failure that will be tried again
   * leads back, and nothing changes a job that has ended.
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

  /** Its end may have been known without the reason, which the event has. */
  private Job explained(EventMessage event) {
    String why =
        coarse == State.FAILED
            ? event.getFailed().getReason()
            : coarse == State.CANCELLED ? event.getCancelled().getReason() : "";
    return !reason.isEmpty() || why.isEmpty()
        ? this
        : new Job(state, coarse, changedSeconds, key, bounded(why), version);
  }

  /** As Armada has answered somebody who asked, if it has ended. */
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

  /** Whoever submitted it through here has told its name already, and better. */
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
    // Of a preemption the event before this one knows more.
    return in(how, State.FAILED, reason.isEmpty() ? event.getReason() : reason);
  }

  /** Whether nothing of the reason was cut off. */
  boolean isReasonWhole() {
    return reason.length() <= REASON_CHARS_MAX;
  }

  /** On its way, unless it is further already, or over: that may be known before its submission. */
  Job reached(JobState next) {
    return !ended() && WAY.indexOf(next) > WAY.indexOf(state)
        ? in(next, next == JobState.RUNNING ? State.RUNNING : coarse, "")
        : this;
  }

  /** With the submitter's own name, if there is one. */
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

  /** As it is kept. */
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
