package dev.signalbox.server.raft.leader;

import dev.signalbox.core.run.WorkerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Tracks on the leader when each worker's lease expires, after which its task attempts may be
 * reassigned. The lease always expires on the worker first: it counts from before its request,
 * while the leader counts from its response and adds a margin. Uses monotonic time, is not
 * replicated, and lasts one Raft term.
 */
final class WorkerLeases {
  /** A worker that is silent for this long gets no new attempts, but keeps its running ones. */
  private static final long SILENT_NS_MAX = 3_000_000_000L;

  private final long leaseNs;

  /** The time of each worker's latest renewal, by this leader or possibly the previous one. */
  private final Map<WorkerId, Long> renewedNs =
      new TreeMap<>(Comparator.comparing(WorkerId::value));

  /** Until when each worker that has asked this leader for new attempts may get them. */
  private final Map<WorkerId, Long> readyUntilNs = new HashMap<>();

  /** Assumes that the previous leader has just renewed the leases of the {@code known} workers. */
  WorkerLeases(long leaseNs, Collection<WorkerId> known, long nowNs) {
    this.leaseNs = leaseNs;
    known.forEach(worker -> renewedNs.put(worker, nowNs));
  }

  void renew(WorkerId worker, boolean takesNew, long nowNs) {
    renew(worker, takesNew, nowNs, RenewalInterval.SHORTEST);
  }

  /** Renews the lease of a worker whose next renewal is due after the interval. */
  void renew(WorkerId worker, boolean takesNew, long nowNs, Duration interval) {
    renewedNs.put(worker, nowNs);
    if (takesNew) {
      readyUntilNs.put(worker, nowNs + SILENT_NS_MAX + RenewalInterval.slack(interval).toNanos());
    } else {
      readyUntilNs.remove(worker);
    }
  }

  /** The worker gets no new attempts until its next renewal. */
  void signOff(WorkerId worker) {
    readyUntilNs.remove(worker);
  }

  /** The time since the worker's last renewal; empty if the worker is unknown. */
  OptionalLong silentNs(WorkerId worker, long nowNs) {
    Long sinceNs = renewedNs.get(worker);
    return sinceNs == null ? OptionalLong.empty() : OptionalLong.of(nowNs - sinceNs);
  }

  /** The workers that may get new attempts. */
  List<WorkerId> working(long nowNs) {
    List<WorkerId> working = new ArrayList<>();
    for (WorkerId worker : renewedNs.keySet()) {
      Long untilNs = readyUntilNs.get(worker);
      if (untilNs != null && nowNs - untilNs <= 0) {
        working.add(worker);
      }
    }
    return working;
  }

  /** Removes and returns the workers whose leases, and so their attempts, have certainly ended. */
  List<WorkerId> over(long nowNs) {
    List<WorkerId> over = new ArrayList<>();
    renewedNs.forEach(
        (worker, sinceNs) -> {
          if (nowNs - sinceNs > withMarginNs(leaseNs)) {
            over.add(worker);
          }
        });
    over.forEach(renewedNs::remove);
    over.forEach(readyUntilNs::remove);
    return over;
  }

  /** Adds a margin for clock drift and for the time needed to kill a process. */
  static long withMarginNs(long leaseNs) {
    return leaseNs + leaseNs / 10 + 1_000_000_000L;
  }
}
