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
 * Until when each worker may go on without the leader. Only after that are its attempts given to
 * others: the worker counts from before it asked, the leader from after it answered, and adds a
 * margin. Soft state of one term; monotonic time.
 */
final class WorkerLeases {
  /** A worker that was silent for longer gets nothing new, though what it has may go on. */
  private static final long SILENT_NS_MAX = 3_000_000_000L;

  private final long leaseNs;

  /** When each was let go on last, by this leader or perhaps by the one before. */
  private final Map<WorkerId, Long> renewedNs =
      new TreeMap<>(Comparator.comparing(WorkerId::value));

  /** Until when a worker gets new attempts, if this leader has heard that it takes them. */
  private final Map<WorkerId, Long> readyUntilNs = new HashMap<>();

  /**
   * @param known every one of them may have been let go on by the leader before this one, just now
   */
  WorkerLeases(long leaseNs, Collection<WorkerId> known, long nowNs) {
    this.leaseNs = leaseNs;
    known.forEach(worker -> renewedNs.put(worker, nowNs));
  }

  /**
   * Lets a worker go on.
   *
   * @param takesNew whether it may get new attempts, too
   */
  void renew(WorkerId worker, boolean takesNew, long nowNs) {
    renew(worker, takesNew, nowNs, RenewalInterval.SHORTEST);
  }

  /** The same for a worker whose next renewal is due after the interval. */
  void renew(WorkerId worker, boolean takesNew, long nowNs, Duration interval) {
    renewedNs.put(worker, nowNs);
    if (takesNew) {
      readyUntilNs.put(worker, nowNs + SILENT_NS_MAX + RenewalInterval.slack(interval).toNanos());
    } else {
      readyUntilNs.remove(worker);
    }
  }

  /** The worker gets nothing new until its next renewal. */
  void signOff(WorkerId worker) {
    readyUntilNs.remove(worker);
  }

  /** For how long it has not been heard of; empty if it is not known. */
  OptionalLong silentNs(WorkerId worker, long nowNs) {
    Long sinceNs = renewedNs.get(worker);
    return sinceNs == null ? OptionalLong.empty() : OptionalLong.of(nowNs - sinceNs);
  }

  /** Who gets new attempts. */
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

  /** Those whose attempts have certainly ended; they are not told again. */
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

  /** For clocks that run unlike, and for the time that it takes to end a process. */
  static long withMarginNs(long leaseNs) {
    return leaseNs + leaseNs / 10 + 1_000_000_000L;
  }
}
