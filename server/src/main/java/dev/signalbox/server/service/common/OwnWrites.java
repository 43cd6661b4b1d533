package dev.signalbox.server.service.common;

import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.ApiErrors;

/** Lets a handler read its own write before it responds. */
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
}
