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

  /** Calls {@link Group#receive} at a host:port, and waits. Throws on a timeout. */
  byte[] call(String address, byte[] request) throws IOException;
}
