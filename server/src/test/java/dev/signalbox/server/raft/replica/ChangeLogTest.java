package dev.signalbox.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.RunCommand;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChangeLogTest {
  private final ChangeLog log = new ChangeLog(3);
  private final Wakeups.Waiter waiter = new Wakeups().listen();
  private final ChangeLog.Reader reader = log.open(waiter);
  private final State state = new State();

  private static StateChange change(long index) {
    return new StateChange.OfTopic(index, "etl", StateChange.Topic.JOBS);
  }

  private List<StateChange> apply(long index, Command... commands) {
    return StateChange.of(
        state, Stream.of(commands).map(each -> state.apply(index, index, each)).toList());
  }

  @Test
  void aReaderGetsTheChangesAfterItsIndex() {
    log.append(1, List.of(change(1)));
    log.append(3, List.of(change(3)));
    log.append(4, List.of(change(4)));
    log.append(3, List.of(change(3)));

    assertThat(reader.after(1))
        .isEqualTo(new ChangeLog.Slice(4, true, List.of(change(3), change(4))));
    assertThat(reader.after(9).changes()).isEmpty();
  }

  @Test
  void anEntryThatIsPartlyEvictedCountsAsMissed() {
    log.append(2, List.of(change(2), change(2)));
    log.append(3, List.of(change(3), change(3)));

    assertThat(reader.after(1).complete()).isFalse();
    assertThat(reader.after(2).changes()).hasSize(2);
  }

  @Test
  void onlyANewerSnapshotLosesChanges() {
    log.append(5, List.of(change(5)));
    log.skipTo(2);
    assertThat(reader.after(4).changes()).hasSize(1);

    log.skipTo(8);
    assertThat(reader.after(5)).isEqualTo(new ChangeLog.Slice(8, false, List.of()));
    assertThat(reader.after(8).complete()).isTrue();
  }

  @Test
  void onlyAVisibleChangeWakesAReader() throws Exception {
    Command worker = new QueueCommand.RegisterWorker(new WorkerId("w1"), 1);
    log.append(1, apply(1, worker));
    var _ = reader.after(1);

    log.append(
        2,
        apply(2, worker, new ClusterCommand.PassTime(), new AttemptCommand.FillSlots(List.of())));
    assertThat(waiter.await(Duration.ZERO)).isFalse();

    log.append(3, apply(3, new QueueCommand.SetQueue("etl/load", 2)));
    assertThat(waiter.await(Duration.ZERO)).isTrue();
  }

  @Test
  void aRunThatEndsInTheEntryOfItsSubmissionIsReportedWithItsEndLast() {
    JobSpec job = JobSpec.of("etl/load", TaskSpec.of("main", new Action.Script("true")));
    RunId id = new RunId(1);

    List<StateChange> changes =
        apply(
            7,
            new RunCommand.SubmitRun(Submission.of(job)),
            new RunCommand.CancelRun(id, StopCause.CANCEL, ""));

    assertThat(changes).endsWith(new StateChange.OfRun(7, "etl/load", id, RunState.CANCELLED));
  }
}
