package dev.signalbox.server.raft.log;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that the log drives. All methods except {@link #following} are called by one
 * thread at a time, and each call sees the effects of earlier ones.
 */
public interface Applier {
  /**
   * Discards all state, and starts from a snapshot or empty. Called first, and again when the log
   * is reopened (after a full disk) or another member sends a snapshot.
   *
   * @param snapshotDir the verified files of a {@link SnapshotWriter}, or null for an empty state.
   *     It may be deleted after the call: link or copy files that are needed longer.
   * @param index the index of the snapshot's last entry, or 0
   * @throws IOException if the snapshot can't be read; the log then tries the previous one
   */
  void restore(@Nullable Path snapshotDir, long index) throws IOException;

  /**
   * Applies one entry, in memory only. Indexes grow but have gaps (the log's own entries). An
   * exception is a bug: it halts the log (see {@code RatisLog.failed}).
   *
   * @param local the object given to {@link Log#append}, or null if the entry was proposed by
   *     another member or before a restart
   * @return whether other members should learn at once that the entry is committed
   */
  boolean apply(long index, byte[] entry, @Nullable Object local);

  /**
   * Takes a cheap copy of the state at the index. Only Raft-internal entries lie between the last
   * applied entry and that index. This call blocks applying; the returned writer does not.
   */
  SnapshotWriter snapshot(long index);

  /**
   * Called when this server is the leader and has applied all entries of earlier terms, so leader
   * duties may start. An exception halts the log, as in {@link #apply}.
   */
  void leading(long term);

  /** Called on any thread when leadership ends, and also if it never began. Must be quick. */
  void following();
}
