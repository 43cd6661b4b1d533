package dev.signalbox.server.service;

import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.DrainRequest;
import dev.signalbox.api.v1.RemoveServerRequest;
import dev.signalbox.api.v1.TransferLeaderRequest;
import dev.signalbox.server.access.Caller;
import dev.signalbox.server.access.ServiceException;
import dev.signalbox.server.access.ServiceException.Kind;
import dev.signalbox.server.replica.ReplicatedState;
import java.util.Optional;

/** Shows and maintains the cluster. Each call may block, and returns the cluster as it is then. */
public final class ClusterService {
  private final ReplicatedState replica;

  ClusterService(ReplicatedState replica) {
    this.replica = replica;
  }

  public ClusterInfo describe(Caller caller) {
    return replica.admin().describe();
  }

  public ClusterInfo removeServer(Caller caller, RemoveServerRequest request) {
    // Released clients expect a conflict for every error of this call.
    replica
        .admin()
        .remove(request.getId())
        .ifPresent(
            error -> {
              throw ServiceException.of(Kind.CONFLICT, error);
            });
    return describe(caller);
  }

  public ClusterInfo finalizeUpgrade(Caller caller) {
    return after(caller, replica.admin().finalizeUpgrade());
  }

  public ClusterInfo drain(Caller caller, DrainRequest request, boolean drained) {
    return after(caller, replica.admin().drain(request.getId(), drained));
  }

  public ClusterInfo transferLeader(Caller caller, TransferLeaderRequest request) {
    return after(caller, replica.admin().transferLeader(request.getId()));
  }

  private ClusterInfo after(Caller caller, Optional<String> error) {
    if (error.isPresent()) {
      throw ServiceException.of(kindOf(error.get()), error.get());
    }
    return describe(caller);
  }

  private static Kind kindOf(String error) {
    if (error.startsWith("SB-CLUSTER-503")) {
      return Kind.UNAVAILABLE;
    }
    return error.startsWith("SB-CLUSTER-404") ? Kind.NOT_FOUND : Kind.CONFLICT;
  }
}
