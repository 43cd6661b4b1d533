package dev.signalbox.server.service.common;

import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.ApiErrors;

/** Lets a handler write, and read its own write before it responds. */
public final class OwnWrites {
  private OwnWrites() {}

  /**
   * Blocks until this server has applied the caller's write, so that the response includes it. On a
   * timeout it reports an unknown outcome, because "unavailable" (SB-NODE-503) would invite the
   * client to repeat a write that has taken effect.
   */
  public static void await(ReplicatedState replica) {
    if (!replica.barrier().await()) {
      throw ApiErrors.outcomeUnknown();
    }
  }

  /** Blocks until the command is decided, and throws if it is rejected. */
  public static Decision propose(Proposals proposals, Command command) {
    Decision decision = proposals.propose(command).toCompletableFuture().join();
    if (decision instanceof Decision.Rejected rejected) {
      throw ApiErrors.rejected(rejected);
    }
    return decision;
  }
}
