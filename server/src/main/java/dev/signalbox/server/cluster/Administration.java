package dev.signalbox.server.cluster;

import dev.signalbox.api.members.v1.DescribeRequest;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.TransferLeaderRequest;
import dev.signalbox.core.auth.NodeIdentity;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.Command;
import dev.signalbox.core.state.Decision;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.log.Group;
import dev.signalbox.server.log.Group.Member;
import dev.signalbox.server.replica.ClusterAdmin;
import dev.signalbox.server.replica.Node;
import dev.signalbox.server.replica.WorkerStatus;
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

/** Carries out what operators ask of the cluster, and forwards what only the leader can do. */
record Administration(Cluster cluster, Node node, MemberChannels channels, Conditions conditions)
    implements ClusterAdmin {
  private static final Logger LOG = LoggerFactory.getLogger(Administration.class);
  private static final long DESCRIBE_MS_MAX = 2_000;
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(5);
  private static final long POLL_NS = 20_000_000;
  private static final int ATTEMPTS_SHOWN_MAX = 100;

  private Optional<Member> otherLeader() {
    return cluster.group().leader().filter(member -> !member.id().equals(cluster.id()));
  }

  @Override
  public ClusterInfo describe() {
    Optional<Member> leader = otherLeader();
    try {
      return leader.isEmpty()
          ? describeAsLeader()
          : channels
              .member(leader.get().address(), DESCRIBE_MS_MAX)
              .describe(DescribeRequest.getDefaultInstance());
    } catch (IOException | StatusRuntimeException e) {
      LOG.debug("event=cluster-not-described reason=\"{}\"", e.getMessage());
      return withWorkers(ClusterDescription.ofFollower(cluster.group().members(), leader));
    }
  }

  ClusterInfo describeAsLeader() throws IOException {
    if (!node.leads()) {
      throw new IOException("this server is not the leader");
    }
    Group.Members members = cluster.membership().members();
    conditions.tell(cluster.ownRenewal());
    ClusterInfo servers =
        ClusterDescription.ofLeader(members, cluster.id(), cluster.group().progress(), conditions);
    return cluster.upgrades().describe(withWorkers(servers)).toBuilder()
        .addAllWarnings(warnings(members))
        .build();
  }

  private ClusterInfo withWorkers(ClusterInfo servers) {
    return ClusterDescription.with(servers, node.workers(ATTEMPTS_SHOWN_MAX), node.policy());
  }

  private List<String> warnings(Group.Members members) {
    List<String> warnings = new ArrayList<>(conditions.differences(members, cluster.id()));
    for (String id : node.policy().drained()) {
      warnings.add(
          "%s is drained and gets no new tasks. To resume, run: signalbox cluster undrain %s"
              .formatted(id, id));
    }
    List<String> holders =
        node.workers(0).stream()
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
  public Optional<String> remove(String id) {
    Optional<String> error = cluster.membership().remove(id);
    if (error.isPresent()) {
      return error;
    }
    node.state()
        .auth()
        .get(NodeIdentity.KIND, id)
        .ifPresent(
            known ->
                node.propose(new Command.ChangeAuth(List.of(known), List.of(known.revoke())))
                    .toCompletableFuture()
                    .join());
    return node.policy().drained().contains(id) ? drain(id, false) : error;
  }

  @Override
  public Optional<String> finalizeUpgrade() {
    return cluster.upgrades().finalizeUpgrade();
  }

  @Override
  public Optional<String> transferLeader(String id) {
    Optional<Member> leader = otherLeader();
    try {
      Optional<String> error =
          leader.isEmpty()
              ? cluster.handOver().transfer(id)
              : Optional.of(
                      channels
                          .member(leader.get().address(), 2 * CHANGE_TIMEOUT.toMillis())
                          .transferLeader(TransferLeaderRequest.newBuilder().setId(id).build())
                          .getRefusal())
                  .filter(text -> !text.isEmpty());
      if (error.isEmpty()) {
        awaitLeader();
      }
      return error;
    } catch (StatusRuntimeException e) {
      return Optional.of(
          e.getStatus().getCode() == Status.Code.UNIMPLEMENTED
              ? "SB-CLUSTER-409: the leader's release cannot transfer leadership; restart it"
                  + " instead"
              : "SB-CLUSTER-503: the leader is not responding; run the command again");
    }
  }

  /** So that the response shows the new leader. */
  private void awaitLeader() {
    long startNs = System.nanoTime();
    while (describe().getFeatureLevel() == 0
        && System.nanoTime() - startNs < CHANGE_TIMEOUT.toNanos()) {
      LockSupport.parkNanos(POLL_NS);
    }
  }

  @Override
  public Optional<String> drain(String id, boolean drained) {
    TreeSet<String> known = new TreeSet<>(node.policy().drained());
    cluster.group().members().all().map(Member::id).forEach(known::add);
    node.workers(0).stream().map(WorkerStatus::id).map(WorkerId::value).forEach(known::add);
    if (!known.contains(id)) {
      return Optional.of(
          "SB-CLUSTER-404: there is no server or worker %s; see signalbox workers"
              .formatted(Quoting.quote(id)));
    }
    try {
      Decision decision =
          node.report(new Command.DrainWorker(new WorkerId(id), drained))
              .toCompletableFuture()
              .join();
      return decision instanceof Decision.Rejected rejected
          ? Optional.of(
              "SB-UPGRADE-412: " + rejected.detail() + "; see signalbox cluster upgrade status")
          : Optional.empty();
    } catch (CompletionException e) {
      return Optional.of("SB-CLUSTER-503: the cluster has no leader; run the command again");
    }
  }
}
