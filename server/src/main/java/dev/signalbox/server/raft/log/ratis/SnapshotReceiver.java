package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.raft.log.DiskGate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The follower's side of a snapshot transfer. Ratis checks the sender's term and writes the chunks.
 * This class adds the check for disk space, verification, syncing, and the removal of interrupted
 * transfers.
 */
final class SnapshotReceiver {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);

  /** Keeps the final sync short, so that the request with the last chunk does not time out. */
  private static final int CHUNKS_PER_SYNC = 16;

  private static final long ABANDONED_AFTER_NS = TimeUnit.MINUTES.toNanos(1);

  private final SnapshotStore store;
  private final DiskGate gate;
  private final Consumer<Throwable> reopenLog;

  /** The chunk that Ratis is handling. */
  private @Nullable SnapshotChunkProto current;

  private boolean published;
  private boolean closed;
  private long lastChunkNs = System.nanoTime();

  SnapshotReceiver(SnapshotStore store, DiskGate gate, Consumer<Throwable> reopenLog) {
    this.store = store;
    this.gate = gate;
    this.reopenLog = reopenLog;
  }

  /** Handles one chunk. After a failure the leader starts the transfer again. */
  synchronized InstallSnapshotReplyProto receive(
      RaftServer server, InstallSnapshotRequestProto request) throws IOException {
    if (closed) {
      throw new IOException("the log is closed");
    }
    SnapshotChunkProto chunk = request.getSnapshotChunk();
    current = chunk;
    published = false;
    try {
      InstallSnapshotReplyProto reply = server.installSnapshot(request);
      if (reply.getResult() == InstallSnapshotResult.SUCCESS) {
        accepted(chunk);
      }
      return reply;
    } catch (IOException | RuntimeException e) {
      if (published) {
        // The snapshot is stored, but Ratis may not have loaded it. Reopening the log does.
        reopenLog.accept(e);
      }
      removeTransfers(directory(chunk)::equals);
      throw new IOException("the snapshot was not installed: " + e.getMessage(), e);
    } finally {
      current = null;
      lastChunkNs = System.nanoTime();
    }
  }

  private void accepted(SnapshotChunkProto chunk) throws IOException {
    if (chunk.getDone()) {
      Disk.deleteTree(store.getSnapshotDir().toPath());
      LOG.info(
          "event=snapshot_received index={} bytes={}",
          chunk.getTermIndex().getIndex(),
          chunk.getTotalSize());
    } else if (chunk.getRequestIndex() == 0) {
      removeTransfers(transfer -> !transfer.equals(directory(chunk)));
      if (!gate.fits(chunk.getTotalSize())) {
        throw new CodedIOException(
            ErrorCode.DISK_FULL,
            "the disk of %s has no room for a snapshot of %d bytes. Free some space"
                .formatted(store.getTmpDir(), chunk.getTotalSize()));
      }
    } else if (chunk.getRequestIndex() % CHUNKS_PER_SYNC == 0) {
      Disk.syncTree(directory(chunk));
    }
  }

  /** Runs inside {@link #receive}, after Ratis wrote the last chunk and before it purges. */
  synchronized void publish() {
    SnapshotChunkProto chunk = Objects.requireNonNull(current);
    try {
      store.install(directory(chunk), TermIndex.valueOf(chunk.getTermIndex()));
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    } finally {
      published = store.latestIndex() == chunk.getTermIndex().getIndex();
    }
  }

  /** Removes a transfer whose sender has gone silent. */
  synchronized void removeAbandoned() {
    if (!closed && System.nanoTime() - lastChunkNs > ABANDONED_AFTER_NS) {
      removeTransfers(transfer -> true);
    }
  }

  /** Waits for the current chunk and rejects later ones, so that the directory can be reopened. */
  synchronized void close() {
    closed = true;
  }

  private void removeTransfers(DirectoryStream.Filter<Path> filter) {
    Path root = store.getTmpDir().toPath();
    if (!Files.isDirectory(root)) {
      return;
    }
    try (DirectoryStream<Path> transfers = Files.newDirectoryStream(root, filter)) {
      for (Path transfer : transfers) {
        Disk.deleteTree(transfer);
      }
    } catch (IOException e) {
      LOG.warn("event=snapshot_transfer_not_removed dir={}", root, e);
    }
  }

  /** Where Ratis's SnapshotManager collects this transfer's chunks. The name must match. */
  private Path directory(SnapshotChunkProto chunk) {
    return store.getTmpDir().toPath().resolve("snapshot-" + chunk.getRequestId());
  }
}
