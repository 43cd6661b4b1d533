package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.raft.log.Applier;
import dev.signalbox.server.raft.log.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;

/** Reads and replaces the log of a server that is not running. */
public final class OfflineLog {
  private final Path dir;
  private final Path next;
  private final Path previous;

  /** Opens the log's directory, and finishes any {@link #replace} that a crash interrupted. */
  public OfflineLog(Path dir) throws IOException {
    this.dir = dir;
    this.next = dir.resolveSibling(dir.getFileName() + ".new");
    this.previous = dir.resolveSibling(dir.getFileName() + ".old");
    if (Files.exists(previous) && !Files.exists(dir)) {
      Files.move(next, dir, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  public boolean hasOtherMembers() throws IOException {
    return RatisMember.group(RatisConfig.single(dir)).getPeers().size() > 1;
  }

  /** Applies the newest snapshot and every entry after it, committed or not. */
  public void replay(Applier applier) throws IOException {
    DiskFormat.open(Files.createDirectories(dir)).close();
    RatisConfig config = RatisConfig.single(dir);
    Path snapshotDir = RatisMember.snapshotDir(config);
    SegmentCheck.Extent extent = SegmentCheck.recover(RatisMember.current(config), snapshotDir);
    SnapshotStore snapshots = new SnapshotStore(snapshotDir);
    snapshots.open();
    long after = snapshots.restore(applier).map(TermIndex::getIndex).orElse(-1L);
    if (extent.first() > after + 1 || (extent.first() < 0 && snapshots.fellBack())) {
      throw new LogDamagedException(
          ErrorCode.LOG_DAMAGED,
          "the log in %s lacks entries after %d. Use another server, or restore a backup"
              .formatted(dir, after));
    }
    for (Path segment : SegmentCheck.files(RatisMember.current(config))) {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
      int at = SegmentRecord.FILE_HEADER_BYTES;
      for (SegmentRecord record; (record = SegmentRecord.at(bytes, at)) != null; ) {
        LogEntryProto entry = record.entry(bytes, at);
        if (entry.getIndex() > after && entry.hasStateMachineLogEntry()) {
          byte[] data = Proposal.entryOf(entry.getStateMachineLogEntry().getLogData());
          applier.apply(entry.getIndex(), data, null);
        }
        at = record.end();
      }
    }
  }

  /** Replaces the log with one that has only this snapshot, and no members yet. */
  public void replace(long index, FeatureLevel level, SnapshotWriter snapshot) throws IOException {
    Disk.deleteTree(next);
    Disk.deleteTree(previous);
    Files.createDirectories(next);
    try (DiskFormat format = DiskFormat.open(next)) {
      format.require(level);
    }
    // Use a term that elections never reach, so that the old cluster's leaders are ignored.
    long term = Instant.now().getEpochSecond();
    RatisConfig config = RatisConfig.single(next);
    SnapshotStore snapshots = new SnapshotStore(RatisMember.snapshotDir(config));
    snapshots.open();
    snapshots.write(TermIndex.valueOf(term, index), snapshot);
    VoteFile.write(Files.createDirectories(RatisMember.current(config)), term);
    Disk.syncTree(next);
    if (Files.exists(dir)) {
      Files.move(dir, previous, StandardCopyOption.ATOMIC_MOVE);
    }
    Files.move(next, dir, StandardCopyOption.ATOMIC_MOVE);
    Disk.sync(dir.resolve(".."));
    Disk.deleteTree(previous);
  }
}
