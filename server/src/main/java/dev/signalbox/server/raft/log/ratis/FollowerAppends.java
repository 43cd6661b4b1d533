package dev.signalbox.server.raft.log.ratis;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.IOUtils;

/**
 * Passes a leader's appends to Ratis, and acknowledges entries only when they are on the disk.
 *
 * <p>Ratis 3.3.0 needs help with that. With its "compose" option, it drops an append whose first
 * index is still being written, whatever the term. {@link Settings} turns that off. Then Ratis
 * needs one append at a time, and it acknowledges a resent entry as soon as it is in memory.
 */
final class FollowerAppends {
  private final RaftServer server;
  private final RaftServer.Division division;
  private final ReentrantLock lock = new ReentrantLock();

  /** Completes when all earlier writes have ended. Guarded by the lock. */
  private CompletableFuture<?> written = CompletableFuture.completedFuture(null);

  FollowerAppends(RaftServer server, RaftServer.Division division) {
    this.server = server;
    this.division = division;
  }

  /** Blocks until the entries are on disk. */
  AppendEntriesReplyProto append(AppendEntriesRequestProto request) throws IOException {
    lock.lock();
    return IOUtils.getFromFuture(appendAndUnlock(request), () -> "an append");
  }

  /** Never blocks. Returns empty, and does nothing, if another thread is appending. */
  Optional<CompletableFuture<AppendEntriesReplyProto>> tryAppend(AppendEntriesRequestProto request)
      throws IOException {
    return lock.tryLock() ? Optional.of(appendAndUnlock(request)) : Optional.empty();
  }

  private CompletableFuture<AppendEntriesReplyProto> appendAndUnlock(
      AppendEntriesRequestProto request) throws IOException {
    try {
      CompletableFuture<AppendEntriesReplyProto> reply = server.appendEntriesAsync(request);
      if (request.getEntriesCount() == 0) {
        return reply;
      }
      written = CompletableFuture.allOf(written, reply).handle((_, _) -> null);
      return written.thenCompose(_ -> reply).thenApply(answer -> verified(request, answer));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Fails a successful append reply if the leader must not count it towards a commit. One case is
   * that the entries are not on disk yet, because their write is still queued from when this server
   * was the leader. The other is that the term changed during the append, so this server may have
   * voted without considering these entries.
   */
  private AppendEntriesReplyProto verified(
      AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
    if (reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS
        && (division.getRaftLog().getFlushIndex() < reply.getMatchIndex()
            || division.getInfo().getCurrentTerm() != request.getLeaderTerm())) {
      throw new CompletionException(
          new IOException("entry " + reply.getMatchIndex() + " is not stored in this term"));
    }
    return reply;
  }
}
