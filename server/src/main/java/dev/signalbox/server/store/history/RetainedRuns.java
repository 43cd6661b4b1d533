package dev.signalbox.server.store.history;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.raft.search.NewestRuns;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.raft.search.RunSet;
import dev.signalbox.server.raft.search.RunTally;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies of the runs that outlive the cluster's retention, so that the history's segment files can
 * be deleted whole. The copies are in an extra file, which is created on first use and stays
 * writable.
 */
final class RetainedRuns implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RetainedRuns.class);

  private final Path file;

  /** A marker file that distinguishes a lost database file from one that was never created. */
  private final Path marker;

  private final History history;
  private final NavigableMap<Long, RunRow> rows = new ConcurrentSkipListMap<>();
  private @Nullable OpenSegment writer;
  private @Nullable SegmentReader reader;
  private @Nullable Hidden hidden;

  /** The retained runs that the history does not show at the expiry cutoff {@code beforeMs}. */
  private record Hidden(long beforeMs, RunSet runs, int count) {}

  private record Union(RunSet recent, RunSet retained) implements RunSet {
    @Override
    public void count(RunFilter filter, RunTally into) {
      recent.count(filter, into);
      retained.count(filter, into);
    }

    @Override
    public void collect(RunFilter filter, NewestRuns into) {
      recent.collect(filter, into);
      retained.collect(filter, into);
    }
  }

  RetainedRuns(Path file, History history) {
    this.file = file;
    this.marker = file.resolveSibling("retained.used");
    this.history = history;
  }

  /** Returns false if the file is lost, or was damaged and has been moved aside. */
  synchronized boolean load() throws IOException {
    try {
      if (hasFile()) {
        reader().rows().forEach(row -> rows.put(row.id(), row));
      } else if (Files.exists(marker)) {
        LOG.warn("history segment is missing or empty file={}", file);
        return false;
      }
      return true;
    } catch (SQLException e) {
      close();
      if (!Sqlite.damaged(e)) {
        throw Sqlite.io("cannot open " + file, e);
      }
      LOG.warn("history segment is damaged, moved aside file={}", file, e);
      Segments.moveAside(file);
      return false;
    }
  }

  private boolean hasFile() {
    return file.toFile().length() > 0;
  }

  /** A failure is only logged, because a server with a full disk must still start. */
  synchronized void updateMarker() {
    try {
      if (!hasFile()) {
        Files.deleteIfExists(marker);
      } else if (!Files.exists(marker)) {
        Files.createFile(marker);
      }
    } catch (IOException e) {
      LOG.warn("history marker was not updated file={}", marker, e);
    }
  }

  NavigableSet<Long> ids() {
    return rows.navigableKeySet();
  }

  Optional<FinishedRun> find(long id) {
    return rows.containsKey(id) ? read(id) : Optional.empty();
  }

  private synchronized Optional<FinishedRun> read(long id) {
    try {
      return reader().find(id, Long.MIN_VALUE);
    } catch (SQLException | IOException e) {
      throw new IllegalStateException(
          ErrorCode.HISTORY_UNREADABLE.message(file + " cannot be read: " + e.getMessage()), e);
    }
  }

  /** The runs are durable when this returns. */
  synchronized void add(List<FinishedRun> runs) throws IOException {
    if (runs.isEmpty()) {
      return;
    }
    try {
      writer().write(runs, 0);
      writer().sync();
    } catch (SQLException e) {
      close();
      throw Sqlite.io("cannot write " + file, e);
    }
    runs.forEach(run -> rows.put(run.id(), RunSummaries.row(run)));
    hidden = null;
    updateMarker();
  }

  synchronized void delete(long[] ids) throws IOException {
    try {
      writer().delete(ids);
    } catch (SQLException e) {
      close();
      throw Sqlite.io("cannot write " + file, e);
    }
    Arrays.stream(ids).forEach(rows::remove);
    hidden = null;
  }

  LongStream endedBefore(long ms) {
    return rows.values().stream().filter(row -> row.endedMs() < ms).mapToLong(RunRow::id);
  }

  /** The union of the history's runs and the retained runs, without duplicates. */
  RunSet snapshot() {
    while (true) {
      long beforeMs = history.hiddenBeforeMs();
      RunSet recent = history.snapshot();
      RunSet all = rows.isEmpty() ? recent : new Union(recent, hidden(beforeMs).runs());
      if (beforeMs == history.hiddenBeforeMs()) {
        return all;
      }
    }
  }

  int count() {
    return rows.isEmpty() ? 0 : hidden(history.hiddenBeforeMs()).count();
  }

  /** A copied run is also in the history until it expires there, or reappears after a crash. */
  private synchronized Hidden hidden(long beforeMs) {
    if (hidden == null || hidden.beforeMs() != beforeMs) {
      List<RunRow> onlyHere =
          rows.values().stream()
              .filter(row -> row.endedMs() < beforeMs || history.find(row.id()).isEmpty())
              .toList();
      hidden = new Hidden(beforeMs, RunIndex.of(onlyHere), onlyHere.size());
    }
    return hidden;
  }

  private OpenSegment writer() throws SQLException, IOException {
    if (writer == null) {
      writer = OpenSegment.open(file, 0, 0);
    }
    return writer;
  }

  private SegmentReader reader() throws SQLException, IOException {
    if (reader == null) {
      // Opening the writer creates the tables, in case a crash left the file empty.
      writer();
      reader = new SegmentReader(Sqlite.liveReader(file));
    }
    return reader;
  }

  @Override
  public synchronized void close() {
    try (OpenSegment _ = writer;
        SegmentReader _ = reader) {
      writer = null;
      reader = null;
    } catch (SQLException e) {
      LOG.warn("history segment did not close file={}", file, e);
    }
  }
}
