package dev.signalbox.server.raft.leader;

import java.util.function.LongSupplier;

/**
 * The node's clocks, given from outside.
 *
 * @param leader for the time in entries
 * @param monotonic for timeouts, and for the leader's wait until a lease has expired. It may stop
 *     while the machine is suspended, which only makes the leader wait longer.
 * @param boot for the deadline of a lease on this machine. It must count a suspend.
 */
public record NodeClock(LeaderClock leader, LongSupplier monotonic, LongSupplier boot) {

  public long nanos() {
    return monotonic.getAsLong();
  }

  /** The time that a lease counts from. Read it before asking for the lease. */
  public long leaseNanos() {
    return boot.getAsLong();
  }
}
