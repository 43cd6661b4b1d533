package dev.signalbox.cli.command.admin;

import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.DrainRequest;
import dev.signalbox.api.v1.GetClusterRequest;
import dev.signalbox.api.v1.MaintenanceGrpc;
import dev.signalbox.api.v1.TransferLeaderRequest;
import dev.signalbox.cli.connect.RetryPeriod;
import dev.signalbox.cli.session.Session;
import java.util.concurrent.locks.LockSupport;

/** The calls behind {@code signalbox cluster drain|undrain|transfer-leader}. */
record ClusterMaintenance(Session session) {
  private static final long POLL_NS = 500_000_000;

  ClusterInfo drain(DrainRequest request, boolean wait) {
    String id = request.getId();
    ClusterInfo info = session.of(MaintenanceGrpc::newBlockingStub, stub -> stub.drain(request));
    int shown = 0;
    // Without a leader, the responding server's count of running tasks may be too low.
    while (wait && (running(info, id) > 0 || !hasLeader(info))) {
      if (running(info, id) != shown) {
        shown = running(info, id);
        session.link().notice("tasks still running on " + id + ": " + shown);
      }
      LockSupport.parkNanos(POLL_NS);
      info =
          session
              .link()
              .call(
                  RetryPeriod.FOLLOW,
                  stub -> stub.getCluster(GetClusterRequest.getDefaultInstance()));
    }
    return info;
  }

  static int running(ClusterInfo info, String id) {
    return info.getWorkersList().stream()
        .filter(worker -> worker.getId().equals(id))
        .mapToInt(worker -> worker.hasSlotsUsed() ? worker.getSlotsUsed() : worker.getRunning())
        .sum();
  }

  private static boolean hasLeader(ClusterInfo info) {
    return info.getMembersList().stream().anyMatch(ClusterInfo.Member::hasBehind);
  }

  ClusterInfo undrain(String id) {
    DrainRequest request = DrainRequest.newBuilder().setId(id).build();
    return session.of(MaintenanceGrpc::newBlockingStub, stub -> stub.undrain(request));
  }

  ClusterInfo transferLeader(String id) {
    TransferLeaderRequest request = TransferLeaderRequest.newBuilder().setId(id).build();
    return session.of(MaintenanceGrpc::newBlockingStub, stub -> stub.transferLeader(request));
  }
}
