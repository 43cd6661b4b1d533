package dev.signalbox.server.store.blob;

import dev.signalbox.api.members.v1.MemberBlobsGrpc;
import dev.signalbox.files.FileProblem;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.wire.BlobMessages;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.concurrent.Callable;

/** Serves this server's blobs to the other servers. */
public record MemberBlobCalls(ClusterBlobs blobs) {
  public void register(OperationTable table) {
    table.blocking(
        MemberBlobsGrpc.getCollectMethod(),
        (caller, request) -> serve(() -> BlobMessages.write(blobs.here(true), request)));
    table.blocking(
        MemberBlobsGrpc.getCopyMethod(),
        (caller, request) -> serve(() -> BlobMessages.write(blobs.here(false), request)));
    table.blocking(
        MemberBlobsGrpc.getReadMethod(),
        (caller, request) -> serve(() -> BlobMessages.read(blobs.here(false), request)));
  }

  private static <T> T serve(Callable<T> call) throws StatusException {
    try {
      return call.call();
    } catch (Exception e) {
      Status status = e instanceof FileProblem ? Status.FAILED_PRECONDITION : Status.UNAVAILABLE;
      throw status.withDescription(e.getMessage()).asException();
    }
  }
}
