package dev.signalbox.server.ops.backup;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.rpc.ServiceException;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds and calls the server that hosts the default SQL databases. */
record DatabaseHolder(Replica replica, OtherServers others) {
  /** The server with the default databases is unavailable. The message is for users. */
  static final class UnavailableException extends Exception {
    private static final long serialVersionUID = 1L;

    UnavailableException(String why, @Nullable Throwable cause) {
      super(why, cause);
    }
  }

  /** The servers that have the default databases, normally exactly one. */
  List<Group.Member> all() {
    return replica.workerStatuses(0).stream()
        .filter(worker -> worker.labels().contains(Labels.DEFAULT_DATABASE))
        .flatMap(worker -> others.group().members().find(worker.id().value()).stream())
        .toList();
  }

  <T> T call(Supplier<T> here, Function<Channel, T> there) throws UnavailableException {
    // The dispatcher does not wait for current state when another server relays the call.
    replica.barrier().await();
    if (replica.alone()) {
      return here.get();
    }
    Group.Member holder =
        all().stream()
            .findFirst()
            .orElseThrow(
                () -> new UnavailableException("no running server has the default database", null));
    if (holder.id().equals(others.self())) {
      return here.get();
    }
    Context.CancellableContext call = Context.ROOT.withCancellation();
    Context before = call.attach();
    try {
      return there.apply(others.channels().channel(holder.address()));
    } catch (StatusRuntimeException e) {
      String reason = String.valueOf(e.getStatus().getDescription());
      if (ErrorCode.isCoded(reason)) {
        throw ServiceException.of(ErrorCode.Status.CONFLICT, reason);
      }
      boolean old = e.getStatus().getCode() == Status.Code.UNIMPLEMENTED;
      throw new UnavailableException(
          "%s has the default database, and %s"
              .formatted(holder.id(), old ? "runs an older release" : "is not responding"),
          e);
    } finally {
      // Ends an abandoned call, so that the other server releases its locks.
      call.detachAndCancel(before, null);
    }
  }
}
