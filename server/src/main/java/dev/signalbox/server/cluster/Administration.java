package dev.signalbox.server.cluster;

import dev.signalbox.api.members.v1.DescribeRequest;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.TransferLeaderRequest;
import dev.signalbox.core.auth.NodeIdentity;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.raft.replica.WorkerStatus;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.ServiceException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Performs operators' cluster commands, and forwards those that only the leader can perform. */
record Administration(Cluster cluster, Replica replica, OtherServers others, Conditions conditions)
    implements ClusterAdmin {
  private static final Logger LOG = LoggerFactory.getLogger(Administration.class);
  private static final long DESCRIBE_MS_MAX = 2_000;
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(5);
  private static final long POLL_NS = 20_000_000;
  private static final int ATTEMPTS_SHOWN_MAX = 100;

  @Override
  public ClusterInfo describe() {
    Optional<Member> leader = others.leader();
    try {
      return leader.isEmpty()
          ? describeAsLeader()
          : others
              .stub(leader.get(), DESCRIBE_MS_MAX)
              .describe(DescribeRequest.getDefaultInstance());
    } catch (IOException | StatusRuntimeException e) {
      LOG.debug("event=cluster-not-described reason=\"{}\"", e.getMessage());
      return withWorkers(ClusterDescription.ofFollower(cluster.group().members(), leader));
    }
  }

  @Override
  public boolean isStalled() {
    return cluster.stall().isStalled();
  }

  ClusterInfo describeAsLeader() throws IOException {
    if (!replica.leads()) {
      throw new IOException("this server is not the leader");
    }
    Group.Members members = cluster.membership().members();
    conditions.tell(cluster.leases().ownRequest());
    ClusterInfo servers =
        ClusterDescription.ofLeader(members, cluster.id(), cluster.group().progress(), conditions);
    return cluster.upgrades().describe(withWorkers(servers)).toBuilder()
        .addAllWarnings(warnings(members))
        .build();
  }

  private ClusterInfo withWorkers(ClusterInfo servers) {
    return ClusterDescription.with(
        servers, replica.workerStatuses(ATTEMPTS_SHOWN_MAX), replica.state());
  }

  private List<String> warnings(Group.Members members) {
    List<String> warnings = new ArrayList<>(conditions.differences(members, cluster.id()));
    for (String id : replica.policy().drained()) {
      if (members.find(id).isPresent() || replica.state().worker(new WorkerId(id)).isPresent()) {
        warnings.add(
            "%s is drained and gets no new tasks. To resume, run: signalbox cluster undrain %s"
                .formatted(id, id));
      }
    }
    List<String> holders =
        replica.workerStatuses(0).stream()
            .filter(worker -> worker.labels().contains(Labels.DEFAULT_DATABASE))
            .map(worker -> worker.id().value())
            .filter(id -> members.find(id).isPresent())
            .toList();
    if (holders.isEmpty() && !cluster.alone()) {
      warnings.add(
          "No server has the default database, so SQL on it waits. If its server is permanently"
              + " lost, start another with: --worker.labels default-database");
    } else if (holders.size() > 1) {
      warnings.add(
          String.join(" and ", holders)
              + " each have their own default database. Remove the label default-database from"
              + " all but one.");
    }
    return warnings;
  }

  @Override
  public void remove(String id) {
    cluster.membership().remove(id);
    replica
        .state()
        .auth()
        .get(NodeIdentity.KIND, id)
        .ifPresent(
            known ->
                replica
                    .commands()
                    .propose(new ChangeSettings(List.of(known), List.of(known.revoke())))
                    .toCompletableFuture()
                    .join());
    if (replica.policy().drained().contains(id)) {
      drain(id, false, Duration.ZERO);
    }
  }

  @Override
  public void finalizeUpgrade() {
    cluster.upgrades().finalizeUpgrade();
  }

  @Override
  public void transferLeader(String id) {
    Optional<Member> leader = others.leader();
    try {
      if (leader.isEmpty()) {
        cluster.handOver().transfer(id);
      } else {
        var stub = others.stub(leader.get(), 2 * CHANGE_TIMEOUT.toMillis());
        var request = TransferLeaderRequest.newBuilder().setId(id).build();
        ServiceException.throwIfSet(stub.transferLeader(request).getRefusal());
      }
    } catch (StatusRuntimeException e) {
      throw e.getStatus().getCode() == Status.Code.UNIMPLEMENTED
          ? new ServiceException(
              ErrorCode.CLUSTER_CONFLICT,
              "the leader's release cannot transfer leadership; restart it instead")
          : ApiErrors.runAgain("the leader is not responding");
    }
    awaitLeader();
  }

  /** Waits for the new leader, so that the response shows it. */
  private void awaitLeader() {
    long startNs = System.nanoTime();
    while (describe().getFeatureLevel() == 0
        && System.nanoTime() - startNs < CHANGE_TIMEOUT.toNanos()) {
      LockSupport.parkNanos(POLL_NS);
    }
  }

  @Override
  public void drain(String id, boolean drained, Duration deadline) {
    TreeSet<String> known = new TreeSet<>(replica.policy().drained());
    cluster.group().members().all().map(Member::id).forEach(known::add);
    replica.workerStatuses(0).stream()
        .map(WorkerStatus::id)
        .map(WorkerId::value)
        .forEach(known::add);
    if (!known.contains(id)) {
      throw new ServiceException(
          ErrorCode.CLUSTER_SERVER_NOT_FOUND,
          "there is no server or worker %s; see signalbox workers".formatted(Quoting.quote(id)));
    }
    var drain =
        replica
            .commands()
            .report(new QueueCommand.DrainWorker(new WorkerId(id), drained, deadline.toMillis()));
    try {
      if (drain.toCompletableFuture().join() instanceof Decision.Rejected rejected) {
        throw new ServiceException(
            ErrorCode.UPGRADE_REQUIRED,
            rejected.detail() + "; see signalbox cluster upgrade status");
      }
    } catch (CompletionException e) {
      throw ApiErrors.runAgain("the cluster has no leader");
    }
  }
}
