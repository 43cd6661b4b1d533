package dev.signalbox.server.cluster;

import dev.signalbox.api.members.v1.MemberBlobsGrpc;
import dev.signalbox.api.v1.ReadBlobRequest;
import dev.signalbox.api.v1.ReadBlobResponse;
import dev.signalbox.api.v1.WriteBlobRequest;
import dev.signalbox.api.v1.WriteBlobResponse;
import dev.signalbox.files.FileProblem;
import dev.signalbox.server.blob.BlobMessages;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;

/** Serves this server's blobs to the other servers. */
public final class MemberBlobCalls extends MemberBlobsGrpc.MemberBlobsImplBase {
  private final ClusterBlobs blobs;
  private final Executor blocking;

  public MemberBlobCalls(ClusterBlobs blobs, Executor blocking) {
    this.blobs = blobs;
    this.blocking = blocking;
  }

  @Override
  public void collect(WriteBlobRequest request, StreamObserver<WriteBlobResponse> observer) {
    answer(observer, () -> BlobMessages.write(blobs.here(true), request));
  }

  @Override
  public void copy(WriteBlobRequest request, StreamObserver<WriteBlobResponse> observer) {
    answer(observer, () -> BlobMessages.write(blobs.here(false), request));
  }

  @Override
  public void read(ReadBlobRequest request, StreamObserver<ReadBlobResponse> observer) {
    answer(observer, () -> BlobMessages.read(blobs.here(false), request));
  }

  private <T> void answer(StreamObserver<T> observer, Callable<T> call) {
    blocking.execute(
        () -> {
          try {
            observer.onNext(call.call());
            observer.onCompleted();
          } catch (Exception e) {
            Status status =
                e instanceof FileProblem ? Status.FAILED_PRECONDITION : Status.UNAVAILABLE;
            observer.onError(status.withDescription(e.getMessage()).asRuntimeException());
          }
        });
  }
}
