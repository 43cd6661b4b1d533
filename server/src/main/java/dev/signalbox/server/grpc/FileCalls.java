package dev.signalbox.server.grpc;

import dev.signalbox.api.v1.FileServiceGrpc;
import dev.signalbox.api.v1.ListArtifactsRequest;
import dev.signalbox.api.v1.ListArtifactsResponse;
import dev.signalbox.api.v1.ReadBlobRequest;
import dev.signalbox.api.v1.ReadBlobResponse;
import dev.signalbox.api.v1.WriteBlobRequest;
import dev.signalbox.api.v1.WriteBlobResponse;
import dev.signalbox.server.access.Caller;
import dev.signalbox.server.service.FileService;
import io.grpc.stub.StreamObserver;

/** The calls for artifacts and blobs. */
final class FileCalls extends FileServiceGrpc.FileServiceImplBase {
  private final FileService service;
  private final CallDispatcher answering;

  FileCalls(FileService service, CallDispatcher answering) {
    this.service = service;
    this.answering = answering;
  }

  @Override
  public void listArtifacts(
      ListArtifactsRequest request, StreamObserver<ListArtifactsResponse> observer) {
    Caller caller = GateInterceptor.caller();
    answering.onBlocking(observer, () -> service.list(caller, request));
  }

  @Override
  public void writeBlob(WriteBlobRequest request, StreamObserver<WriteBlobResponse> observer) {
    Caller caller = GateInterceptor.caller();
    answering.onBlocking(observer, () -> service.write(caller, request));
  }

  @Override
  public void readBlob(ReadBlobRequest request, StreamObserver<ReadBlobResponse> observer) {
    Caller caller = GateInterceptor.caller();
    answering.onBlocking(observer, () -> service.read(caller, request));
  }
}
