package dev.signalbox.armada;

import com.google.protobuf.Timestamp;
import dev.signalbox.api.armada.EventMessage;
import dev.signalbox.api.armada.JobEvent;
import java.util.Optional;

/** The fields that all job events share. The time is in epoch seconds. */
record EventHead(JobId job, long seconds) {
  /** Empty if the event is of a kind that says nothing about a job's state. */
  static Optional<EventHead> of(EventMessage event) {
    return switch (event.getEventsCase()) {
      case SUBMITTED -> of(event.getSubmitted().getJobId(), event.getSubmitted().getCreated());
      case FAILED -> of(event.getFailed().getJobId(), event.getFailed().getCreated());
      case CANCELLED -> of(event.getCancelled().getJobId(), event.getCancelled().getCreated());
      case PREEMPTED -> of(event.getPreempted().getJobId(), event.getPreempted().getCreated());
      case QUEUED -> of(event.getQueued());
      case LEASED -> of(event.getLeased());
      case LEASE_RETURNED -> of(event.getLeaseReturned());
      case LEASE_EXPIRED -> of(event.getLeaseExpired());
      case PENDING -> of(event.getPending());
      case RUNNING -> of(event.getRunning());
      case SUCCEEDED -> of(event.getSucceeded());
      case EVENTS_NOT_SET -> Optional.empty();
    };
  }

  private static Optional<EventHead> of(JobEvent event) {
    return of(event.getJobId(), event.getCreated());
  }

  private static Optional<EventHead> of(String job, Timestamp created) {
    return Optional.of(new EventHead(JobId.of(job), created.getSeconds()));
  }
}
