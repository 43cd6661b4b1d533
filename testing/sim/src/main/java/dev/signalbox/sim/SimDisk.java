package dev.signalbox.sim;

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
  /** A snapshot that was written to its end. */
  record Snapshot(long index, Path dir) {}

  /** Entries by index; those of the log itself are empty. */
  final TreeMap<Long, byte[]> entries = new TreeMap<>();

  /** Where the history of this life lies; the next gets what the crash leaves of it. */
  Path history;

  /** As it was when all of it was synced last. */
  SimArchive.Written historySynced = SimArchive.Written.NOTHING;

  /** What the last node saw of the wall clock; null before the first. */
  RetentionClock.@Nullable Seen clock;

  @Nullable Snapshot snapshot;
  private long lastIndex;
  private final Path root;
  private int dirs;

  SimDisk(Path root) {
    this.root = root;
    history = newDir();
  }

  /**
   * A directory for a world, in memory if the machine has a place for that: the real stores sync.
   */
  static Path newRoot() throws IOException {
    Path memory = Path.of("/dev/shm");
    return Files.isWritable(memory)
        ? Files.createTempDirectory(memory, "signalbox-sim-")
        : Files.createTempDirectory("signalbox-sim-");
  }

  /** A directory of its own for one of several disks. */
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

  /** A snapshot is complete: what it holds may leave the log. */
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
