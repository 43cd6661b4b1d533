package dev.signalbox.server.cluster;

import dev.signalbox.api.members.v1.RaiseLevelRequest;
import dev.signalbox.api.v1.Build;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.server.raft.leader.RenewalInterval;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.Log;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.ServiceException;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the feature level, and keeps out builds that do not support it. Servers and workers report
 * their build with every lease renewal, so the leader knows them all. Thread-safe.
 */
public final class Upgrades {
  private static final Logger LOG = LoggerFactory.getLogger(Upgrades.class);

  /** The minimum wait for build reports. It suits the shortest lease renewal interval. */
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);
  private static final long POLL_MS = 50;

  private record Report(Build build, long atNs) {}

  private final Cluster.Self self;
  private final OtherServers others;
  private final Replica replica;

  private final Map<String, Report> reports = new ConcurrentHashMap<>();

  /** Suppresses duplicate warnings: a rejected 0.2.0 server keeps trying to join for a minute. */
  private volatile String lastWarning = "";

  Upgrades(Cluster.Self self, OtherServers others, Replica replica) {
    this.self = self;
    this.others = others;
    this.replica = replica;
  }

  /** Records the build of a server or worker; false if it must not get a lease. */
  boolean report(String id, Build build) {
    reports.put(id, new Report(Builds.effective(build), System.nanoTime()));
    return Builds.mismatch(build, replica.level()).isEmpty();
  }

  /** Rejects a server or worker that does not support the cluster's feature level. */
  public void requireSupported(Build caller) throws StatusException {
    String mismatch = Builds.mismatch(caller, replica.level()).orElse(null);
    if (mismatch != null) {
      if (!mismatch.equals(lastWarning)) {
        lastWarning = mismatch;
        LOG.warn("event=join-rejected answer=\"{}\"", mismatch);
      }
      throw Status.FAILED_PRECONDITION.withDescription(mismatch).asException();
    }
  }

  private UpgradePlan plan(long reportedSinceNs) {
    SortedMap<String, Optional<Build>> builds = new TreeMap<>();
    Stream.concat(
            others.group().members().all().map(Group.Member::id),

            // Skips workers that are embedded in servers, because a removed server's worker stays
            // registered until its lease expires and would block the upgrade.
            replica.workerStatuses(0).stream()
                .filter(worker -> !worker.labels().contains(Labels.SERVER))
                .map(worker -> worker.id().value()))
        .forEach(
            id ->
                builds.put(
                    id,
                    Optional.ofNullable(reports.get(id))
                        .filter(report -> report.atNs() - reportedSinceNs >= 0)
                        .map(Report::build)));
    builds.put(self.id(), Optional.of(self.build()));
    return new UpgradePlan(replica.level().number(), builds);
  }

  private Duration reportTimeout() {
    return REPORT_TIMEOUT.plus(RenewalInterval.slack(RenewalInterval.of(replica.state())));
  }

  private long recentNs() {
    return System.nanoTime() - reportTimeout().toNanos();
  }

  /** Adds the feature level and each member's build to the cluster's description. */
  ClusterInfo describe(ClusterInfo cluster) {
    UpgradePlan plan = plan(recentNs());
    ClusterInfo.Builder info =
        cluster.toBuilder().setFeatureLevel(plan.level()).setUpgrade(plan.advice());
    for (ClusterInfo.Member.Builder member : info.getMembersBuilderList()) {
      plan.builds().getOrDefault(member.getId(), Optional.empty()).ifPresent(member::setBuild);
    }
    for (ClusterInfo.Worker.Builder worker : info.getWorkersBuilderList()) {
      plan.builds().getOrDefault(worker.getId(), Optional.empty()).ifPresent(worker::setBuild);
    }
    return info.build();
  }

  /** Called every second. A single server raises the level once its workers are upgraded. */
  public void round() {
    long recentNs = recentNs();
    reports.values().removeIf(report -> recentNs - report.atNs() > REPORT_TIMEOUT.toNanos());
    if (replica.level().isBelow(FeatureLevel.CURRENT)
        && replica.leads()
        && replica.alone()
        && replica.commands().rejectionHere().isEmpty()
        && plan(recentNs).blockers().isEmpty()) {
      try {
        finalizeHere();
      } catch (ServiceException e) {
        LOG.warn("event=upgrade-not-finalized reason=\"{}\"", e.getMessage());
      }
    }
  }

  /** Asks the leader to raise the feature level to the highest supported one. Blocks. */
  void finalizeUpgrade() {
    Optional<Group.Member> leader = others.leader();
    if (leader.isEmpty()) {
      finalizeHere();
      return;
    }
    try {
      var stub = others.stub(leader.get(), reportTimeout().plus(COMMIT_TIMEOUT).toMillis());
      ServiceException.throwIfSet(
          stub.raiseLevel(RaiseLevelRequest.getDefaultInstance()).getRefusal());
      // The caller's next request may need the new level, so this server must have applied it.
      replica.barrier().await();
    } catch (StatusRuntimeException e) {
      throw e.getStatus().getCode() == Status.Code.UNIMPLEMENTED
          ? blocked(
              "The leader, %s, runs %s. Upgrade it first."
                  .formatted(leader.get().id(), Builds.UNADVERTISED.getVersion()))
          : ApiErrors.runAgain("the leader is not responding");
    }
  }

  /** Like {@link #finalizeUpgrade}, on the leader. */
  void finalizeHere() {
    if (!replica.leads()) {
      throw ApiErrors.runAgain("the cluster has no leader. Check that all servers are running");
    }
    try {
      if (!plan(recentNs()).pending()) {
        return;
      }
      UpgradePlan plan = freshPlan();
      if (plan.pending() && !plan.blockers().isEmpty()) {
        throw blocked(plan.advice());
      }
      replica
          .commands()
          .proposeHere(
              List.of(new ClusterCommand.RaiseLevel(FeatureLevel.CURRENT)), Log.Origin.CLIENT)
          .getFirst()
          .get(COMMIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw ApiErrors.runAgain(
          replica.commands().rejectionHere().orElse("a quorum did not confirm the change"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ApiErrors.runAgain("this server is stopping");
    }
  }

  /** Waits for new build reports, because a server may just have been stopped for a rollback. */
  private UpgradePlan freshPlan() throws InterruptedException {
    long startNs = System.nanoTime();
    UpgradePlan plan = plan(startNs);
    while (!plan.allReported() && System.nanoTime() - startNs < reportTimeout().toNanos()) {
      Thread.sleep(POLL_MS);
      plan = plan(startNs);
    }
    return plan;
  }

  private static ServiceException blocked(String advice) {
    return new ServiceException(
        ErrorCode.UPGRADE_BLOCKED, "the upgrade cannot be finalized yet. " + advice);
  }
}
