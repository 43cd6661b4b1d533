package dev.signalbox.server.store.history;

import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.raft.search.RunSet;
import dev.signalbox.server.store.history.Catalog.Sealed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The finished runs. One thread appends; any thread reads. What is appended is readable at once and
 * committed soon after, with the log index it came from in the same transaction.
 */
public final class History implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(History.class);
  private static final int EXPIRED_RUNS_MAX = 10_000;

  private final Segments segments;
  private final Readers readers;
  private final HistoryWriter writer;
  private final SealedIndexes indexes;
  private final Map<Long, String> damages;
  private final ReentrantLock expiring = new ReentrantLock();

  private History(
      Segments segments, Readers readers, HistoryWriter writer, Map<Long, String> damages) {
    this.segments = segments;
    this.readers = readers;
    this.writer = writer;
    this.indexes = new SealedIndexes(segments, number -> rows(new Readers.Key(number, true)));
    this.damages = damages;
  }

  /**
   * Opens or creates the history. A damaged file is moved aside with a warning, and its runs are
   * lost unless the log can replay them. SQLite's native library is stored in the sibling directory
   * "lib".
   *
   * @throws IOException if the directory cannot be used, or holds a newer format
   */
  public static History open(Path dir, HistoryConfig config) throws IOException {
    Files.createDirectories(dir);
    SqliteLibrary.keepIn(dir.resolveSibling("lib"));
    Map<Long, String> damages = new ConcurrentSkipListMap<>();
    Segments segments = Segments.load(dir, damages);
    for (String damage : damages.values()) {
      LOG.warn("history is damaged problem={}", damage);
    }
    OpenSegment open = openSegment(segments);
    segments.opened(open.segment());
    Readers readers = new Readers(segments, config.readersMax());
    HistoryWriter writer = new HistoryWriter(segments, readers, config, open);
    writer.start();
    return new History(segments, readers, writer, damages);
  }

  private static OpenSegment openSegment(Segments segments) throws IOException {
    long number = segments.nextNumber();
    Path file = segments.file(number);
    try {
      return OpenSegment.open(file, number, segments.sealedIndex());
    } catch (SQLException e) {
      if (!Sqlite.damaged(e)) {
        throw Sqlite.io("cannot open " + file, e);
      }
      LOG.warn("history segment is damaged, moved aside file={}", file, e);
      Segments.moveAside(file);
    }
    try {
      return OpenSegment.open(file, number, segments.sealedIndex());
    } catch (SQLException e) {
      throw Sqlite.io("cannot create " + file, e);
    }
  }

  /**
   * Adds the runs that ended at a log index. Ignores an index that is not new, as in a replay. If
   * the backlog reaches its limit, as when the disk stays full, it blocks instead of dropping runs.
   * Called by one thread, with increasing indexes.
   *
   * @throws IllegalStateException if the history is closed
   */
  public void append(long index, List<FinishedRun> runs) {
    // A run that just ended must not count as expired, even if the clock was set back.
    long hiddenBeforeMs = segments.view().catalog().hiddenBeforeMs();
    writer.append(index, runs.stream().map(run -> run.endedFrom(hiddenBeforeMs)).toList());
  }

  /** Adds runs that this history lacks, such as those that ended before its first append. */
  public void restore(List<FinishedRun> runs) throws IOException, InterruptedException {
    if (!runs.isEmpty()) {
      await(
          writer.call(
              open -> {
                open.write(runs, open.index());
                writer.reindex(runs.stream().mapToLong(FinishedRun::id).toArray(), runs);
                return true;
              }));
    }
  }

  /**
   * The log index up to which everything is committed, and survives a process kill. A power loss
   * may roll it back, but not past the last {@link #flush}.
   */
  public long durableIndex() {
    return writer.durableIndex();
  }

  /** Waits until everything appended is synced. False on a timeout or failure. */
  public boolean flush(Duration timeout) throws InterruptedException {
    if (!writer.awaitCommitted(timeout.toMillis())) {
      return false;
    }
    try {
      writer
          .call(
              open -> {
                open.sync();
                return true;
              })
          .get();
      return true;
    } catch (ExecutionException e) {
      LOG.warn("history could not be synced", e.getCause());
      return false;
    }
  }

  /** Describes a write failure or an unreadable segment; empty if the history is healthy. */
  public Optional<String> problem() {
    return writer.problem().or(() -> damages.values().stream().findFirst());
  }

  /** Describes an unreadable segment file, if one exists and has not expired. */
  Optional<String> damage() {
    return damages.entrySet().stream()
        .filter(each -> segments.view().has(each.getKey()))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  /** Whether a damaged segment was moved aside and its runs dropped. Call right after opening. */
  boolean hasLostSegment() {
    return !damages.keySet().stream().allMatch(segments.view()::has);
  }

  /** The number of runs, including expired ones that {@link #expire} has not processed yet. */
  public long count() {
    long sealed = segments.view().catalog().sealed().stream().mapToLong(Sealed::liveRuns).sum();
    return sealed + writer.runs();
  }

  /** No read shows the runs that ended before this time. */
  long hiddenBeforeMs() {
    return segments.view().catalog().hiddenBeforeMs();
  }

  public Optional<FinishedRun> find(long id) {
    Catalog catalog = segments.view().catalog();
    // Check memory before the files, because a run leaves memory only after it is written.
    FinishedRun pending = writer.pending().get(id);
    if (pending != null) {
      return Optional.of(pending).filter(run -> run.endedMs() >= catalog.hiddenBeforeMs());
    }
    for (Readers.Key key : holders(id)) {
      Optional<FinishedRun> run =
          read(
              key,
              Optional.empty(),
              reader -> reader.find(id, catalog.hiddenBeforeMs(key.number())));
      if (run.isPresent()) {
        return run;
      }
    }
    return Optional.empty();
  }

  private List<Readers.Key> holders(long id) {
    Segments.View view = segments.view();
    List<Readers.Key> holders = new ArrayList<>();
    List<Sealed> sealed = view.catalog().sealed();
    if (view.open() >= 0) {
      holders.add(new Readers.Key(view.open(), false));
    }
    for (int i = sealed.size() - 1; i >= 0; i--) {
      if (sealed.get(i).info().mayHold(id)) {
        holders.add(new Readers.Key(sealed.get(i).number(), true));
      }
    }
    return holders;
  }

  /** The ids below the bound, highest first. Fewer than the limit mean that there are no more. */
  public List<Long> ids(long beforeId, int limit) {
    NavigableSet<Long> found = new TreeSet<>(Comparator.reverseOrder());
    Catalog catalog = segments.view().catalog();
    writer.pending().headMap(beforeId, false).descendingMap().values().stream()
        .filter(run -> run.endedMs() >= catalog.hiddenBeforeMs())
        .limit(limit)
        .forEach(run -> found.add(run.id()));
    for (Candidate candidate : candidates(beforeId)) {
      if (found.size() == limit && candidate.idBound <= found.last()) {
        break;
      }
      long fromMs = catalog.hiddenBeforeMs(candidate.key.number());
      found.addAll(read(candidate.key, List.of(), reader -> reader.ids(beforeId, fromMs, limit)));
      while (found.size() > limit) {
        found.pollLast();
      }
    }
    return List.copyOf(found);
  }

  /** A queryable snapshot of the runs. Builds indexes on demand. */
  public RunSet snapshot() {
    return writer.snapshot(number -> rows(new Readers.Key(number, false)), indexes);
  }

  /** Loads or builds one sealed segment's index ahead of queries. False if none was missing. */
  public boolean indexNext() throws IOException {
    Optional<Sealed> next = indexes.missing();
    if (next.isPresent()) {
      indexes.of(next.get());
      if (isIndexed()) {
        indexes.deleteUnused();
        snapshot();
      }
    }
    return next.isPresent();
  }

  boolean isIndexed() {
    return indexes.missing().isEmpty();
  }

  private List<RunRow> rows(Readers.Key key) {
    return read(key, List.of(), SegmentReader::rows);
  }

  /** A segment that may have matches, with an upper bound on their ids. */
  private record Candidate(Readers.Key key, long idBound) {}

  private List<Candidate> candidates(long beforeId) {
    Segments.View view = segments.view();
    List<Candidate> candidates = new ArrayList<>();
    if (view.open() >= 0) {
      candidates.add(new Candidate(new Readers.Key(view.open(), false), Long.MAX_VALUE));
    }
    for (Sealed segment : view.catalog().sealed()) {
      long bound = segment.info().idBoundBelow(beforeId);
      if (bound >= 0 && segment.info().ended().max() >= view.catalog().hiddenBeforeMs()) {
        candidates.add(new Candidate(new Readers.Key(segment.number(), true), bound));
      }
    }
    candidates.sort(Comparator.comparingLong(Candidate::idBound).reversed());
    return candidates;
  }

  private <T> T read(Readers.Key key, T gone, Readers.Read<T> read) {
    try {
      return readers.read(key, gone, read);
    } catch (SQLException | MalformedException e) {
      Path file = segments.file(key.number());
      if (e instanceof SQLException && !Sqlite.damaged(e) && Files.exists(file)) {
        throw new IllegalStateException(
            ErrorCode.HISTORY_UNREADABLE.message("the history cannot be read: " + e.getMessage()),
            e);
      }
      // One bad file must not hide the others. The server's health check reports it.
      if (damages.putIfAbsent(key.number(), file + " is damaged or missing") == null) {
        LOG.warn("history segment is damaged file={}", file, e);
      }
      return gone;
    }
  }

  /** Receives expiring runs, so that their output can be deleted first. */
  public interface ExpiryListener {
    /** Reports expired runs. A run may be reported again after a crash. */
    void expired(long[] runIds) throws IOException;
  }

  /** Hides the runs that ended before the time, and deletes a batch. True if more remain. */
  public boolean expire(long endedBeforeMs, ExpiryListener dropping)
      throws IOException, InterruptedException {
    expiring.lockInterruptibly();
    try {
      segments.hide(endedBeforeMs);
      long beforeMs = segments.view().catalog().hiddenBeforeMs();
      return expireOpen(beforeMs, dropping) || expireSealed(beforeMs, dropping);
    } finally {
      expiring.unlock();
    }
  }

  private boolean expireOpen(long beforeMs, ExpiryListener dropping)
      throws IOException, InterruptedException {
    long open = segments.view().open();
    if (open < 0) {
      return false;
    }
    long[] ids =
        read(
            new Readers.Key(open, false),
            new long[0],
            reader -> reader.endedBetween(Long.MIN_VALUE, beforeMs, EXPIRED_RUNS_MAX));
    if (ids.length == 0) {
      return false;
    }
    dropping.expired(ids);
    await(
        writer.call(
            segment -> {
              segment.delete(ids);
              writer.reindex(ids, List.of());
              return true;
            }));
    return ids.length == EXPIRED_RUNS_MAX;
  }

  private boolean expireSealed(long beforeMs, ExpiryListener dropping) throws IOException {
    Segments.View view = segments.view();
    List<Sealed> due =
        view.catalog().sealed().stream()
            .filter(each -> each.reportedBeforeMs() < beforeMs)
            .filter(each -> each.info().ended().min() < beforeMs)
            .toList();
    if (due.isEmpty()) {
      return false;
    }
    Sealed segment = due.getFirst();
    long[] ids =
        read(
            new Readers.Key(segment.number(), true),
            new long[0],
            reader -> reader.endedBetween(segment.reportedBeforeMs(), beforeMs, Integer.MAX_VALUE));
    if (ids.length > 0) {
      dropping.expired(ids);
    }
    // Delete only while a newer segment is open, or the next one could reuse this number.
    if (segment.info().ended().max() < beforeMs && view.open() >= 0) {
      segments.drop(segment.number());
      readers.retire();
      indexes.deleteUnused();
    } else {
      segments.reported(segment, beforeMs, ids.length);
    }
    return due.size() > 1;
  }

  private static <T> T await(CompletableFuture<T> future) throws IOException, InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException io) {
        throw io;
      }
      throw new IOException("history: " + e.getMessage(), e);
    }
  }

  /** Writes pending runs for at most a few seconds. The Raft log can replay the rest. */
  @Override
  public void close() {
    writer.close();
    readers.close();
  }
}
