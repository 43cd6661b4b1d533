package dev.signalbox.server.ops.backup;

import dev.signalbox.api.members.v1.MemberBackupsGrpc;
import dev.signalbox.api.v1.BackupChunk;
import dev.signalbox.api.v1.BackupRequest;
import dev.signalbox.api.v1.MaintenanceGrpc;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.CallContext;
import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/** Serves backups. The server that has the default database writes them; others relay. */
public final class Backups {
  private static final String WRITER = "a SQL program that writes to the default database";

  private final OtherServers others;
  private final BackupSource source;
  private final Replica replica;
  private final Semaphore turn = new Semaphore(1);

  public Backups(OtherServers others, BackupSource source) {
    this.others = others;
    this.source = source;
    this.replica = source.replica();
  }

  public void register(OperationTable table) {
    table.streaming(MaintenanceGrpc.getBackupMethod(), this::stream);
    table.streaming(MemberBackupsGrpc.getBackupMethod(), this::stream);
  }

  private void stream(CallContext call, BackupRequest request, Handler.Sink<BackupChunk> out)
      throws IOException {
    write(
        request,
        chunk -> {
          try {
            return out.put(chunk);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ApiErrors.from(e);
          }
        });
  }

  /** Blocks until the last chunk has been sent, or {@code client} returns false. */
  private void write(BackupRequest request, Predicate<BackupChunk> client) throws IOException {
    // Also for a relayed call, which the dispatcher treats as a server's.
    replica.barrier().await();
    Optional<Group.Member> other = request.getWithoutDatabase() ? Optional.empty() : otherHolder();
    if (other.isPresent()) {
      relay(other.get(), request, client);
      return;
    }
    if (!replica.history().isComplete()) {
      throw rejected(others.self() + " is still fetching earlier runs; try again later");
    }
    if (!turn.tryAcquire()) {
      throw rejected(
          "another backup is running on " + others.self() + "; try again when it has ended");
    }
    try {
      Pieces out = new Pieces(piece -> send(client, BackupChunk.newBuilder().setData(piece)));
      source.write(
          request, out, () -> send(client, BackupChunk.newBuilder().setWaitingFor(WRITER)));
      out.close();
    } finally {
      turn.release();
    }
  }

  private static void send(Predicate<BackupChunk> client, BackupChunk.Builder chunk) {
    if (!client.test(chunk.build())) {
      throw rejected("the client has disconnected");
    }
  }

  /** Empty if the default database is here. */
  private Optional<Group.Member> otherHolder() {
    if (replica.alone()) {
      return Optional.empty();
    }
    Group.Member holder =
        replica.workerStatuses(0).stream()
            .filter(worker -> worker.labels().contains(Labels.DEFAULT_DATABASE))
            .flatMap(worker -> others.group().members().find(worker.id().value()).stream())
            .findFirst()
            .orElseThrow(() -> withoutDatabase("no running server has the default database"));
    return holder.id().equals(others.self()) ? Optional.empty() : Optional.of(holder);
  }

  private void relay(Group.Member holder, BackupRequest request, Predicate<BackupChunk> client) {
    // Closing the context cancels the call, so that the other server releases its lock.
    try (Context.CancellableContext call = Context.ROOT.withCancellation()) {
      call.run(
          () -> {
            Channel channel = others.channels().channel(holder.address());
            // Releases without authentication have only the users' call.
            Iterator<BackupChunk> chunks =
                replica.state().auth().authority().isPresent()
                    ? MemberBackupsGrpc.newBlockingStub(channel).backup(request)
                    : MaintenanceGrpc.newBlockingStub(channel).backup(request);
            while (chunks.hasNext() && client.test(chunks.next())) {}
          });
    } catch (StatusRuntimeException e) {
      String reason = String.valueOf(e.getStatus().getDescription());
      if (ErrorCode.isCoded(reason)) {
        throw ServiceException.of(ErrorCode.Status.CONFLICT, reason);
      }
      boolean old = e.getStatus().getCode() == Status.Code.UNIMPLEMENTED;
      throw withoutDatabase(
          "%s has the default database, and %s"
              .formatted(holder.id(), old ? "runs an older release" : "is not responding"));
    }
  }

  private static ServiceException withoutDatabase(String problem) {
    return rejected(problem + ". To back up everything else, add --without-database");
  }

  private static ServiceException rejected(String problem) {
    return new ServiceException(ErrorCode.BACKUP_CONFLICT, problem);
  }
}
