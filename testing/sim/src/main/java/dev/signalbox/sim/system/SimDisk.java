package dev.signalbox.sim.system;

import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.raft.replica.RetentionClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What survives a crash: the log's entries, its snapshots, and the directories of real stores. */
final class SimDisk {
  /** A completely written snapshot. */
  record Snapshot(long index, Path dir) {}

  /** Log entries by index. The log's internal entries are empty arrays. */
  final TreeMap<Long, byte[]> entries = new TreeMap<>();

  /** The run history's directory. A crash replaces it with a copy of the surviving data. */
  Path history;

  /** The history's write-ahead log at its last sync. */
  SimArchive.Written historySynced = SimArchive.Written.NOTHING;

  /** The wall clock reading that the previous server process saved; null before the first. */
  RetentionClock.@Nullable Seen clock;

  @Nullable Snapshot snapshot;
  private long lastIndex;
  private final Path root;
  private int dirs;

  SimDisk(Path root) {
    this.root = root;
    history = newDir();
  }

  /** Creates a simulation's directory, in memory if possible, because the real stores fsync. */
  static Path newRoot() throws IOException {
    Path memory = Path.of("/dev/shm");
    return Files.isWritable(memory)
        ? Files.createTempDirectory(memory, "signalbox-sim-")
        : Files.createTempDirectory("signalbox-sim-");
  }

  /** Creates a subdirectory of {@code root}. */
  static Path below(Path root, String name) {
    try {
      return Files.createDirectory(root.resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Appends an entry and returns its index. */
  long append(byte[] entry) {
    lastIndex++;
    entries.put(lastIndex, entry);
    return lastIndex;
  }

  long lastIndex() {
    return lastIndex;
  }

  Path output() {
    return root.resolve("output");
  }

  Path newDir() {
    return below(root, Integer.toString(dirs++));
  }

  /** Records a complete snapshot, and purges the log entries before it. */
  void snapshot(Snapshot newest) {
    Snapshot before = snapshot;
    snapshot = newest;
    entries.headMap(newest.index(), false).clear();
    if (before != null) {
      delete(before.dir());
    }
  }

  static void delete(Path dir) {
    try {
      Disk.deleteTree(dir);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
