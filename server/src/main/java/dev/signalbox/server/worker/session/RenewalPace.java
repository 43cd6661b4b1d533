package dev.signalbox.server.worker.session;

import com.google.common.collect.Comparators;
import dev.signalbox.server.raft.leader.RenewalInterval;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * When a worker next asks for a lease, and when it gives up on its server. Retries slow down with
 * the renewal interval, so that many workers do not overload a cluster that is electing a leader.
 * Times are those of {@code BootClock}. Thread-safe.
 */
final class RenewalPace {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private Duration wanted = RenewalInterval.SHORTEST;

  /** What remained of the last lease when it arrived; null before the first one. */
  private @Nullable Duration lease;

  private long progressNs;
  private long askedNs;

  /** The number of lease requests sent since the last lease was granted. */
  private int unanswered;

  RenewalPace(long nowNs) {
    progressNs = nowNs;
  }

  synchronized void asking(long nowNs) {
    askedNs = nowNs;
    unanswered++;
  }

  /** Records the server's renewal interval. Servers of earlier releases send 0. */
  synchronized void setServerInterval(long intervalMs) {
    wanted = Duration.ofMillis(Math.max(intervalMs, RenewalInterval.SHORTEST.toMillis()));
  }

  synchronized void leased(long endNs, long nowNs) {
    lease = Duration.ofNanos(endNs - nowNs);
    progressNs = nowNs;
    unanswered = 0;
  }

  /** Postpones {@link #timedOut}, because the lease arrives only after all assigned attempts. */
  synchronized void receiving(long nowNs) {
    progressNs = nowNs;
  }

  private Duration interval() {
    return lease == null ? wanted : RenewalInterval.within(wanted, lease);
  }

  /** How long to wait for the lease before asking again. */
  synchronized Duration retry() {
    // Retry sooner before the first lease, because the first request only registers the worker.
    return lease == null
        ? Comparators.min(RenewalInterval.SHORTEST, wanted.dividedBy(10).multipliedBy(unanswered))
        : Comparators.max(RenewalInterval.SHORTEST, interval().dividedBy(5));
  }

  /**
   * The time until the next request, after the wait of {@link #retry}.
   *
   * @param random 0 to 1; spreads out the requests of workers that have connected together
   */
  synchronized Duration remaining(long nowNs, double random) {
    long jitterNs = (long) (RenewalInterval.slack(interval()).toNanos() * random / 5);
    long remainingNs = interval().toNanos() - jitterNs - (nowNs - askedNs);
    return Duration.ofNanos(unanswered > 0 ? 0 : Math.max(0, remainingNs));
  }

  /** Whether the worker has had no lease for so long that it should try another server. */
  synchronized boolean timedOut(long nowNs) {
    Duration timeout = TIMEOUT.plus(RenewalInterval.slack(interval()).multipliedBy(2));
    Duration limit = lease == null ? timeout : Comparators.min(timeout, lease.dividedBy(2));
    return nowNs - progressNs >= limit.toNanos();
  }
}
