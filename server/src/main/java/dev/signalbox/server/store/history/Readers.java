package dev.signalbox.server.store.history;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An LRU pool of read connections. Callers wait while all connections are in use. A native call
 * pins its carrier thread, so calls must be short.
 */
final class Readers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Readers.class);

  private final Segments segments;
  private final int readersMax;
  private final Semaphore inUse;

  /** Least recently used first. */
  private final Deque<Idle> idle = new ArrayDeque<>();

  private boolean closed;

  Readers(Segments segments, int readersMax) {
    this.segments = segments;
    this.readersMax = readersMax;
    this.inUse = new Semaphore(readersMax);
  }

  /** Identifies a connection's file. Sealed (read-only) segments are opened in another mode. */
  record Key(long number, boolean sealed) {}

  private record Idle(Key key, SegmentReader reader) {}

  interface Read<T> {
    T from(SegmentReader reader) throws SQLException;
  }

  /** Returns {@code gone} if the segment has been deleted in the meantime. */
  <T> T read(Key key, T gone, Read<T> read) throws SQLException {
    inUse.acquireUninterruptibly();
    try {
      SegmentReader reader = borrow(key);
      if (reader == null) {
        return gone;
      }
      boolean good = false;
      try {
        T answer = read.from(reader);
        good = true;
        return answer;
      } finally {
        release(key, reader, good);
      }
    } finally {
      inUse.release();
    }
  }

  private @Nullable SegmentReader borrow(Key key) throws SQLException {
    synchronized (this) {
      for (Iterator<Idle> each = idle.descendingIterator(); each.hasNext(); ) {
        Idle next = each.next();
        if (next.key.equals(key)) {
          each.remove();
          return next.reader;
        }
      }
    }
    Path file = segments.file(key.number);
    try {
      return new SegmentReader(key.sealed ? Sqlite.sealedReader(file) : Sqlite.liveReader(file));
    } catch (SQLException e) {
      if (!Files.exists(file) && !current(key)) {
        return null;
      }
      throw e;
    }
  }

  private void release(Key key, SegmentReader reader, boolean good) {
    SegmentReader excess = null;
    synchronized (this) {
      if (!good || closed || !current(key)) {
        excess = reader;
      } else {
        idle.addLast(new Idle(key, reader));
        if (idle.size() > readersMax) {
          excess = idle.removeFirst().reader;
        }
      }
    }
    if (excess != null) {
      close(excess);
    }
  }

  private boolean current(Key key) {
    Segments.View view = segments.view();
    return key.sealed
        ? view.catalog().sealed().stream().anyMatch(each -> each.number() == key.number)
        : view.open() == key.number;
  }

  /** Closes idle connections to segments that have become read-only or were deleted. */
  void retire() {
    Deque<Idle> old = new ArrayDeque<>();
    synchronized (this) {
      for (Iterator<Idle> each = idle.iterator(); each.hasNext(); ) {
        Idle next = each.next();
        if (closed || !current(next.key)) {
          each.remove();
          old.add(next);
        }
      }
    }
    old.forEach(each -> close(each.reader));
  }

  private static void close(SegmentReader reader) {
    try {
      reader.close();
    } catch (SQLException e) {
      LOG.warn("a history reader did not close", e);
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    retire();
  }
}
