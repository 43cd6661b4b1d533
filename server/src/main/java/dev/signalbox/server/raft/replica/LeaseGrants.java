package dev.signalbox.server.raft.replica;

import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.server.raft.leader.ServerClocks;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.worker.background.Uncaught;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Grants leases as the leader. A quorum confirms each one, which shows that no later leader was
 * elected before the worker asked.
 */
public final class LeaseGrants {
  private static final long OWN_RENEWAL_NS = 500_000_000;

  private final StateApplier applier;
  private final Group group;
  private final Timers timers;
  private final ServerClocks clock;
  private volatile long ownRenewalDueNs;

  LeaseGrants(StateApplier applier, Group group, Timers timers) {
    this.applier = applier;
    this.group = group;
    this.timers = timers;
    this.clock = applier.ports().clock();
    this.ownRenewalDueNs = clock.nanos();
  }

  /**
   * Renews a worker's lease. Completes on a log thread, which dependents must not block.
   *
   * @param takesNew whether the worker has disk space for new tasks
   * @return the lease's duration, counted from before the request; zero if none can be granted now
   */
  public CompletionStage<Duration> renew(QueueCommand.RegisterWorker worker, boolean takesNew) {
    Duration lease = applier.renew(worker, takesNew);
    return lease.isZero()
        ? CompletableFuture.completedStage(lease)
        : group.confirmLeadership().handle((_, failure) -> failure == null ? lease : Duration.ZERO);
  }

  /** Renews the lease of this server's own worker, if that is due. */
  void renewOwn() {
    long nowNs = clock.nanos();
    if (nowNs - ownRenewalDueNs < 0) {
      return;
    }
    ownRenewalDueNs = nowNs + OWN_RENEWAL_NS;
    long askedNs = clock.leaseNanos();
    Uncaught.watch(
        renew(applier.ports().settings().worker(), !applier.stopping())
            .thenAccept(
                lease -> {
                  if (lease.isZero()) {
                    ownRenewalDueNs = nowNs;
                  } else {
                    timers.later(
                        () ->
                            applier
                                .workers()
                                .extendLease(applier.workers().own(), askedNs + lease.toNanos()),
                        0);
                  }
                }));
  }

  /** Gives a stopping worker no new tasks. */
  public void signOff(WorkerId worker) {
    applier.signOff(worker);
  }
}
