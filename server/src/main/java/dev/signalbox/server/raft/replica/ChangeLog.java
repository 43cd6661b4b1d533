package dev.signalbox.server.raft.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The latest visible changes of the state, by log index. All servers derive the same changes from
 * the log, so a reader can resume on any of them. Thread-safe.
 */
public final class ChangeLog {
  /** How many changes are buffered. A reader that falls further behind must reload everything. */
  static final int CHANGES_MAX = 32_768;

  /**
   * The changes after an index, oldest first.
   *
   * @param index the last entry applied here; may be lower than the requested index
   * @param complete false if some changes were discarded, in which case the list is empty
   */
  public record Slice(long index, boolean complete, List<StateChange> changes) {}

  private final int capacity;
  private final ArrayDeque<StateChange> changes = new ArrayDeque<>();
  private final Set<Wakeups.Waiter> waiting = new HashSet<>();
  private int readers;
  private long index;

  /** All changes after this entry are in the buffer. */
  private long completeAfter;

  public ChangeLog() {
    this(CHANGES_MAX);
  }

  public ChangeLog(int capacity) {
    this.capacity = capacity;
  }

  /** Adds the changes of an entry, once readers can see them. A replayed entry is ignored. */
  public synchronized void append(long entry, List<StateChange> ofEntry) {
    if (entry <= index) {
      return;
    }
    index = entry;
    for (StateChange change : ofEntry) {
      if (changes.size() == capacity) {
        completeAfter = changes.removeFirst().index();
      }
      changes.addLast(change);
    }
    if (!ofEntry.isEmpty()) {
      wake();
    }
  }

  /**
   * Discards the buffered changes, because the state was restored from a snapshot at this index.
   */
  public synchronized void skipTo(long entry) {
    if (entry > index) {
      index = entry;
      completeAfter = entry;
      changes.clear();
      wake();
    }
  }

  private void wake() {
    if (!waiting.isEmpty()) {
      waiting.forEach(Wakeups.Waiter::wake);
      waiting.clear();
    }
  }

  public synchronized long index() {
    return index;
  }

  public synchronized boolean hasReaders() {
    return readers > 0;
  }

  /** Starts reading. The waiter is woken by the first change after each read. */
  public synchronized Reader open(Wakeups.Waiter waiter) {
    readers++;
    return new Reader(waiter);
  }

  public final class Reader implements AutoCloseable {
    private final Wakeups.Waiter waiter;

    private Reader(Wakeups.Waiter waiter) {
      this.waiter = waiter;
    }

    /** Only copies references, because the apply thread needs the same lock. */
    public Slice after(long entry) {
      synchronized (ChangeLog.this) {
        waiting.add(waiter);
        if (entry < completeAfter) {
          return new Slice(index, false, List.of());
        }
        List<StateChange> found = new ArrayList<>();
        for (StateChange change : changes.reversed()) {
          if (change.index() <= entry) {
            break;
          }
          found.add(change);
        }
        return new Slice(index, true, found.reversed());
      }
    }

    @Override
    public void close() {
      synchronized (ChangeLog.this) {
        waiting.remove(waiter);
        readers--;
      }
    }
  }
}
