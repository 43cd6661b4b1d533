package dev.signalbox.server.cluster;

import com.google.protobuf.ByteString;
import dev.signalbox.api.members.v1.RenewRequest;
import dev.signalbox.api.members.v1.RenewResponse;
import dev.signalbox.api.v1.Build;
import dev.signalbox.core.queue.Capacity;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.replica.AttachedWorkers;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.worker.background.Uncaught;
import dev.signalbox.worker.posix.BootClock;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the leader to renew the leases of this server's workers. On the leader, grants them. */
public final class WorkerLeaseCalls {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerLeaseCalls.class);
  private static final long TIMEOUT_MS = 2_000;

  private final Cluster.Self self;
  private final OtherServers others;
  private final Replica replica;
  private final Conditions conditions;
  private final Upgrades upgrades;
  private volatile boolean stopping;

  WorkerLeaseCalls(
      Cluster.Self self,
      OtherServers others,
      Replica replica,
      Conditions conditions,
      Upgrades upgrades) {
    this.self = self;
    this.others = others;
    this.replica = replica;
    this.conditions = conditions;
    this.upgrades = upgrades;
  }

  /** Renews the lease of this server's own worker. Called a few times a second. */
  synchronized void renewOwn() {
    if (replica.leads()) {
      conditions.tell(ownRequest());
    } else {
      long askedNs = BootClock.nanos();
      AttachedWorkers workers = replica.workers();
      Uncaught.watch(
          send(ownRequest(), 0)
              .thenAccept(
                  lease ->
                      lease.ifPresent(
                          length ->
                              workers.extendLease(workers.own(), askedNs + length.toNanos()))));
    }
  }

  RenewRequest ownRequest() {
    return request(self.worker(), self.build())
        .putAllSettings(self.settings())
        .setUiUrl(self.uiUrl().get())
        .build();
  }

  /** Notifies the leader. Synchronized, so that no earlier lease renewal arrives afterwards. */
  synchronized void stopTakingWork() {
    stopping = true;
    replica.leases().signOff(self.worker().worker());
    renewOwn();
  }

  /** Reports to the leader that a worker which was connected here has exited. May block. */
  public void signOff(QueueCommand.RegisterWorker worker, Build build) {
    var _ = send(request(worker, build).setStopping(true).build(), 0);
  }

  /**
   * Renews the lease of a worker that is connected to this server. May block.
   *
   * @param seen the index of the latest Raft entry whose effects the worker has received
   * @return the lease's duration, counted from before this call; completes when this server has
   *     applied the Raft log up to both {@code seen} and the leader's index
   */
  public CompletionStage<Optional<Duration>> renew(
      QueueCommand.RegisterWorker worker, Build build, long seen) {
    return send(request(worker, build).build(), seen);
  }

  private RenewRequest.Builder request(QueueCommand.RegisterWorker worker, Build build) {
    return RenewRequest.newBuilder()
        .setWorker(worker.worker().value())
        .setSlots(worker.slots())
        .setBuild(build)
        .addAllLabels(worker.labels())
        .setCapacity(ByteString.copyFrom(worker.capacity().toBytes()))
        .setRefusal(replica.commands().rejectionHere().orElse(""))
        .setStopping(stopping)
        .setLacksRuns(!replica.history().isComplete());
  }

  private CompletionStage<Optional<Duration>> send(RenewRequest renewal, long seen) {
    RenewRequest.Builder request = renewal.toBuilder();
    Optional<Group.Member> leader = others.leader();
    RenewResponse response = RenewResponse.getDefaultInstance();
    if (replica.leads()) {
      response = grant(request.build()).toCompletableFuture().join();
    } else if (leader.isPresent()) {
      replica.takeFetched().forEach(run -> request.addFetched(run.value()));
      try {
        response = others.channels().renew(leader.get().address(), request.build(), TIMEOUT_MS);
      } catch (StatusRuntimeException e) {
        LOG.debug("event=lease-not-renewed reason=\"{}\"", e.getMessage());
      }
    }
    Duration lease = Duration.ofMillis(response.getLeaseMs());
    return lease.isZero()
        ? CompletableFuture.completedStage(Optional.empty())
        : replica
            .awaitApplied(Math.max(seen, response.getIndex()), lease)
            .thenApply(applied -> applied ? Optional.of(lease) : Optional.empty());
  }

  /** Grants a lease once a quorum has confirmed this leader. Takes the state's lock. */
  CompletionStage<RenewResponse> grant(RenewRequest request) {
    request.getFetchedList().forEach(run -> replica.fetched(new RunId(run)));
    conditions.tell(request);
    WorkerId id = new WorkerId(request.getWorker());
    CompletionStage<Duration> lease =
        upgrades.report(request.getWorker(), request.getBuild())
            ? replica
                .leases()
                .renew(
                    new QueueCommand.RegisterWorker(
                        id,
                        request.getSlots(),
                        request.getLabelsList(),
                        Capacity.fromBytes(request.getCapacity().toByteArray())),
                    request.getRefusal().isEmpty() && !request.getStopping())
            : CompletableFuture.completedStage(Duration.ZERO);
    if (request.getStopping()) {
      replica.leases().signOff(id);
    }
    long index = replica.index();
    return lease.thenApply(
        granted ->
            RenewResponse.newBuilder().setLeaseMs(granted.toMillis()).setIndex(index).build());
  }
}
