package dev.signalbox.sim.system;

import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.raft.replica.Archive;
import dev.signalbox.server.raft.search.RunSet;
import dev.signalbox.server.store.history.History;
import dev.signalbox.server.store.history.HistoryArchive;
import dev.signalbox.server.store.history.HistoryConfig;
import dev.signalbox.sim.world.Bug;
import dev.signalbox.sim.world.Violation;
import dev.signalbox.sim.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Wraps the real run history for one simulated server process. Its thread writes only while the
 * simulation waits, so the same seed gives the same files. A crash may lose unsynced data.
 */
final class SimArchive implements Archive {
  private static final int SEGMENT_RUNS = 20;

  /** The batch thresholds are so high that the history writes only when flushed. */
  private static final HistoryConfig CONFIG =
      new HistoryConfig(SEGMENT_RUNS, 1_000_000, 1L << 40, 100, Duration.ofDays(1).toMillis());

  /** The write-ahead log size at which SQLite checkpoints and syncs. */
  private static final long CHECKPOINT_BYTES = 8_000_000;

  private static final String LOG = ".db-wal";

  private final World world;
  private final SimDisk disk;
  private final Bug bug;
  private final HistoryArchive history;
  private final List<Run> replayed = new ArrayList<>();
  private long appended;
  private boolean full;

  /** The name and size of SQLite's write-ahead log for the current history segment. */
  record Written(String file, long bytes) {
    static final Written NOTHING = new Written("", 0);
  }

  SimArchive(World world, SimDisk disk, Bug bug) {
    this.world = world;
    this.disk = disk;
    this.bug = bug;
    try {
      history = new HistoryArchive(disk.history.resolve("runs"), CONFIG);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    appended = history.durableIndex();
  }

  @Override
  public void append(long index, List<Run> ended) {
    if (bug == Bug.HISTORY_REPLAYED && index <= history.durableIndex()) {
      replayed.addAll(ended);
      return;
    }
    appended = Math.max(appended, index);
    replayed.addAll(ended);
    history.append(index, replayed);
    replayed.clear();
  }

  /** Writes the pending runs, unless the disk is full. */
  void write() {
    if (!full && history.durableIndex() < appended) {
      try {
        history.flush();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public void flush() throws IOException {
    if (full) {
      throw new IOException("the disk is full");
    }
    history.flush();
    disk.historySynced = written();
  }

  void full(boolean now) {
    full = now;
  }

  /** Deletes the runs that ended before the given time, as the server's retention does. */
  void expire(long endedBeforeMs, History.ExpiryListener dropping) {
    try {
      boolean more = true;
      while (more) {
        more = history.expire(endedBeforeMs, dropping);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  // ---- crashes -------------------------------------------------------------------------------

  /**
   * Simulates a crash, which loses all unwritten data.
   *
   * @param powerLost whether only a prefix of the written but unsynced data survives
   */
  void crash(boolean powerLost) {
    Path left = disk.newDir();
    try {
      copyTo(left);
      if (powerLost) {
        tear(left);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    close();
    SimDisk.delete(disk.history);
    disk.history = left;
  }

  void close() {
    history.close();
  }

  private void copyTo(Path left) throws IOException {
    try (Stream<Path> all = Files.walk(disk.history)) {
      for (Path path : all.skip(1).toList()) {
        Path relative = disk.history.relativize(path);
        // Skip SQLite's native library, and its shared-memory file, which it recreates.
        if (!relative.startsWith("lib") && !relative.toString().endsWith("-shm")) {
          Files.copy(path, left.resolve(relative));
        }
      }
    }
  }

  private void tear(Path left) throws IOException {
    Written last = written();
    Written synced = disk.historySynced;
    long safe = last.file.equals(synced.file) ? synced.bytes : 0;
    if (last.bytes <= safe || last.bytes >= CHECKPOINT_BYTES) {
      return;
    }
    long length = safe + world.below((int) (last.bytes - safe));
    long torn = Math.min(length - safe, world.below(600));
    world.trace("history torn", last.bytes, length, torn);
    Path file = left.resolve("runs").resolve(last.file);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(length);
      channel.write(ByteBuffer.allocate((int) torn), length - torn);
    }
    disk.historySynced = new Written(last.file, length);
  }

  private Written written() {
    try (Stream<Path> files = Files.list(disk.history.resolve("runs"))) {
      Optional<Path> newest =
          files.filter(file -> file.toString().endsWith(LOG)).max(Comparator.naturalOrder());
      return newest.isEmpty()
          ? Written.NOTHING
          : new Written(newest.get().getFileName().toString(), Files.size(newest.get()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // ---- reading -------------------------------------------------------------------------------

  @Override
  public long durableIndex() {
    return history.durableIndex();
  }

  @Override
  public Optional<Run> find(RunId run) {
    return history.find(run);
  }

  @Override
  public List<RunId> ids(long beforeId, int limit) {
    return history.ids(beforeId, limit);
  }

  @Override
  public RunSet snapshot() {
    return history.snapshot();
  }

  @Override
  public long count() {
    return history.count();
  }

  @Override
  public void logBegins(long index) {
    Violation.unless(
        history.durableIndex() >= index,
        "I1: the log begins after entry %s, history ends at %s",
        index,
        history.durableIndex());
    history.logBegins(index);
  }
}
