package dev.signalbox.server.raft.log.ratis;

/** Counts what has been applied since the last snapshot and says when the next is due. */
final class SnapshotTrigger {
  private final RatisConfig.Snapshots limits;
  private final boolean manySegments;
  private final SnapshotTrigger.Clock clock;

  private long entries;
  private long bytes;
  private boolean writing;
  private boolean segmentsDone;
  private long notBeforeNs;

  /** Nanoseconds of no particular origin. */
  interface Clock {
    long nanoTime();
  }

  static final long RETRY_AFTER_NS = 10_000_000_000L;

  SnapshotTrigger(RatisConfig.Snapshots limits, boolean manySegments, Clock clock) {
    this.limits = limits;
    this.manySegments = manySegments;
    this.clock = clock;
    this.notBeforeNs = clock.nanoTime();
  }

  synchronized void restored() {
    entries = 0;
    bytes = 0;
  }

  /** Counts an entry; true if a snapshot is due. */
  synchronized boolean applied(long entryBytes) {
    entries++;
    bytes += entryBytes;
    boolean due =
        entries >= limits.entriesMax()
            || bytes >= limits.bytesMax()
            || (manySegments && !segmentsDone);
    return due && !writing && clock.nanoTime() - notBeforeNs >= 0;
  }

  /** The state has been copied for a snapshot. */
  synchronized void begin() {
    writing = true;
    entries = 0;
    bytes = 0;
  }

  synchronized void written() {
    writing = false;
    segmentsDone = true;
  }

  /** The next try is not before a while, and then with the next entry. */
  synchronized void failed() {
    writing = false;
    entries = limits.entriesMax();
    notBeforeNs = clock.nanoTime() + RETRY_AFTER_NS;
  }
}
