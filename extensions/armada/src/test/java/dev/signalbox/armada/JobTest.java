package dev.signalbox.armada;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.armada.Cause;
import dev.signalbox.api.armada.EventMessage;
import dev.signalbox.api.armada.JobFailedEvent;
import dev.signalbox.api.armada.JobState;
import dev.signalbox.api.jobservice.JobServiceResponse.State;
import dev.signalbox.armada.scripted.Events;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class JobTest {
  private static final EventMessage SUBMITTED = Events.submitted("j");
  private static final EventMessage QUEUED = Events.queued("j");
  private static final EventMessage LEASED = Events.leased("j");
  private static final EventMessage PENDING = Events.pending("j");
  private static final EventMessage RUNNING = Events.running("j");
  private static final EventMessage RETURNED = Events.leaseReturned("j");
  private static final EventMessage SUCCEEDED = Events.succeeded("j");
  private static final EventMessage FAILED = Events.failed("j", "exit code 3");
  private static final EventMessage CANCELLED = Events.cancelled("j", "not needed");
  private static final EventMessage PREEMPTED = Events.preempted("j", "for another job");
  private static final EventMessage WILL_RETRY =
      Events.failed(JobFailedEvent.newBuilder().setJobId("j").setRetryable(true));
  private static final EventMessage REJECTED =
      Events.failed(
          JobFailedEvent.newBuilder().setJobId("j").setReason("bad").setCause(Cause.Rejected));

  private static Job after(List<EventMessage> events) {
    Job job = Job.UNKNOWN;
    for (EventMessage event : events) {
      job = job.after(event);
    }
    return job;
  }

  private static Arguments row(JobState state, State coarse, EventMessage... events) {
    return Arguments.of(state, coarse, List.of(events));
  }

  static Stream<Arguments> stories() {
    return Stream.of(
        row(JobState.SUBMITTED, State.SUBMITTED, SUBMITTED),
        row(JobState.QUEUED, State.SUBMITTED, SUBMITTED, QUEUED),
        row(JobState.LEASED, State.SUBMITTED, SUBMITTED, QUEUED, LEASED),
        row(JobState.PENDING, State.SUBMITTED, SUBMITTED, QUEUED, LEASED, PENDING),
        row(JobState.RUNNING, State.RUNNING, SUBMITTED, RUNNING),
        // The stream has missed the job's first events.
        row(JobState.RUNNING, State.RUNNING, RUNNING),
        row(JobState.QUEUED, State.RUNNING, SUBMITTED, RUNNING, RETURNED),
        row(JobState.LEASED, State.RUNNING, SUBMITTED, RUNNING, RETURNED, LEASED),
        row(JobState.QUEUED, State.RUNNING, SUBMITTED, RUNNING, WILL_RETRY),
        row(JobState.SUCCEEDED, State.SUCCEEDED, SUBMITTED, RUNNING, SUCCEEDED),
        row(JobState.FAILED, State.FAILED, SUBMITTED, RUNNING, FAILED),
        row(JobState.REJECTED, State.FAILED, SUBMITTED, REJECTED),
        row(JobState.CANCELLED, State.CANCELLED, SUBMITTED, CANCELLED),
        row(JobState.PREEMPTED, State.RUNNING, SUBMITTED, RUNNING, PREEMPTED),
        row(JobState.PREEMPTED, State.FAILED, SUBMITTED, RUNNING, PREEMPTED, FAILED));
  }

  @ParameterizedTest
  @MethodSource("stories")
  void eventsMakeTheState(JobState state, State coarse, List<EventMessage> events) {
    Job job = after(events);
    assertThat(job.state()).isEqualTo(state);
    assertThat(job.coarse()).isEqualTo(coarse);
  }

  @ParameterizedTest
  @MethodSource("stories")
  void replayingEventsGivesTheSameState(JobState state, State coarse, List<EventMessage> events) {
    Job twice = after(Collections.nCopies(2, events).stream().flatMap(List::stream).toList());
    assertThat(twice.state()).isEqualTo(state);
    assertThat(twice.coarse()).isEqualTo(coarse);
  }

  @Test
  void anEndThatWasKnownBeforeItsEventGetsItsReasonFromIt() {
    Job ended = Job.UNKNOWN.answered(JobState.FAILED);
    assertThat(ended.ended()).isTrue();
    EventMessage event =
        EventMessage.newBuilder().setFailed(JobFailedEvent.newBuilder().setReason("oom")).build();
    assertThat(ended.after(event).reason()).isEqualTo("oom");
    assertThat(ended.after(event).after(event)).isEqualTo(ended.after(event));
    assertThat(Job.UNKNOWN.answered(JobState.RUNNING)).isSameAs(Job.UNKNOWN);
  }

  @Test
  void nothingChangesAnEndedJob() {
    for (EventMessage end : List.of(SUCCEEDED, FAILED, REJECTED, CANCELLED)) {
      Job ended = after(List.of(SUBMITTED, RUNNING, end));
      for (EventMessage later :
          List.of(SUBMITTED, RUNNING, RETURNED, WILL_RETRY, FAILED, SUCCEEDED, CANCELLED)) {
        assertThat(ended.after(later)).isSameAs(ended);
      }
    }
  }

  @Test
  void unsuccessfulJobHasAReason() {
    assertThat(after(List.of(RUNNING, FAILED)).reason()).isEqualTo("exit code 3");
    assertThat(after(List.of(RUNNING, CANCELLED)).reason()).isEqualTo("not needed");
    assertThat(after(List.of(RUNNING, PREEMPTED, FAILED)).reason()).isEqualTo("for another job");
  }

  @Test
  void longReasonIsTruncatedWithANotice() {
    String reason = after(List.of(Events.failed("j", "x".repeat(10_000)))).reason();
    assertThat(reason)
        .hasSizeLessThan(8_400)
        .endsWith("… (and 1,808 more characters, which Armada has)");
  }

  @Test
  void theSubmittersNameIsKept() {
    Job job = after(List.of(Events.submitted("j", "mine"), RUNNING, SUCCEEDED));
    assertThat(job.key()).isEqualTo(JobKey.of("mine")).isNotEqualTo(JobKey.of("yours"));
  }

  @Test
  void aJobThatHasEndedBeforeItsSubmissionWasAnsweredStaysSo() {
    for (EventMessage end :
        List.of(SUCCEEDED, Events.failed("j", "exit 3"), Events.cancelled("j", "enough"))) {
      Job ended = Job.UNKNOWN.after(end);
      assertThat(ended.reached(JobState.SUBMITTED)).isSameAs(ended);
    }
  }
}
