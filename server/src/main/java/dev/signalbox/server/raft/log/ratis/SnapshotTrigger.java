package dev.signalbox.server.raft.log.ratis;

import java.util.function.LongSupplier;

/** Counts what has been applied since the last snapshot and says when the next is due. */
final class SnapshotTrigger {
  private final RatisConfig.Snapshots limits;
  private final boolean manySegments;
  private final LongSupplier nanoClock;

  private long entries;
  private long bytes;
  private long applyNs;
  private boolean writing;
  private boolean segmentsDone;
  private long notBeforeNs;

  static final long RETRY_AFTER_NS = 10_000_000_000L;

  /**
   * A snapshot is due once applying entries has taken this long in total, which bounds the replay
   * time after a crash. Limits on the count and size of entries do not, because one small entry can
   * update many jobs.
   */
  static final long APPLY_MAX_NS = 10_000_000_000L;

  SnapshotTrigger(RatisConfig.Snapshots limits, boolean manySegments, LongSupplier nanoClock) {
    this.limits = limits;
    this.manySegments = manySegments;
    this.nanoClock = nanoClock;
    this.notBeforeNs = nanoClock.getAsLong();
  }

  synchronized void reset() {
    entries = 0;
    bytes = 0;
    applyNs = 0;
  }

  /** Counts an entry; true if a snapshot is due. */
  synchronized boolean applied(long entryBytes, long elapsedNs) {
    entries++;
    bytes += entryBytes;
    applyNs += elapsedNs;
    return isDue();
  }

  /** False while a snapshot is being written, so the writer asks again when it is done. */
  synchronized boolean isDue() {
    boolean due =
        entries >= limits.entriesMax()
            || bytes >= limits.bytesMax()
            || applyNs >= APPLY_MAX_NS
            || (manySegments && !segmentsDone);
    return due && !writing && nanoClock.getAsLong() - notBeforeNs >= 0;
  }

  /** The state has been copied for a snapshot. */
  synchronized void begin() {
    writing = true;
    reset();
  }

  synchronized void written() {
    writing = false;
    segmentsDone = true;
  }

  /** Makes the snapshot due again with the first entry after the retry delay. */
  synchronized void failed() {
    writing = false;
    entries = limits.entriesMax();
    notBeforeNs = nanoClock.getAsLong() + RETRY_AFTER_NS;
  }
}
