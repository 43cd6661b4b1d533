package dev.signalbox.server.service;

import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.DrainRequest;
import dev.signalbox.api.v1.MaintenanceGrpc;
import dev.signalbox.api.v1.RemoveServerRequest;
import dev.signalbox.api.v1.ServerInfo;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.TransferLeaderRequest;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.access.Caller;
import dev.signalbox.server.access.Refusals;
import dev.signalbox.server.access.ServiceException;
import dev.signalbox.server.access.ServiceException.Kind;
import dev.signalbox.server.fetch.RunMessages;
import dev.signalbox.server.operation.OperationTable;
import dev.signalbox.server.replica.ReplicatedState;
import dev.signalbox.server.replica.ServerFacts;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Shows and maintains the cluster. Each call may block, and returns the cluster as it is then. */
public record ClusterService(ReplicatedState replica) {
  void register(OperationTable table) {
    table.blocking(SignalboxGrpc.getGetServerInfoMethod(), (caller, request) -> serverInfo(caller));
    table.blocking(SignalboxGrpc.getGetClusterMethod(), (caller, request) -> describe(caller));
    table.blocking(SignalboxGrpc.getRemoveServerMethod(), this::removeServer);
    table.blocking(
        SignalboxGrpc.getFinalizeUpgradeMethod(), (caller, request) -> finalizeUpgrade(caller));
    table.blocking(
        MaintenanceGrpc.getDrainMethod(), (caller, request) -> drain(caller, request, true));
    table.blocking(
        MaintenanceGrpc.getUndrainMethod(), (caller, request) -> drain(caller, request, false));
    table.blocking(MaintenanceGrpc.getTransferLeaderMethod(), this::transferLeader);
  }

  public ServerInfo serverInfo(Caller caller) {
    ServerFacts facts = replica.facts();
    Optional<String> refusal =
        replica.barrier().cutOff()
            ? Optional.ofNullable(Refusals.cutOff().getMessage())
            : replica.refusal();
    return ServerInfo.newBuilder()
        .setVersion(facts.version())
        .setNode(facts.node())
        .setCluster(facts.cluster())
        .setStartTime(RunMessages.time(facts.startMs()))
        .setLiveRuns(facts.liveRuns())
        .setFinishedRuns(facts.finishedRuns())
        .setAppliedIndex(facts.appliedIndex())
        .setLeader(facts.leader())
        .setDataDir(facts.dataDir())
        .setHttpAddress(facts.httpAddress())
        .setUiUrl(facts.web().uiUrl())
        .setPublicUrl(facts.web().publicUrl())
        .addAllHttpHosts(facts.web().hostNames())
        .setExitsWhenIdle(facts.web().exitsWhenIdle())
        .setAccepting(refusal.isEmpty())
        .setRefusal(refusal.orElse(""))
        .build();
  }

  public ClusterInfo describe(Caller caller) {
    ClusterInfo info = replica.admin().describe();
    if (Roles.seesAll(caller)) {
      return info;
    }
    ClusterInfo.Builder shown = info.toBuilder().clearWarnings();
    for (ClusterInfo.Worker.Builder worker : shown.getWorkersBuilderList()) {
      List<String> visible =
          worker.getAttemptsList().stream().filter(attempt -> sees(caller, attempt)).toList();
      worker.clearAttempts().addAllAttempts(visible);
    }
    return shown.build();
  }

  /** For an attempt such as "r42/train/1". */
  private boolean sees(Caller caller, String attempt) {
    OptionalLong run = RunId.parse(attempt.split("/", 2)[0]);
    return run.isPresent()
        && replica
            .live(new RunId(run.getAsLong()))
            .filter(live -> Roles.sees(caller, live))
            .isPresent();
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
