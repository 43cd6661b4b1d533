package dev.signalbox.server.raft.leader;

import com.google.common.collect.Comparators;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.state.State;
import java.time.Duration;

/**
 * How often separate workers renew their leases. The interval grows with the number of workers, so
 * that the servers' load does not. Every server derives it from the state.
 */
public final class RenewalInterval {
  /** Used by small clusters, workers embedded in servers, and earlier releases. */
  public static final Duration SHORTEST = Duration.ofMillis(500);

  /** The longest interval. A hung worker keeps receiving new tasks for about this long. */
  private static final Duration LONGEST = Duration.ofSeconds(5);

  private static final int RENEWALS_PER_SECOND = 200;
  private static final int RENEWALS_PER_LEASE_MIN = 6;

  private RenewalInterval() {}

  /** May be called by any thread. */
  public static Duration of(State state) {
    if (!state.level().has(Feature.LARGE_CLUSTERS)) {
      return SHORTEST;
    }
    Duration wanted = Duration.ofSeconds(state.workers().size()).dividedBy(RENEWALS_PER_SECOND);
    return within(wanted, Duration.ofMillis(state.readyQueues().policy().leaseMs()));
  }

  /** Clamps the wanted renewal interval to a range that is safe for the lease duration. */
  public static Duration within(Duration wanted, Duration lease) {
    Duration longest = Comparators.min(LONGEST, lease.dividedBy(RENEWALS_PER_LEASE_MIN));
    return Comparators.max(SHORTEST, Comparators.min(wanted, longest));
  }

  /** The time to add to a worker timeout that assumes the shortest renewal interval. */
  public static Duration slack(Duration interval) {
    return interval.minus(SHORTEST);
  }
}
