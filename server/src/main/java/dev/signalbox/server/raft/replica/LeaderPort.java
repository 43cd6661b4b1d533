package dev.signalbox.server.raft.replica;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.server.raft.log.Log.Origin;
import dev.signalbox.server.raft.log.LogException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** How a follower reaches the leader. The cluster layer and the simulator implement it. */
public interface LeaderPort extends Forwarder.Transport {
  /** The port for a single server. Each server process needs a different sender id. */
  static LeaderPort none(long senderId) {
    return new LeaderPort() {
      @Override
      public long senderId() {
        return senderId;
      }

      @Override
      public List<CompletableFuture<Decision>> send(List<Command> commands, Origin origin) {
        return Collections.nCopies(commands.size(), noLeader());
      }

      @Override
      public CompletionStage<Long> readIndex(FeatureLevel level) {
        return noLeader();
      }
    };
  }

  /** Draws the random number that identifies this process as a sender. Called once. */
  long senderId();

  /** Asks the leader for its {@link Replica#readIndex}. Does not block. */
  CompletionStage<Long> readIndex(FeatureLevel level);

  static <T> CompletableFuture<T> noLeader() {
    return CompletableFuture.failedFuture(
        new LogException(LogException.Kind.NOT_LEADER, "the cluster has no leader"));
  }
}
