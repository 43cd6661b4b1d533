package dev.signalbox.server.grpc;

import dev.signalbox.api.v1.BackupChunk;
import dev.signalbox.api.v1.BackupRequest;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.DrainRequest;
import dev.signalbox.api.v1.MaintenanceGrpc;
import dev.signalbox.api.v1.TransferLeaderRequest;
import dev.signalbox.server.access.Caller;
import dev.signalbox.server.access.Refusals;
import dev.signalbox.server.service.BackupWriter;
import dev.signalbox.server.service.ClusterService;
import io.grpc.stub.StreamObserver;

/** The calls for maintaining machines. They wait for the leader, so they leave the event loop. */
final class MaintenanceCalls extends MaintenanceGrpc.MaintenanceImplBase {
  private final ClusterService service;
  private final BackupWriter backups;
  private final CallDispatcher answering;

  MaintenanceCalls(ClusterService service, BackupWriter backups, CallDispatcher answering) {
    this.backups = backups;
    this.service = service;
    this.answering = answering;
  }

  @Override
  public void backup(BackupRequest request, StreamObserver<BackupChunk> observer) {
    StreamWriter<BackupChunk> outlet = new StreamWriter<>(observer);
    answering.streaming(
        observer, outlet, () -> backups.write(request, chunk -> put(outlet, chunk)));
  }

  private static boolean put(StreamWriter<BackupChunk> outlet, BackupChunk chunk) {
    try {
      return outlet.put(chunk);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Refusals.from(e);
    }
  }

  @Override
  public void drain(DrainRequest request, StreamObserver<ClusterInfo> observer) {
    Caller caller = GateInterceptor.caller();
    answering.onBlocking(observer, () -> service.drain(caller, request, true));
  }

  @Override
  public void undrain(DrainRequest request, StreamObserver<ClusterInfo> observer) {
    Caller caller = GateInterceptor.caller();
    answering.onBlocking(observer, () -> service.drain(caller, request, false));
  }

  @Override
  public void transferLeader(TransferLeaderRequest request, StreamObserver<ClusterInfo> observer) {
    Caller caller = GateInterceptor.caller();
    answering.onBlocking(observer, () -> service.transferLeader(caller, request));
  }
}
