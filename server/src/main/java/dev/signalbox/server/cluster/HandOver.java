package dev.signalbox.server.cluster;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.log.Group.Progress;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.raft.replica.StallDetector;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.ServiceException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers leadership on request, or after a drain, a move, a stall, or a full or slow disk. */
public final class HandOver {
  private static final Logger LOG = LoggerFactory.getLogger(HandOver.class);

  private static final long PROBE_MS_MAX = 500;

  private final OtherServers others;
  private final StallDetector stall;
  private final String self;
  private final Group group;
  private final Replica replica;
  private final Conditions conditions;
  private final Membership membership;
  private final SlowDisk disk = new SlowDisk();

  HandOver(
      OtherServers others,
      Replica replica,
      Conditions conditions,
      Membership membership,
      StallDetector stall) {
    this.membership = membership;
    this.others = others;
    this.stall = stall;
    this.self = others.self();
    this.group = others.group();
    this.replica = replica;
    this.conditions = conditions;
  }

  /** Transfers leadership if this server should not have it. Called every second. */
  public void check() {
    List<Progress> progress = replica.leads() ? group.progress() : List.of();
    boolean slow = disk.isSlow(self, progress);
    Optional<String> reason = replica.leads() ? reasonToStepDown(slow) : Optional.empty();
    if (reason.isPresent()) {
      successor("")
          .ifPresent(
              next -> {
                LOG.warn("event=hand-over to={} reason=\"{}\"", next.id(), reason.get());
                var _ = group.handOver(next);
              });
    }
  }

  /**
   * Transfers leadership if this server is stalled, and another voter has applied the entry that it
   * is stuck at. An entry that is slow on every server therefore causes no election. It needs its
   * own thread, because other periodic work waits for the state's lock.
   */
  void checkStall() {
    stall.check();
    // A stalled server may have won an election, but not yet have started to lead.
    if (!stall.isStalled() || group.leader().filter(each -> each.id().equals(self)).isEmpty()) {
      return;
    }

    List<String> drained = replica.policy().drained();
    List<Member> voters =
        others.all().stream()
            .filter(group.members().voters()::contains)
            .sorted(Comparator.comparing(each -> drained.contains(each.id())))
            .toList();
    others
        .ask(
            voters,
            voter -> Optional.of(voter).filter(_ -> stall.shouldYieldTo(healthyIndex(voter))))
        .result()
        .ifPresent(
            next -> {
              LOG.warn("event=hand-over to={} reason=\"stalled\"", next.id());
              // Ratis rejects a transfer during a membership change, or before the leader is ready.
              var _ =
                  group
                      .handOver(next)
                      .whenCompleteAsync(
                          (_, failure) -> {
                            if (failure != null && stall.isStalled()) {
                              group.stepDown();
                            }
                          },
                          Thread::startVirtualThread);
            });
  }

  private long healthyIndex(Member voter) {
    return others.stub(voter, PROBE_MS_MAX).identify(membership.identity()).getHealthyIndex();
  }

  private Optional<String> reasonToStepDown(boolean slowDisk) {
    if (slowDisk) {
      return Optional.of("slow disk");
    }
    if (replica.policy().drained().contains(self)) {
      return Optional.of("drained");
    }
    return membership.hasMoved() ? Optional.of("new address") : replica.commands().rejectionHere();
  }

  private Optional<Member> successor(String wanted) {
    List<String> drained = replica.policy().drained();
    return conditions.successor(
        group.members(),
        id -> !id.equals(self) && !drained.contains(id) && (wanted.isEmpty() || wanted.equals(id)),
        group.progress());
  }

  /** Implements {@link ClusterAdmin#transferLeader}. Must be called on the leader. */
  void transfer(String id) {
    if (!replica.leads()) {
      throw ApiErrors.runAgain("the cluster has no leader");
    }
    if (id.equals(self)) {
      return;
    }
    if (!id.isEmpty() && group.members().find(id).isEmpty()) {
      throw new ServiceException(
          ErrorCode.CLUSTER_SERVER_NOT_FOUND,
          "there is no server %s; see signalbox cluster status".formatted(Quoting.quote(id)));
    }
    Optional<Member> next = successor(id);
    if (next.isEmpty()) {
      throw new ServiceException(
          ErrorCode.CLUSTER_CONFLICT,
          ("%s become the leader now. A leader must be a voter that is"
                  + " responding, has free disk space and is not drained")
              .formatted(id.isEmpty() ? "no other server can" : id + " cannot"));
    }
    try {
      group.handOver(next.get()).toCompletableFuture().join();
    } catch (CompletionException e) {
      throw ApiErrors.runAgain(next.get().id() + " did not take over in time");
    }
  }

  /** Detects a slow disk on the leader, which delays every commit. */
  static final class SlowDisk {
    /**
     * How many consecutive checks must find the disk slow. One is not enough: every disk stalls
     * briefly, and transferring leadership would take as long as such a stall.
     */
    private static final int ROUNDS = 2;

    private long writtenByOthers;
    private int rounds;

    /**
     * Whether, in consecutive checks, this server still lacks a log entry that another server had
     * written by the previous check.
     */
    boolean isSlow(String self, List<Progress> progress) {
      long own = Long.MAX_VALUE;
      long others = 0;
      for (Progress each : progress) {
        if (each.member().equals(self)) {
          own = each.index();
        } else {
          others = Math.max(others, each.index());
        }
      }
      rounds = own < writtenByOthers ? rounds + 1 : 0;
      writtenByOthers = others;
      return rounds >= ROUNDS;
    }
  }
}
