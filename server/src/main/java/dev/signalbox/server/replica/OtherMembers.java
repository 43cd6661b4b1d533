package dev.signalbox.server.replica;

import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.Command;
import dev.signalbox.core.state.Decision;
import dev.signalbox.server.log.Log.Origin;
import dev.signalbox.server.log.LogException;
import dev.signalbox.server.search.RunFilter;
import dev.signalbox.server.search.RunTally;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** What this member needs of the others. */
public interface OtherMembers {
  /**
   * Forwards commands to the leader, and waits during an election. Each takes effect at most once.
   *
   * @return in the order of the commands; each fails with {@link LogException} only
   */
  List<CompletableFuture<Decision>> propose(List<Command> commands, Origin origin);

  /** Gives a part of its input to an attempt that runs with another member's worker. */
  CompletionStage<InputTaken> input(WorkerId worker, AttemptKey attempt, InputPart part);

  /** Asks another member, which leads, for its {@link Node#readIndex}. Does not block. */
  CompletionStage<Long> readIndex();

  default ClusterAdmin admin() {
    return new ClusterAdmin.Fixed(ClusterInfo.getDefaultInstance());
  }

  /** A run that this member's history lacks; may block. */
  Optional<Run> find(RunId run);

  /**
   * As {@link dev.signalbox.server.replica.ReplicatedState#list}, of a member whose history is
   * whole.
   */
  Optional<List<RunId>> list(RunQuery query);

  /** Counts on a server whose history is complete; false if none answers. May block. */
  default boolean count(RunFilter filter, RunTally into) {
    return false;
  }

  /** Of a server that is alone. */
  OtherMembers NONE =
      new OtherMembers() {
        @Override
        public List<CompletableFuture<Decision>> propose(List<Command> commands, Origin origin) {
          LogException opening =
              new LogException(LogException.Kind.NOT_LEADER, "the log is being opened");
          return commands.stream()
              .map(command -> CompletableFuture.<Decision>failedFuture(opening))
              .toList();
        }

        @Override
        public CompletionStage<InputTaken> input(
            WorkerId worker, AttemptKey attempt, InputPart part) {
          throw new IllegalStateException("there is no other member");
        }

        @Override
        public CompletionStage<Long> readIndex() {
          return CompletableFuture.failedStage(
              new LogException(LogException.Kind.NOT_LEADER, "the log is being opened"));
        }

        @Override
        public Optional<Run> find(RunId run) {
          return Optional.empty();
        }

        @Override
        public Optional<List<RunId>> list(RunQuery query) {
          return Optional.empty();
        }
      };
}
