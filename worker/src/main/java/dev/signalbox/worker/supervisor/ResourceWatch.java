package dev.signalbox.worker.supervisor;

import dev.signalbox.core.run.Outcome;
import dev.signalbox.worker.posix.Cgroup;
import dev.signalbox.worker.posix.ContainerMemory;
import dev.signalbox.worker.posix.ProcessKiller;
import dev.signalbox.worker.posix.ProcessKiller.Family;
import dev.signalbox.worker.posix.ProcessMeter;
import dev.signalbox.worker.posix.ProcessTable.Proc;
import dev.signalbox.worker.posix.Timers;
import dev.signalbox.worker.supervisor.protocol.Message.Order;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Samples the running attempts, and kills those that exceed their limits. Belongs to the loop's
 * thread.
 *
 * <p>The time between an attempt's samples grows with its age, up to a second. One scan of all
 * processes serves every attempt, and scans pause so that they take a bounded share of a core.
 */
final class ResourceWatch {
  private static final long NS_PER_MS = 1_000_000;
  private static final long FIRST_MS = 20;

  /** Below this age, only an attempt's main process is sampled, without scanning /proc. */
  private static final long SCAN_AGE_MS = 100;

  /** Below this age, an attempt's main process is also sampled between scans of /proc. */
  private static final long SHORT_AGE_MS = 2_000;

  private static final long LIMITED_MS = 100;
  private static final long UNLIMITED_MS = 1_000;

  /** The pause after a scan, as a multiple of its duration, with and without limits to enforce. */
  private static final int LIMITED_PAUSE = 10;

  private static final int UNLIMITED_PAUSE = 50;

  /** A margin on the supervisor's peak memory, as the kernel's RSS counters are approximate. */
  private static final long COUNTER_ERROR_BYTES = 2 << 20;

  private static final int REMOVALS_MAX = 50;

  private final ProcessKiller killer;
  private final ProcessMeter processes;
  private final Timers timers;
  private final BlockingThreads blocking;
  private final Map<SupervisedAttempt, AttemptMeter> meters = new LinkedHashMap<>();
  private final Optional<MemoryGuard> guard;
  private long scannedNs = System.nanoTime();
  private long scanTookNs;
  private long ownPeakBytes;

  /** When the pending timer fires; null if there is none. */
  private @Nullable Long tickNs;

  ResourceWatch(ProcessKiller killer, Timers timers, BlockingThreads blocking) {
    this.killer = killer;
    this.processes = new ProcessMeter(killer.table());
    this.timers = timers;
    this.blocking = blocking;
    this.guard =
        ContainerMemory.find()
            .map(memory -> new MemoryGuard(memory, killer, timers, meters.values()));
  }

  void add(SupervisedAttempt attempt, Order order, @Nullable Cgroup cgroup) {
    meters.put(
        attempt,
        new AttemptMeter(processes, attempt.family, order.resources(), cgroup, attempt.uses > 1));
    tickIn(FIRST_MS);
    guard.ifPresent(MemoryGuard::watch);
  }

  void runnerAnswered(SupervisedAttempt attempt) {
    AttemptMeter meter = meters.get(attempt);
    if (meter != null) {
      meter.runnerAnswered();
    }
  }

  /** Adds the measured usage to the outcome, after all of the attempt's processes have ended. */
  Outcome finish(SupervisedAttempt attempt, Outcome outcome) {
    AttemptMeter meter = meters.remove(attempt);
    if (meter == null) {
      return outcome;
    }
    meter.checkCgroup();
    Outcome measured = meter.applyTo(outcome, inheritedBytes(attempt.family));
    if (meter.cgroup != null) {
      remove(meter.cgroup, REMOVALS_MAX);
    }
    return measured;
  }

  /** The supervisor's peak memory, which children inherit. Reread only if an attempt exceeds it. */
  private long inheritedBytes(Family family) {
    if (family.collected.peakMemoryBytes() > ownPeakBytes) {
      int self = (int) ProcessHandle.current().pid();
      ownPeakBytes = processes.sample(self).peak() + COUNTER_ERROR_BYTES;
    }
    return ownPeakBytes;
  }

  private void remove(Cgroup cgroup, int tries) {
    blocking.submit(
        _ ->
            cgroup.remove() || tries == 0
                ? () -> {}
                : () -> timers.after(LIMITED_MS, () -> remove(cgroup, tries - 1)));
  }

  private void tickIn(long delayMs) {
    long atNs = System.nanoTime() + delayMs * NS_PER_MS;
    if (tickNs == null || atNs - tickNs < 0) {
      tickNs = atNs;
      timers.after(delayMs, () -> tick(atNs));
    }
  }

  private void tick(long atNs) {
    if (tickNs == null || tickNs != atNs) {
      return;
    }
    tickNs = null;
    long nowNs = System.nanoTime();
    if (meters.values().stream().anyMatch(meter -> wantsScan(meter, nowNs))) {
      scan(nowNs);
    }
    long nextMs = UNLIMITED_MS;
    for (AttemptMeter meter : meters.values()) {
      if (ageMs(meter, nowNs) < SHORT_AGE_MS && meter.dueNs - nowNs <= 0) {
        meter.sample(List.of(meter.family.leader));
        // Leave an older attempt due, so that the next /proc scan samples all its processes.
        meter.dueNs =
            ageMs(meter, nowNs) < SCAN_AGE_MS
                ? nowNs + intervalMs(meter, nowNs) * NS_PER_MS
                : meter.dueNs;
      }
      meter.checkCgroup();
      if (meter.hasViolation()) {
        killer.kill(meter.family);
      }
      nextMs = Math.min(nextMs, intervalMs(meter, nowNs));
      nextMs = meter.cgroup == null ? nextMs : Math.min(nextMs, LIMITED_MS);
    }
    if (!meters.isEmpty()) {
      tickIn(nextMs);
    }
  }

  private boolean wantsScan(AttemptMeter meter, long nowNs) {
    int pause = meter.needsSamples() ? LIMITED_PAUSE : UNLIMITED_PAUSE;
    return ageMs(meter, nowNs) >= SCAN_AGE_MS
        && meter.dueNs - nowNs <= 0
        && nowNs - scannedNs >= Math.min(pause * scanTookNs, pause * LIMITED_MS * NS_PER_MS);
  }

  private void scan(long nowNs) {
    Map<Family, List<Proc>> members = killer.members();
    for (AttemptMeter meter : meters.values()) {
      if (meter.dueNs - nowNs <= 0 && !meter.hasViolation()) {
        meter.sample(
            members.getOrDefault(meter.family, List.of()).stream().map(Proc::pid).toList());
        meter.dueNs = nowNs + intervalMs(meter, nowNs) * NS_PER_MS;
      }
    }
    scannedNs = System.nanoTime();
    scanTookNs = scannedNs - nowNs;
  }

  private static long ageMs(AttemptMeter meter, long nowNs) {
    return (nowNs - meter.startedNs) / NS_PER_MS;
  }

  private static long intervalMs(AttemptMeter meter, long nowNs) {
    long longest = meter.needsSamples() ? LIMITED_MS : UNLIMITED_MS;
    return Math.clamp(ageMs(meter, nowNs) / 2, FIRST_MS, longest);
  }
}
