package dev.signalbox.server;

import dev.signalbox.api.members.v1.MemberBackupsGrpc;
import dev.signalbox.api.v1.BackupChunk;
import dev.signalbox.api.v1.BackupRequest;
import dev.signalbox.api.v1.MaintenanceGrpc;
import dev.signalbox.server.access.Refusals;
import dev.signalbox.server.armada.ArmadaServices;
import dev.signalbox.server.backup.Backups;
import dev.signalbox.server.cluster.MemberBlobCalls;
import dev.signalbox.server.cluster.MembersCalls;
import dev.signalbox.server.doctor.DoctorService;
import dev.signalbox.server.operation.CallContext;
import dev.signalbox.server.operation.Handler;
import dev.signalbox.server.operation.OperationTable;
import dev.signalbox.server.service.Api;
import dev.signalbox.server.service.Services;
import dev.signalbox.server.session.WorkerCalls;
import dev.signalbox.server.sqlflow.SqlFlowLimits;
import dev.signalbox.server.sqlflow.SqlFlowService;
import java.io.IOException;
import java.util.concurrent.Executor;

/**
 * Everything that handles calls: of users, of SQLFlow's and Armada's clients, and of the cluster.
 */
record ApiParts(
    Services services,
    ArmadaServices armada,
    Backups backups,
    Internal internal,
    SecurityParts.Connected security,
    DoctorService doctor,
    Executor blocking) {

  /** The handlers for other servers and for workers. */
  record Internal(MembersCalls members, MemberBlobCalls blobs, WorkerCalls workers) {}

  /** Builds the operation table. This loads many classes, so the ports' thread calls it. */
  Api api() {
    OperationTable table = services.operations();
    table.streaming(MaintenanceGrpc.getBackupMethod(), this::backup);
    table.streaming(MemberBackupsGrpc.getBackupMethod(), this::backup);
    new SqlFlowService(services, SqlFlowLimits.DEFAULT, security.sqlFlowJobIds(), blocking)
        .register(table);
    armada.register(table);
    security.register(table);
    doctor.register(table);
    internal.members().register(table);
    internal.blobs().register(table);
    internal.workers().register(table);
    return new Api(services, table);
  }

  private void backup(CallContext call, BackupRequest request, Handler.Sink<BackupChunk> out)
      throws IOException {
    backups.write(
        request,
        chunk -> {
          try {
            return out.put(chunk);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Refusals.from(e);
          }
        });
  }
}
