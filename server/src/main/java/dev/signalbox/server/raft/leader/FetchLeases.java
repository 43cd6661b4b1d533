package dev.signalbox.server.raft.leader;

import dev.signalbox.core.run.RunId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks runs that must be cancelled when their client stops polling them. Each poll renews the
 * run's lease. Leases use monotonic time and are not replicated. A new leader restarts them all, so
 * that downtime cancels no run.
 */
final class FetchLeases {
  private record Due(long atNs, RunId run) {}

  private static final class Lease {
    private final long timeoutNs;
    private volatile long renewedNs;
    private Due due;

    private Lease(RunId run, long timeoutNs, long nowNs) {
      this.timeoutNs = timeoutNs;
      this.renewedNs = nowNs;
      this.due = new Due(nowNs + timeoutNs, run);
    }
  }

  private final ConcurrentHashMap<RunId, Lease> leases = new ConcurrentHashMap<>();
  // Deadlines in order. A renewed lease is reinserted only when its old deadline is reached.
  private final TreeSet<Due> due =
      new TreeSet<>(Comparator.comparingLong(Due::atNs).thenComparing(Due::run));

  synchronized void begin(RunId run, long timeoutMs, long nowNs) {
    Lease lease = new Lease(run, timeoutMs * 1_000_000, nowNs);
    if (leases.putIfAbsent(run, lease) == null) {
      due.add(lease.due);
    }
  }

  void renew(RunId run, long nowNs) {
    Lease lease = leases.get(run);
    if (lease != null) {
      lease.renewedNs = nowNs;
    }
  }

  synchronized void end(RunId run) {
    Lease lease = leases.remove(run);
    if (lease != null) {
      due.remove(lease.due);
    }
  }

  /** Returns the runs whose lease has expired. Each is returned only once. */
  synchronized List<RunId> expired(long nowNs) {
    List<RunId> expired = new ArrayList<>();
    while (!due.isEmpty() && due.first().atNs - nowNs <= 0) {
      Due first = due.removeFirst();
      Lease lease = leases.get(first.run);
      if (lease == null) {
        throw new IllegalStateException("a lease that has ended is due: " + first.run);
      }
      long endNs = lease.renewedNs + lease.timeoutNs;
      if (endNs - nowNs > 0) {
        lease.due = new Due(endNs, first.run);
        due.add(lease.due);
      } else {
        leases.remove(first.run);
        expired.add(first.run);
      }
    }
    return expired;
  }
}
