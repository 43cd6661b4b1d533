package dev.signalbox.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.server.raft.log.Log.Origin;
import dev.signalbox.server.raft.log.LogException;
import dev.signalbox.server.raft.log.LogException.Kind;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Forwards commands to a real state machine. The test decides which responses are lost. */
final class ForwarderTest {
  private static final Submission SUBMISSION =
      Submission.of(JobSpec.of("job", TaskSpec.of("task", new Action.Command(List.of("true")))));

  private final ManualTimers timers = new ManualTimers();
  private final Queue<Kind> failures = new ArrayDeque<>();
  private State state = new State();
  private int sent;
  private final Forwarder forwarder = new Forwarder(42, () -> state.level(), this::send, timers);

  /**
   * Fakes the call to the leader, and fails it with the next queued failure. OUTCOME_UNKNOWN
   * applies the command first, as if only the response were lost.
   */
  private List<CompletableFuture<Decision>> send(List<Command> commands, Origin origin) {
    sent++;
    Kind failure = failures.poll();
    CompletableFuture<Decision> reply = new CompletableFuture<>();
    if (failure == null) {
      reply.complete(apply(commands.getFirst()));
    } else {
      if (failure == Kind.OUTCOME_UNKNOWN) {
        apply(commands.getFirst());
      }
      reply.completeExceptionally(new LogException(failure, "planted"));
    }
    return List.of(reply);
  }

  private Decision apply(Command command) {
    return state.apply(state.index() + 1, 1, command);
  }

  private CompletableFuture<Decision> forward(Command command, Kind... planted) {
    failures.addAll(List.of(planted));
    return forwarder.propose(List.of(command), Origin.CLIENT).getFirst();
  }

  private static Command set(String value) {
    return new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, "x", value, "");
  }

  private static void assertFails(CompletableFuture<Decision> outcome, Kind kind) {
    assertThatThrownBy(() -> outcome.getNow(null))
        .cause()
        .isInstanceOfSatisfying(LogException.class, e -> assertThat(e.kind()).isEqualTo(kind));
  }

  @Test
  void resentWriteDoesNotReplaceALaterOne() {
    CompletableFuture<Decision> first = forward(set("1"), Kind.OUTCOME_UNKNOWN);
    assertThat(forward(set("2"))).isCompleted();
    timers.advance(100);

    assertThat(first.getNow(null)).isInstanceOf(Decision.Accepted.class);
    assertThat(state.values().all(SharedValue.Kind.VARIABLE))
        .extracting(SharedValue::text)
        .containsExactly("2");
  }

  @Test
  void submissionWithoutAnIdIsResentAndRunsOnce() {
    var outcome = forward(new RunCommand.SubmitRun(SUBMISSION), Kind.OUTCOME_UNKNOWN);
    timers.advance(100);
    assertThat(outcome).isCompletedWithValue(new Decision.Existing(new RunId(1)));
    assertThat(state.liveRuns()).isOne();
  }

  @Test
  void withOlderServersAnUnknownOutcomeIsReportedAndNotRepeated() {
    state = new State(FeatureLevel.L3);
    var outcome = forward(set("1"), Kind.NOT_LEADER, Kind.OUTCOME_UNKNOWN);
    timers.advance(1_000);
    assertFails(outcome, Kind.OUTCOME_UNKNOWN);
    assertThat(sent).isEqualTo(2);
  }

  @Test
  void withOlderServersASubmissionIsResentIfItHasAnId() {
    state = new State(FeatureLevel.L3);
    var outcome =
        forward(new RunCommand.SubmitRun(SUBMISSION.withRequestId("a")), Kind.OUTCOME_UNKNOWN);
    timers.advance(100);
    assertThat(outcome).isCompletedWithValue(new Decision.Existing(new RunId(1)));
  }

  @Test
  void laterRejectionDoesNotHideThatAnEarlierCopyMayHaveTakenEffect() {
    var outcome = forward(set("1"), Kind.OUTCOME_UNKNOWN, Kind.NOT_LEADER, Kind.DISK_FULL);
    timers.advance(100);
    assertFails(outcome, Kind.OUTCOME_UNKNOWN);
  }

  @Test
  void commandWaitsForALeaderUntilTheTimeout() {
    failures.addAll(Collections.nCopies(10_000, Kind.NOT_LEADER));
    var outcome = forward(set("1"));
    timers.advance(ReadBarrier.WRITE_TIMEOUT.toMillis() - 100);
    assertThat(outcome).isNotDone();
    timers.advance(200);
    assertFails(outcome, Kind.NOT_LEADER);
  }
}
