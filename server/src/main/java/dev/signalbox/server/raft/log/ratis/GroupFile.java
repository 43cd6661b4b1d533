package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.platform.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an atomically replaced copy of Ratis's membership file. Ratis rewrites that file in place
 * at each start, so a full disk empties it.
 */
final class GroupFile {
  private static final Logger LOG = LoggerFactory.getLogger(GroupFile.class);
  private static final String FILE = "raft-meta.conf";
  private static final String COPY = "group.conf";

  private final Path ratisDir;
  private final Path file;
  private final Path copy;

  GroupFile(Path ratisDir, Path ownDir) {
    this.ratisDir = ratisDir;
    this.file = ratisDir.resolve(FILE);
    this.copy = ownDir.resolve(COPY);
  }

  /** Repairs a truncated file, or copies an intact one. Must run before Ratis reads it. */
  void repair() throws IOException {
    if (!Files.exists(file)) {
      return;
    }
    if (isWhole(file)) {
      saveCopy(Files.readAllBytes(file));
    } else if (Files.exists(copy) && isWhole(copy)) {
      LOG.warn("event=group_file_mended file={}", file);
      Disk.replace(file, Files.readAllBytes(copy));
    } else if (logBegins()) {
      // The log has never been purged, so Ratis can rebuild the membership from its entries.
      Files.delete(file);
    } else {
      throw new LogDamagedException(
          ErrorCode.LOG_DAMAGED,
          ("the log is damaged: %s is truncated. Restore the data directory"
                  + " from a backup, or rebuild this server from another one")
              .formatted(file));
    }
  }

  private boolean logBegins() throws IOException {
    List<String> logs =
        Disk.list(ratisDir).stream()
            .map(each -> each.getFileName().toString())
            .filter(n -> n.startsWith("log_"))
            .toList();
    return logs.isEmpty()
        || logs.stream().anyMatch(n -> n.startsWith("log_0-") || n.equals("log_inprogress_0"));
  }

  /** Updates the copy after a membership change. */
  void changed(long term, long index, RaftConfigurationProto group) throws IOException {
    try {
      saveCopy(
          LogEntryProto.newBuilder()
              .setTerm(term)
              .setIndex(index)
              .setConfigurationEntry(group)
              .build()
              .toByteArray());
    } catch (IOException e) {
      // Delete the stale copy: an outdated membership could form a false quorum.
      Files.deleteIfExists(copy);
      throw e;
    }
  }

  private void saveCopy(byte[] bytes) throws IOException {
    if (!Files.exists(copy) || !Arrays.equals(Files.readAllBytes(copy), bytes)) {
      Disk.replace(copy, bytes);
    }
  }

  private static boolean isWhole(Path path) throws IOException {
    try {
      return LogEntryProto.parseFrom(Files.readAllBytes(path))
              .getConfigurationEntry()
              .getPeersCount()
          > 0;
    } catch (org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException e) {
      return false;
    }
  }
}
