package dev.signalbox.server.store.history;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.signalbox.core.backoff.Backoff;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.raft.search.RunSet;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The history's writer thread and its queue. A run stays readable in memory until it is committed.
 * If the disk is full, the writer retries until there is space.
 */
final class HistoryWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryWriter.class);
  private static final int BATCH_RUNS_MAX = 5_000;
  private static final long BATCH_BYTES_MAX = 16L * 1024 * 1024;
  private static final long RETRY_MS_MIN = 50;
  private static final long RETRY_MS_MAX = 2_000;
  private static final long CLOSE_MS_MAX = 5_000;

  private final Segments segments;
  private final Readers readers;
  private final HistoryConfig config;
  private final Thread thread;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final ConcurrentNavigableMap<Long, FinishedRun> pending = new ConcurrentSkipListMap<>();
  private final Deque<Entry> queue = new ArrayDeque<>();
  private final Deque<Task<?>> tasks = new ArrayDeque<>();
  private long pendingBytes;
  private int pendingRuns;
  private long appendedIndex;
  private int flushing;
  private volatile boolean closed;

  private volatile long durableIndex;
  private volatile long openRuns;
  private volatile @Nullable String problem;

  /** The segment being written. Only the writer thread uses it after start-up. */
  private @Nullable OpenSegment open;

  /** Held while the open segment changes, and taken before {@link #lock}. */
  private final ReentrantLock writing = new ReentrantLock();

  /** Indexes the committed runs of the open segment. Null until a query needs it. */
  private @Nullable OpenIndex openIndex;

  private record Entry(long index, List<FinishedRun> runs, long bytes) {}

  private record Task<T>(Callable<T> work, CompletableFuture<T> done) {
    void run() {
      try {
        done.complete(work.call());
      } catch (Exception e) {
        done.completeExceptionally(e);
      }
    }
  }

  HistoryWriter(Segments segments, Readers readers, HistoryConfig config, OpenSegment open) {
    this.segments = segments;
    this.readers = readers;
    this.config = config;
    this.open = open;
    this.durableIndex = open.index();
    this.appendedIndex = open.index();
    this.openRuns = open.runs();
    this.thread = Thread.ofPlatform().name("history-writer").daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  void append(long index, List<FinishedRun> runs) {
    long bytes = runs.stream().mapToLong(FinishedRun::bytes).sum();
    lock.lock();
    try {
      if (index <= appendedIndex) {
        return;
      }
      while (!closed && !fits(runs.size(), bytes)) {
        changed.awaitUninterruptibly();
      }
      if (closed) {
        throw new IllegalStateException("the history is closed");
      }
      appendedIndex = index;
      queue.add(new Entry(index, List.copyOf(runs), bytes));
      pendingRuns += runs.size();
      pendingBytes += bytes;
      for (FinishedRun run : runs) {
        pending.put(run.id(), run);
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  // Whether the queue has room. An empty queue accepts an entry of any size.
  private boolean fits(int runs, long bytes) {
    return pendingRuns == 0
        || (pendingRuns + runs <= config.pendingRunsMax()
            && pendingBytes + bytes <= config.pendingBytesMax());
  }

  ConcurrentNavigableMap<Long, FinishedRun> pending() {
    return pending;
  }

  /** The first call reads the open segment, and pauses the writer meanwhile. */
  RunSet snapshot(LongFunction<List<RunRow>> rowsOfSegment, SealedIndexes indexes) {
    while (true) {
      List<RunSet> parts;
      List<FinishedRun> waiting;
      Catalog catalog;
      lock.lock();
      try {
        parts = openIndex == null ? null : openIndex.parts();
        waiting = List.copyOf(pending.values());
        catalog = segments.view().catalog();
      } finally {
        lock.unlock();
      }
      if (parts != null) {
        parts.addFirst(RunSet.of(waiting.stream().map(RunSummaries::row).toList()));
        return new HistorySnapshot(parts, catalog, indexes);
      }
      loadOpenIndex(rowsOfSegment);
    }
  }

  private void loadOpenIndex(LongFunction<List<RunRow>> rowsOfSegment) {
    writing.lock();
    try {
      if (openIndex == null) {
        long number = segments.view().open();
        OpenIndex index = new OpenIndex();
        List<RunRow> rows = number < 0 ? List.of() : rowsOfSegment.apply(number);
        // A run is both stored and queued if a commit succeeded but reported an error.
        rows.stream().filter(row -> !pending.containsKey(row.id())).forEach(index::add);
        locked(() -> openIndex = index);
      }
    } finally {
      writing.unlock();
    }
  }

  /** Updates the index after a {@link #call} has deleted or added runs in the open segment. */
  void reindex(long[] removed, List<FinishedRun> added) {
    locked(
        () -> {
          if (openIndex != null) {
            openIndex.remove(removed);
            added.stream().map(RunSummaries::row).forEach(openIndex::add);
          }
        });
  }

  private void locked(Runnable action) {
    lock.lock();
    try {
      action.run();
    } finally {
      lock.unlock();
    }
  }

  long durableIndex() {
    return durableIndex;
  }

  /** The number of runs in the open segment or queued for it. */
  long runs() {
    lock.lock();
    try {
      return openRuns + pendingRuns;
    } finally {
      lock.unlock();
    }
  }

  Optional<String> problem() {
    return Optional.ofNullable(problem);
  }

  /** Waits until everything appended before the call is committed. */
  boolean awaitCommitted(long timeoutMs) throws InterruptedException {
    long left = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    lock.lockInterruptibly();
    try {
      flushing++;
      changed.signalAll();
      long target = appendedIndex;
      while (durableIndex < target && !closed && left > 0) {
        left = changed.awaitNanos(left);
      }
      return durableIndex >= target;
    } finally {
      flushing--;
      lock.unlock();
    }
  }

  /** An operation on the open segment. Runs on the writer's thread, between transactions. */
  interface OpenWork<T> {
    T with(OpenSegment open) throws SQLException, IOException;
  }

  <T> CompletableFuture<T> call(OpenWork<T> work) {
    CompletableFuture<T> done = new CompletableFuture<>();
    lock.lock();
    try {
      if (closed) {
        done.completeExceptionally(new IOException("the history is closed"));
      } else {
        tasks.add(new Task<>(() -> withOpen(work), done));
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
    return done;
  }

  private <T> T withOpen(OpenWork<T> work) throws SQLException, IOException {
    OpenSegment segment = openSegment();
    try {
      return work.with(segment);
    } finally {
      openRuns = segment.runs();
    }
  }

  private void run() {
    Backoff backoff = new Backoff(RETRY_MS_MIN, RETRY_MS_MAX, Math::random);
    long closeBy = Long.MAX_VALUE;
    while (awaitWork()) {
      if (closeBy == Long.MAX_VALUE && closed) {
        closeBy = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_MS_MAX);
      }
      boolean written;
      writing.lock();
      try {
        written = write();
        // Operations from call() must not complete before the write, even a failed one.
        runTasks();
      } finally {
        writing.unlock();
      }
      if (written) {
        backoff.reset();
      } else if (closed && System.nanoTime() - closeBy > 0) {
        break;
      } else {
        pause(backoff.nextMs());
      }
    }
    closeOpen();
  }

  private boolean write() {
    try {
      writeBatch();
      sealIfFull();
      succeeded();
      return true;
    } catch (SQLException | IOException | RuntimeException e) {
      failed(e);
      return false;
    }
  }

  private boolean awaitWork() {
    lock.lock();
    try {
      while (queue.isEmpty() && tasks.isEmpty() && !closed) {
        changed.awaitUninterruptibly();
      }
      long left = TimeUnit.MILLISECONDS.toNanos(config.lingerMs());
      while (left > 0 && flushing == 0 && tasks.isEmpty() && !closed && pendingRuns < 1_000) {
        left = changed.awaitNanos(left);
      }
      return !queue.isEmpty() || !tasks.isEmpty();
    } catch (InterruptedException e) {
      // Only test frameworks interrupt this thread. Keep running until close().
      return true;
    } finally {
      lock.unlock();
    }
  }

  private void pause(long ms) {
    lock.lock();
    try {
      long left = TimeUnit.MILLISECONDS.toNanos(ms);
      while (left > 0 && !closed) {
        left = changed.awaitNanos(left);
      }
      if (closed) {
        // While closing, retry the remaining writes without a busy loop.
        TimeUnit.MILLISECONDS.sleep(RETRY_MS_MIN);
      }
    } catch (InterruptedException e) {
      LOG.debug("the history writer was interrupted");
    } finally {
      lock.unlock();
    }
  }

  private void runTasks() {
    while (true) {
      Task<?> task;
      lock.lock();
      try {
        task = tasks.poll();
      } finally {
        lock.unlock();
      }
      if (task == null) {
        return;
      }
      task.run();
    }
  }

  private void writeBatch() throws SQLException, IOException {
    OpenSegment segment = openSegment();
    List<Entry> batch = nextBatch(Math.max(1, config.segmentRuns() - segment.runs()));
    if (batch.isEmpty()) {
      return;
    }
    List<FinishedRun> runs = new ArrayList<>();
    for (Entry entry : batch) {
      // Skip entries that were stored by a commit that succeeded but reported an error.
      if (entry.index > segment.index()) {
        runs.addAll(entry.runs);
      }
    }
    long index = Math.max(segment.index(), batch.getLast().index);
    segment.write(runs, index);
    committed(batch, segment);
  }

  private List<Entry> nextBatch(long room) {
    lock.lock();
    try {
      List<Entry> batch = new ArrayList<>();
      long bytes = 0;
      int runs = 0;
      for (Entry entry : queue) {
        batch.add(entry);
        bytes += entry.bytes;
        runs += entry.runs.size();
        if (runs >= Math.min(room, BATCH_RUNS_MAX) || bytes >= BATCH_BYTES_MAX) {
          break;
        }
      }
      return batch;
    } finally {
      lock.unlock();
    }
  }

  private void committed(List<Entry> batch, OpenSegment segment) {
    lock.lock();
    try {
      for (Entry entry : batch) {
        queue.removeFirst();
        pendingRuns -= entry.runs.size();
        pendingBytes -= entry.bytes;
        for (FinishedRun run : entry.runs) {
          pending.remove(run.id());
          if (openIndex != null) {
            openIndex.add(RunSummaries.row(run));
          }
        }
      }
      openRuns = segment.runs();
      durableIndex = segment.index();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void sealIfFull() throws SQLException, IOException {
    OpenSegment segment = openSegment();
    if (segment.runs() < config.segmentRuns()) {
      return;
    }
    SegmentInfo info = segment.seal();
    lock.lock();
    try {
      segments.sealed(info);
      openRuns = 0;
      openIndex = null;
    } finally {
      lock.unlock();
    }
    open = null;
    segment.close();
    readers.retire();
    LOG.debug("history segment sealed number={} runs={}", info.number(), info.runs());
    openSegment();
  }

  private OpenSegment openSegment() throws SQLException, IOException {
    OpenSegment segment = open;
    if (segment == null) {
      long number = segments.nextNumber();
      segment = OpenSegment.open(segments.file(number), number, durableIndex);
      open = segment;
      openRuns = segment.runs();
      segments.opened(number);
    }
    return segment;
  }

  private void succeeded() {
    if (problem != null) {
      LOG.info("history is written again durableIndex={}", durableIndex);
      problem = null;
    }
  }

  private void failed(Exception e) {
    if (problem == null) {
      LOG.warn("history cannot be written, retrying durableIndex={}", durableIndex, e);
    }
    problem = e.getMessage() == null ? e.toString() : e.getMessage();
    // Keep the connection if the disk is full, because opening a new one needs space.
    if (!Sqlite.full(e)) {
      closeOpen();
    }
  }

  private void closeOpen() {
    OpenSegment segment = open;
    open = null;
    if (segment != null) {
      try {
        segment.close();
      } catch (SQLException e) {
        LOG.warn("history segment did not close number={}", segment.segment(), e);
      }
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    Uninterruptibles.joinUninterruptibly(thread);
  }
}
