package dev.signalbox.server.raft.replica;

import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.server.raft.leader.Proposer;
import dev.signalbox.server.raft.log.LogException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Changes the replicated state for a client. Thread-safe. A stage completes when its command is
 * durable, or fails with {@link LogException}. Its dependents must not block.
 */
public interface Proposals {
  /** The largest command that fits into a log entry. */
  int COMMAND_BYTES_MAX = Proposer.ENTRY_BYTES_MAX - Command.Forwarded.OVERHEAD_BYTES;

  default CompletionStage<Decision> submit(Submission submission) {
    return submitAll(List.of(submission)).getFirst();
  }

  /** Submits several runs, and returns one result for each, in the same order. */
  List<CompletionStage<Decision>> submitAll(List<Submission> submissions);

  CompletionStage<Decision> cancel(RunId run, StopCause cause, String message);

  /** Proposes a command other than a cancellation. */
  CompletionStage<Decision> propose(Command command);

  /** The error that a submission would get because the disk is full; empty if there is none. */
  Optional<String> rejection();

  /** Whether a proposal has failed only because of a change or loss of the leader. */
  static boolean lostLeader(Throwable failure) {
    return failure instanceof LogException log
        && switch (log.kind()) {
          case NOT_LEADER, OUTCOME_UNKNOWN, CLOSED -> true;
          case DISK_FULL, OVERLOADED -> false;
        };
  }
}
