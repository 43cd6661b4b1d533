package dev.signalbox.server.raft.log;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A durable, ordered, replicated sequence of entries. Thread-safe.
 *
 * <p>Appends made one after the other by one thread are applied in that order, if they are applied.
 */
public interface Log extends AutoCloseable {
  /** The maximum size of an entry. Exceeding it is a bug in the caller. */
  int ENTRY_BYTES_MAX = 4 * 1024 * 1024;

  /** The source of an entry, which decides how it is handled when the disk is nearly full. */
  enum Origin {
    /** A client request. Rejected when space is low, so that running work can finish. */
    CLIENT,
    /** An internal entry, such as a report or timer. Queued in order until there is space. */
    INTERNAL
  }

  /**
   * Appends one entry. The log keeps the array, so the caller must not change it.
   *
   * <p>The stage completes once the entry is durable, committed and applied on this server, or
   * fails with a {@link LogException}. It completes on a log thread, which dependents must not
   * block.
   *
   * @param entry at most {@link #ENTRY_BYTES_MAX} bytes
   * @param local passed to {@link Applier#apply} on this server if this append caused that call
   *     (never after a restart)
   */
  CompletionStage<Void> append(byte[] entry, Origin origin, @Nullable Object local);

  /** True between {@link Applier#leading} and {@link Applier#following}. */
  boolean leading();

  default Group group() {
    return Group.ALONE;
  }

  /** The index of the newest entry applied here; 0 for none. */
  long appliedIndex();

  /**
   * Why client entries are currently rejected, as a message for users ({@code SB-DISK-507…}); empty
   * if they are accepted. Usually makes no system call, so call it before every submission.
   */
  Optional<String> rejection();

  /**
   * Takes a snapshot if entries were applied since the last one, unless the log has failed or the
   * disk is full. Then stops and releases the files. Appends under way fail with OUTCOME_UNKNOWN or
   * CLOSED.
   */
  @Override
  void close();
}
