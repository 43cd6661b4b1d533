package dev.signalbox.server.raft.leader;

import java.util.function.LongSupplier;

/**
 * The server's injected clocks.
 *
 * @param leader for the time in log entries
 * @param monotonic for timeouts, and for the leader's wait until a lease has expired. It may stop
 *     while the machine is suspended, which only makes the leader wait longer.
 * @param boot for the deadline of a lease on this machine. It must include time spent suspended.
 */
public record ServerClocks(LeaderClock leader, LongSupplier monotonic, LongSupplier boot) {

  public long nanos() {
    return monotonic.getAsLong();
  }

  /** The time that a lease counts from. Read it before asking for the lease. */
  public long leaseNanos() {
    return boot.getAsLong();
  }
}
