package dev.signalbox.server.raft.log;

import java.io.IOException;

/** The transport for Raft messages between members. */
@FunctionalInterface
public interface MemberCalls {
  /** The transport for a single-member group. Every call fails. */
  MemberCalls NONE =
      (address, request) -> {
        throw new IOException("this log has no way to reach " + address);
      };

  /**
   * Calls another member and waits for its response.
   *
   * @param address the member's host:port
   * @param request passed to that member's {@link Group#receive}
   * @throws IOException if no response arrives within the timeout
   */
  byte[] call(String address, byte[] request) throws IOException;
}
