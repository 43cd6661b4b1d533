package dev.signalbox.server.service.admin;

import dev.signalbox.api.v1.ArmadaGrpc;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.DrainRequest;
import dev.signalbox.api.v1.MaintenanceGrpc;
import dev.signalbox.api.v1.RemoveServerRequest;
import dev.signalbox.api.v1.ServerInfo;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.TransferLeaderRequest;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.cluster.ClusterAdmin;
import dev.signalbox.server.raft.replica.Proposals;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunMessages;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** The API calls for cluster status and maintenance. Each may block. */
public record ClusterService(
    ReplicatedState replica,
    Proposals proposals,
    ClusterAdmin admin,
    Supplier<ServerFacts> server) {
  public void register(OperationTable table) {
    table.blocking(
        SignalboxGrpc.getGetServerInfoMethod(),
        (caller, request) ->
            serverInfo(caller).toBuilder()
                .setArmada(table.has(ArmadaGrpc.getListJobSetsMethod()))
                .build());
    table.blocking(
        SignalboxGrpc.getGetClusterMethod(),
        (caller, request) ->
            request.getUpgradeChecklist() ? withChecklist(caller) : describe(caller));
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
    ServerFacts facts = server.get();
    Optional<String> rejection =
        replica.barrier().cutOff()
            ? Optional.ofNullable(ApiErrors.cutOff().getMessage())
            : proposals.rejection();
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
        .setSupportedLevel(FeatureLevel.CURRENT.number())
        .setAccepting(rejection.isEmpty())
        .setRefusal(rejection.orElse(""))
        .build();
  }

  public ClusterInfo describe(Caller caller) {
    ClusterInfo info = admin.describe();
    if (Roles.seesAll(caller)) {
      return info;
    }
    ClusterInfo.Builder shown = info.toBuilder().clearWarnings();
    for (ClusterInfo.Worker.Builder worker : shown.getWorkersBuilderList()) {
      List<String> visible =
          worker.getAttemptsList().stream().filter(attempt -> sees(caller, attempt)).toList();
      worker.clearAttempts().addAllAttempts(visible);
      // Hide the fields that reveal other namespaces and their OS users.
      List<String> own =
          worker.getReservedForList().stream()
              .filter(namespace -> caller.grants().allows(Role.VIEWER, namespace))
              .toList();
      worker.clearOsUsers().clearProblems().clearReservedFor().addAllReservedFor(own);
    }
    return shown.build();
  }

  /** Whether the caller may view an attempt, given as in "r42/train/1". */
  private boolean sees(Caller caller, String attempt) {
    OptionalLong run = RunId.parse(attempt.split("/", 2)[0]);
    return run.isPresent()
        && replica
            .live(new RunId(run.getAsLong()))
            .filter(live -> Roles.sees(caller, live))
            .isPresent();
  }

  public ClusterInfo removeServer(Caller caller, RemoveServerRequest request) {
    try {
      admin.remove(request.getId());
    } catch (ServiceException e) {
      // Released clients expect a conflict for every error of this call.
      throw e.withStatus(ErrorCode.Status.CONFLICT);
    }
    return describe(caller);
  }

  public ClusterInfo finalizeUpgrade(Caller caller) {
    admin.finalizeUpgrade();
    return withChecklist(caller);
  }

  private ClusterInfo withChecklist(Caller caller) {
    ClusterInfo info = describe(caller);
    return info.toBuilder()
        .setUpgradeChecklist(UpgradeSteps.of(info, replica.state(), caller))
        .build();
  }

  public ClusterInfo drain(Caller caller, DrainRequest request, boolean drained) {
    Duration deadline =
        Duration.ofSeconds(request.getDeadline().getSeconds(), request.getDeadline().getNanos());
    if (deadline.isNegative() || deadline.compareTo(Duration.ofDays(365)) > 0) {
      throw ApiErrors.badRequest("the deadline must be between 0 and 365 days");
    }
    // The command takes 0 for no deadline, so one of 0 s becomes a millisecond.
    admin.drain(
        request.getId(), drained, request.hasDeadline() ? deadline.plusMillis(1) : deadline);
    return describe(caller);
  }

  public ClusterInfo transferLeader(Caller caller, TransferLeaderRequest request) {
    admin.transferLeader(request.getId());
    return describe(caller);
  }
}
