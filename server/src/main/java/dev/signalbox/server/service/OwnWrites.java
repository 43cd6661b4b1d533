package dev.signalbox.server.service;

import dev.signalbox.server.access.Refusals;
import dev.signalbox.server.replica.ReplicatedState;

/** For a handler whose response shows the result of its own command. */
final class OwnWrites {
  private OwnWrites() {}

  /**
   * Blocks until this server has applied the command. Otherwise the response would be stale, and
   * SB-NODE-503 would invite the client to repeat a write that has taken effect.
   */
  static void await(ReplicatedState replica) {
    if (!replica.barrier().await()) {
      throw Refusals.outcomeUnknown();
    }
  }
}
