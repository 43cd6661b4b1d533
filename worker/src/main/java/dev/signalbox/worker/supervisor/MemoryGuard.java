package dev.signalbox.worker.supervisor;

import dev.signalbox.worker.posix.ContainerMemory;
import dev.signalbox.worker.posix.ProcessKiller;
import dev.signalbox.worker.posix.ProcessKiller.Family;
import dev.signalbox.worker.posix.ProcessMeter;
import dev.signalbox.worker.posix.ProcessTable.Proc;
import dev.signalbox.worker.posix.Timers;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Kills the largest attempt shortly before the container's memory is full, because the kernel would
 * kill the server or worker with it. Belongs to the loop's thread.
 */
final class MemoryGuard {
  private static final long MARGIN_BYTES_MAX = 256L << 20;

  /** An estimate of how fast a task can fill memory, which decides when to look again. */
  private static final long BYTES_PER_MS = 8L << 20;

  private static final long INTERVAL_MS_MIN = 5;
  private static final long INTERVAL_MS_MAX = 200;

  private final ContainerMemory memory;
  private final ProcessKiller killer;
  private final Timers timers;
  private final Collection<AttemptMeter> meters;
  private final long marginBytes;
  private boolean watching;

  /** {@code meters} is a live view of the running attempts. */
  MemoryGuard(
      ContainerMemory memory,
      ProcessKiller killer,
      Timers timers,
      Collection<AttemptMeter> meters) {
    this.memory = memory;
    this.killer = killer;
    this.timers = timers;
    this.meters = meters;
    this.marginBytes = Math.min(MARGIN_BYTES_MAX, memory.limitBytes() / 8);
  }

  /** Watches the memory until no attempt is left. */
  void watch() {
    if (!watching) {
      check();
    }
  }

  private void check() {
    watching = !meters.isEmpty();
    if (watching) {
      long spareBytes = memory.freeBytes(killer.table()) - marginBytes;
      // If an attempt is being killed already, its memory is about to become free.
      boolean found =
          spareBytes > 0 || meters.stream().anyMatch(AttemptMeter::hasViolation) || killLargest();
      long delayMs = Math.clamp(spareBytes / BYTES_PER_MS, INTERVAL_MS_MIN, INTERVAL_MS_MAX);
      timers.after(found ? delayMs : INTERVAL_MS_MAX, this::check);
    }
  }

  /** Returns false if no attempt is large enough to be the cause. */
  private boolean killLargest() {
    Map<Family, List<Proc>> members = killer.members();
    ProcessMeter processes = new ProcessMeter(killer.table());
    AttemptMeter largest = null;
    long largestBytes = marginBytes / 4;
    for (AttemptMeter meter : meters) {
      long bytes =
          members.getOrDefault(meter.family, List.of()).stream()
              .mapToLong(process -> processes.sample(process.pid()).anonymous())
              .sum();
      if (bytes > largestBytes) {
        largest = meter;
        largestBytes = bytes;
      }
    }
    if (largest != null) {
      killer.kill(largest.family);
      largest.filledContainer(largestBytes, memory.limitBytes());
    }
    return largest != null;
  }
}
