package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.server.raft.log.LogException;
import dev.signalbox.server.raft.log.LogException.Kind;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * An append in flight. The stored entry is the proposer's applied index (8 bytes, big-endian),
 * followed by the caller's bytes. {@link SegmentCheck} uses that index to tell a torn write from
 * corruption, because an applied entry cannot be torn.
 */
final class Proposal implements Message {
  static final int HEADER_BYTES = 8;

  private final byte[] entry;
  private final @Nullable Object local;
  private final ByteString content;
  private final CompletableFuture<Void> result = new CompletableFuture<>();

  /** Set just before the entry enters the log. A later failure has an unknown outcome. */
  private volatile boolean entered;

  Proposal(byte[] entry, @Nullable Object local, long appliedIndex) {
    this.entry = entry;
    this.local = local;
    byte[] header = ByteBuffer.allocate(HEADER_BYTES).putLong(appliedIndex).array();
    // Neither array is copied; the caller has promised not to touch the entry.
    this.content =
        UnsafeByteOperations.unsafeWrap(header).concat(UnsafeByteOperations.unsafeWrap(entry));
  }

  static byte[] entryOf(ByteString content) {
    return content.substring(HEADER_BYTES).toByteArray();
  }

  /** The proposer's applied index from the entry's header, or -1 if there is no header. */
  static long appliedIndexOf(ByteString content) {
    return content.size() < HEADER_BYTES ? -1 : content.asReadOnlyByteBuffer().getLong();
  }

  @Override
  public ByteString getContent() {
    return content;
  }

  byte[] entry() {
    return entry;
  }

  @Nullable Object local() {
    return local;
  }

  CompletableFuture<Void> result() {
    return result;
  }

  void enter() {
    entered = true;
  }

  void applied() {
    result.complete(null);
  }

  /**
   * Fails the proposal on a new thread, because Ratis may hold its locks here, and a callback may
   * append again.
   *
   * @param ifNotEntered the kind of failure if the entry certainly never entered the log
   */
  void fail(Kind ifNotEntered, String why, @Nullable Throwable cause) {
    Kind kind = entered ? Kind.OUTCOME_UNKNOWN : ifNotEntered;
    LogException failure = new LogException(kind, why, cause);
    Thread.ofVirtual().name("log-failure").start(() -> result.completeExceptionally(failure));
  }

  @Override
  public String toString() {
    return "entry of " + entry.length + " bytes";
  }
}
