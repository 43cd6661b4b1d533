package dev.signalbox.armada.scripted;

import com.google.protobuf.Timestamp;
import dev.signalbox.api.armada.EventMessage;
import dev.signalbox.api.armada.Job;
import dev.signalbox.api.armada.JobCancelledEvent;
import dev.signalbox.api.armada.JobEvent;
import dev.signalbox.api.armada.JobFailedEvent;
import dev.signalbox.api.armada.JobPreemptedEvent;
import dev.signalbox.api.armada.JobSubmittedEvent;
import java.time.Instant;

/** Builds events in Armada's format. */
public final class Events {
  private Events() {}

  private static Timestamp now() {
    return Timestamp.newBuilder().setSeconds(Instant.now().getEpochSecond()).build();
  }

  private static JobEvent of(String job) {
    return JobEvent.newBuilder().setJobId(job).setCreated(now()).build();
  }

  public static EventMessage submitted(String job) {
    return submitted(job, "");
  }

  public static EventMessage submitted(String job, String clientId) {
    return EventMessage.newBuilder()
        .setSubmitted(
            JobSubmittedEvent.newBuilder()
                .setJobId(job)
                .setCreated(now())
                .setJob(Job.newBuilder().setClientId(clientId)))
        .build();
  }

  public static EventMessage queued(String job) {
    return EventMessage.newBuilder().setQueued(of(job)).build();
  }

  public static EventMessage leased(String job) {
    return EventMessage.newBuilder().setLeased(of(job)).build();
  }

  public static EventMessage leaseReturned(String job) {
    return EventMessage.newBuilder().setLeaseReturned(of(job)).build();
  }

  public static EventMessage pending(String job) {
    return EventMessage.newBuilder().setPending(of(job)).build();
  }

  public static EventMessage running(String job) {
    return EventMessage.newBuilder().setRunning(of(job)).build();
  }

  public static EventMessage succeeded(String job) {
    return EventMessage.newBuilder().setSucceeded(of(job)).build();
  }

  /** A terminal failure, which Armada will not retry. */
  public static EventMessage failed(String job, String reason) {
    return failed(JobFailedEvent.newBuilder().setJobId(job).setReason(reason));
  }

  public static EventMessage failed(JobFailedEvent.Builder event) {
    return EventMessage.newBuilder().setFailed(event.setCreated(now())).build();
  }

  public static EventMessage cancelled(String job, String reason) {
    return EventMessage.newBuilder()
        .setCancelled(
            JobCancelledEvent.newBuilder().setJobId(job).setCreated(now()).setReason(reason))
        .build();
  }

  public static EventMessage preempted(String job, String reason) {
    return EventMessage.newBuilder()
        .setPreempted(
            JobPreemptedEvent.newBuilder().setJobId(job).setCreated(now()).setReason(reason))
        .build();
  }
}
