package dev.signalbox.server.backup;

import dev.signalbox.api.members.v1.MemberBackupsGrpc;
import dev.signalbox.api.v1.BackupChunk;
import dev.signalbox.api.v1.BackupRequest;
import dev.signalbox.api.v1.MaintenanceGrpc;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.server.access.ServiceException;
import dev.signalbox.server.access.ServiceException.Kind;
import dev.signalbox.server.cluster.MemberChannels;
import dev.signalbox.server.log.Group;
import dev.signalbox.server.replica.Node;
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

  private final String self;
  private final Group group;
  private final MemberChannels channels;
  private final BackupSource source;
  private final Node node;
  private final Semaphore turn = new Semaphore(1);

  public Backups(String self, Group group, MemberChannels channels, BackupSource source) {
    this.self = self;
    this.group = group;
    this.channels = channels;
    this.source = source;
    this.node = source.node();
  }

  /** Blocks until the last chunk has been sent, or {@code client} returns false. */
  public void write(BackupRequest request, Predicate<BackupChunk> client) throws IOException {
    // Also for a relayed call, which the dispatcher treats as a server's.
    node.barrier().await();
    Optional<Group.Member> other = request.getWithoutDatabase() ? Optional.empty() : otherHolder();
    if (other.isPresent()) {
      relay(other.get(), request, client);
      return;
    }
    if (!node.knowsAll()) {
      throw rejected(self + " is still fetching earlier runs; try again later");
    }
    if (!turn.tryAcquire()) {
      throw rejected("another backup is running on " + self + "; try again when it has ended");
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
    if (node.alone()) {
      return Optional.empty();
    }
    Group.Member holder =
        node.workers(0).stream()
            .filter(worker -> worker.labels().contains(Labels.DEFAULT_DATABASE))
            .flatMap(worker -> group.members().find(worker.id().value()).stream())
            .findFirst()
            .orElseThrow(() -> withoutDatabase("no running server has the default database"));
    return holder.id().equals(self) ? Optional.empty() : Optional.of(holder);
  }

  private void relay(Group.Member holder, BackupRequest request, Predicate<BackupChunk> client) {
    // Closing the context cancels the call, so that the other server releases its lock.
    try (Context.CancellableContext call = Context.ROOT.withCancellation()) {
      call.run(
          () -> {
            Channel channel = channels.channel(holder.address());
            // Releases without authentication have only the users' call.
            Iterator<BackupChunk> chunks =
                node.state().auth().authority().isPresent()
                    ? MemberBackupsGrpc.newBlockingStub(channel).backup(request)
                    : MaintenanceGrpc.newBlockingStub(channel).backup(request);
            while (chunks.hasNext() && client.test(chunks.next())) {}
          });
    } catch (StatusRuntimeException e) {
      String reason = String.valueOf(e.getStatus().getDescription());
      if (reason.startsWith("SB-")) {
        throw ServiceException.of(Kind.CONFLICT, reason);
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
    return new ServiceException(Kind.CONFLICT, "SB-BACKUP-409", problem);
  }
}
