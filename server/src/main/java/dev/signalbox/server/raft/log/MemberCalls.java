package dev.signalbox.server.raft.log;

import java.io.IOException;

/** Carries what the logs of a group say to each other. */
@FunctionalInterface
public interface MemberCalls {
  /** Of a log that has no others to talk to. */
  MemberCalls NONE =
      (address, request) -> {
        throw new IOException("this log has no way to reach " + address);
      };

  /**
   * Calls another member and waits for its answer.
   *
   * @param address where it listens, host:port
   * @param request for {@link Group#receive} there
   * @throws IOException if there is no answer within a time in which another call is better made
   */
  byte[] call(String address, byte[] request) throws IOException;
}
