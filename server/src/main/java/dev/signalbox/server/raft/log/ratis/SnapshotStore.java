package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.raft.log.Applier;
import dev.signalbox.server.raft.log.SnapshotWriter;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the directories {@code snapshot.<term>_<index>}. Each is written under a temporary name,
 * synced and renamed atomically. The last two are kept, with the log from the older one on, so that
 * damage to the newest loses no data.
 */
final class SnapshotStore implements StateMachineStorage {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotStore.class);
  private static final Pattern NAME = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");
  private static final String UNFINISHED = "unfinished-";
  private static final int KEPT = 2;

  private record Found(Path dir, TermIndex at) {}

  private final Path dir;

  /** Snapshots found damaged or rejected by the applier. Deleted after the next snapshot. */
  private final Set<Path> unusable = ConcurrentHashMap.newKeySet();

  private volatile @Nullable FileListSnapshotInfo latest;

  SnapshotStore(Path dir) {
    this.dir = dir;
  }

  /** Does nothing: the directory is known, and read, before Ratis starts. */
  @Override
  public void init(RaftStorage storage) {}

  /** Removes temporary files left by a crash. */
  void open() throws IOException {
    Files.createDirectories(dir);
    Disk.deleteTree(getTmpDir().toPath());
    Disk.deleteTree(getSnapshotDir().toPath());
    try (DirectoryStream<Path> left = Files.newDirectoryStream(dir, UNFINISHED + "*")) {
      for (Path path : left) {
        Disk.deleteTree(path);
      }
    }
  }

  /** The term of the newest snapshot in the directory, -1 if there is none. */
  static long lastTerm(Path dir) throws IOException {
    List<Found> all = Files.isDirectory(dir) ? new SnapshotStore(dir).newestFirst() : List.of();
    return all.isEmpty() ? -1 : all.getFirst().at.getTerm();
  }

  /** Whether the directory has an intact snapshot that includes the entry at the index. */
  static boolean covers(Path dir, long index) throws IOException {
    List<Found> all = Files.isDirectory(dir) ? new SnapshotStore(dir).newestFirst() : List.of();
    for (Found found : all) {
      if (found.at.getIndex() >= index) {
        try {
          Manifest.verify(found.dir);
          return true;
        } catch (IOException damage) {
          LOG.warn("event=snapshot_unusable dir={}", found.dir, damage);
        }
      }
    }
    return false;
  }

  /** Whether {@link #restore} had to skip a snapshot. */
  boolean fellBack() throws IOException {
    List<Found> all = newestFirst();
    return !all.isEmpty() && all.getFirst().at.getIndex() > latestIndex();
  }

  /** Restores the newest readable snapshot and returns its position, or starts with no state. */
  Optional<TermIndex> restore(Applier applier) throws IOException {
    for (Found found : newestFirst()) {
      try {
        FileListSnapshotInfo info = info(found, Manifest.verify(found.dir));
        applier.restore(found.dir, found.at.getIndex());
        latest = info;
        return Optional.of(found.at);
      } catch (IOException damage) {
        LOG.warn("event=snapshot_unusable dir={} falling_back=true", found.dir, damage);
        unusable.add(found.dir);
      }
    }
    latest = null;
    applier.restore(null, 0);
    return Optional.empty();
  }

  /** Returns the index up to which the log is no longer needed, or -1. */
  long write(TermIndex at, SnapshotWriter writer) throws IOException {
    Path unfinished = dir.resolve(UNFINISHED + name(at));
    try {
      Disk.deleteTree(unfinished);
      Files.createDirectories(unfinished);
      writer.write(unfinished);
      Manifest.write(unfinished);
      publish(unfinished, at);
    } catch (IOException | RuntimeException e) {
      Disk.deleteTree(unfinished);
      throw e;
    }
    return dropOld(KEPT);
  }

  /** Verifies and durably adds the snapshot that another member sent into a transfer directory. */
  void install(Path transferDir, TermIndex at) throws IOException {
    Path received = transferDir.resolve(name(at));
    Disk.syncTree(received);
    publish(received, at);
    Disk.sync(Objects.requireNonNull(dir.getParent()));
  }

  /** Restores the installed snapshot. There is no fallback, because the log before it is purged. */
  TermIndex restoreInstalled(Applier applier) throws IOException {
    TermIndex at = Objects.requireNonNull(latest).getTermIndex();
    applier.restore(dir.resolve(name(at)), at.getIndex());
    dropOld(1);
    return at;
  }

  /** Verifies a synced directory and renames it into place. The log may be purged afterwards. */
  private synchronized void publish(Path source, TermIndex at) throws IOException {
    Path done = dir.resolve(name(at));
    List<Path> files =
        Manifest.verify(source).stream()
            .map(file -> done.resolve(source.relativize(file)))
            .toList();
    if (unusable.remove(done)) {
      Disk.deleteTree(done);
    }
    Files.move(source, done, StandardCopyOption.ATOMIC_MOVE);
    Disk.sync(dir);
    // A newer snapshot may have been received while this one was being written.
    if (at.getIndex() > latestIndex()) {
      latest = info(new Found(done, at), files);
    }
  }

  private static String name(TermIndex at) {
    return "snapshot." + at.getTerm() + "_" + at.getIndex();
  }

  private synchronized long dropOld(int keep) throws IOException {
    for (Path path : Set.copyOf(unusable)) {
      Disk.deleteTree(path);
      unusable.remove(path);
    }
    List<Found> all = newestFirst();
    for (Found old : all.subList(Math.min(keep, all.size()), all.size())) {
      Disk.deleteTree(old.dir);
    }
    return all.size() < keep ? -1 : all.get(keep - 1).at.getIndex();
  }

  /** The index of the newest snapshot, or -1. */
  long latestIndex() {
    FileListSnapshotInfo info = latest;
    return info == null ? -1 : info.getIndex();
  }

  /** Bytes of the newest snapshot: a guess at the next one. */
  long latestBytes() {
    FileListSnapshotInfo info = latest;
    return info == null ? 0 : info.getFiles().stream().mapToLong(FileInfo::getFileSize).sum();
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    return latest;
  }

  private List<Found> newestFirst() throws IOException {
    List<Found> all = new ArrayList<>();
    try (DirectoryStream<Path> paths = Files.newDirectoryStream(dir, "snapshot.*")) {
      for (Path path : paths) {
        Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
        if (name.matches()) {
          long term = Long.parseLong(name.group(1));
          all.add(new Found(path, TermIndex.valueOf(term, Long.parseLong(name.group(2)))));
        }
      }
    }
    // Avoids Comparator's factory methods, whose lambdas are linked again at each start-up.
    all.sort((a, b) -> Long.compare(b.at.getIndex(), a.at.getIndex()));
    return all;
  }

  private static FileListSnapshotInfo info(Found found, List<Path> files) {
    // The digests are left null, because Ratis computes a file's digest when it sends the file.
    return new FileListSnapshotInfo(
        files.stream().map(file -> new FileInfo(file, null)).toList(),
        found.at.getTerm(),
        found.at.getIndex());
  }

  /** Where Ratis collects the chunks of incoming snapshots, in one directory per transfer. */
  @Override
  public File getTmpDir() {
    return dir.resolveSibling("tmp").toFile();
  }

  /**
   * Returns a scratch directory instead of the real snapshot directory. After receiving a snapshot,
   * Ratis replaces the returned directory with the download, neither atomically nor durably. By
   * then {@link #install} has safely moved the snapshot to the real one.
   */
  @Override
  public File getSnapshotDir() {
    return dir.resolveSibling("received").toFile();
  }

  @Override
  public void format() {}

  /** Does nothing, because {@link #write} deletes old snapshots. */
  @Override
  public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {}
}
