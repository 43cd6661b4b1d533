package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.server.raft.log.DiskGate;
import dev.signalbox.server.raft.log.ratis.StateMachineBridge.StateCopy;
import dev.signalbox.worker.background.Scheduler;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes snapshots one at a time on a background thread, and purges the log after each. */
final class Snapshotter {
  private static final Logger LOG = LoggerFactory.getLogger(Snapshotter.class);

  /** Limits how long a stalled disk delays a shutdown. The log still has every entry. */
  private static final long CLOSE_WAIT_SECONDS = 60;

  private final SnapshotStore store;
  private final DiskGate gate;
  private final ScheduledThreadPoolExecutor thread = new Scheduler("log-snapshot");

  Snapshotter(SnapshotStore store, DiskGate gate) {
    this.store = store;
    this.gate = gate;
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  void writeLater(RatisMember node, StateCopy copy) {
    schedule(() -> write(node, copy), 0);
  }

  /** See {@link RatisLog#requestSnapshot}. */
  void request(RatisMember node) {
    schedule(() -> writeRequested(node), 0);
  }

  /** Stops the server from applying entries, and queues a snapshot of its final state. */
  void writeFinal(RatisMember node) {
    try {
      node.bridge().copyFinalState().ifPresent(copy -> writeLater(node, copy));
    } catch (RuntimeException e) {
      LOG.warn("event=snapshot_failed", e);
    }
  }

  private void writeRequested(RatisMember node) {
    boolean written = false;
    try {
      // copyState() waits for the entry being applied, so the snapshot includes it.
      written = node.bridge().copyState().map(copy -> write(node, copy)).orElse(true);
    } catch (RuntimeException e) {
      LOG.warn("event=snapshot_failed retrying=later", e);
    }
    if (!written) {
      schedule(() -> writeRequested(node), SnapshotTrigger.RETRY_AFTER_NS);
    } else if (!node.bridge().detached()) {
      node.purge(store.latestIndex());
    }
  }

  /** Returns whether the store now has this snapshot or a newer one. */
  private boolean write(RatisMember node, StateCopy copy) {
    SnapshotTrigger trigger = node.bridge().trigger();
    long index = copy.at().getIndex();
    if (index <= store.latestIndex()) {
      trigger.written();
      return true;
    }
    // Estimate the size from the last snapshot. Filling the disk would stop the log.
    if (!gate.fits(store.latestBytes() * 3 / 2)) {
      LOG.warn("event=snapshot_put_off index={} reason=disk_space", index);
      trigger.failed();
      return false;
    }
    try {
      long startNs = System.nanoTime();
      long purgeIndex = store.write(copy.at(), copy.writer());
      trigger.written();
      LOG.info(
          "event=snapshot_written index={} ms={} purge_to={}",
          index,
          (System.nanoTime() - startNs) / 1_000_000,
          purgeIndex);
      node.purge(purgeIndex);
      if (trigger.isDue()) {
        node.bridge().copyState().ifPresent(next -> writeLater(node, next));
      }
      return true;
    } catch (IOException | RuntimeException e) {
      LOG.warn("event=snapshot_failed index={} retrying=later", index, e);
      trigger.failed();
      return false;
    }
  }

  private void schedule(Runnable task, long delayNs) {
    try {
      var _ = thread.schedule(task, delayNs, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      LOG.debug("event=snapshot_skipped reason=closed");
    }
  }

  /** Waits for queued snapshots and cancels retries. */
  void close() {
    thread.shutdown();
    try {
      long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_WAIT_SECONDS);
      while (!thread.awaitTermination(100, TimeUnit.MILLISECONDS)) {
        // Gives up on a full disk, because the snapshot waits for the history's flush.
        if (!gate.fits(0) || System.nanoTime() - deadlineNs > 0) {
          LOG.warn("event=snapshot_abandoned");
          thread.shutdownNow();
          return;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
