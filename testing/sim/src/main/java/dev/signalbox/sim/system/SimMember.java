package dev.signalbox.sim.system;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.server.raft.log.Log.Origin;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.raft.replica.StateApplier;
import dev.signalbox.sim.check.Checker;
import dev.signalbox.sim.job.Programs;
import dev.signalbox.sim.world.Bug;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The process of a cluster member, with the simulated log and network. */
final class SimMember extends Served {
  private static final long LEASE_ROUND_MS = 500;
  private static final Duration LEASE = Duration.ofSeconds(4);

  private final SimGroup group;
  private final MemberLog log;
  private final Replica node;

  static String name(int number) {
    return "n" + (number + 1);
  }

  SimMember(Checker checker, Host host, SimGroup group, Path outputDir) {
    super(checker, host, outputDir);
    this.group = group;
    StateApplier loop =
        wire(bug == Bug.LEASE_MARGIN_NEGATIVE ? Duration.ofMillis(500) : LEASE, this::copied);
    log = new MemberLog(this, group, loop);
    node = new Replica(loop, log, new SimOthers(this, group), life);
  }

  /** Simulates the delay of copying an attempt's output to another machine. */
  private CompletionStage<Void> copied(AttemptKey key) {
    CompletableFuture<Void> copied = new CompletableFuture<>();
    life.later(
        1 + world.below(100),
        () -> {
          checker.copied(key);
          copied.complete(null);
        });
    return bug == Bug.END_BEFORE_COPY ? CompletableFuture.completedStage(null) : copied;
  }

  /** Sends the worker's report to the current leader. */
  @Override
  public CompletionStage<Decision> report(Command command) {
    return node.commands().report(Programs.withAnnouncement(command));
  }

  void start() {
    world.trace("member starts", number());
    node.start();
    log.open(host.disk());
    group.join(this);
    startTimers();
    life.every(LEASE_ROUND_MS, this::renewLease);
    life.every(1_000 + world.below(3_000), () -> log.takeSnapshot(host.disk()));
  }

  void crash() {
    world.trace("member crashes", number());
    group.look();
    if (log.leading()) {
      checker.leads(false);
    }
    log.close();
    die(false);
  }

  /** Renews the worker's lease. As in production, the lease is timed from before the request. */
  private void renewLease() {
    int leader = group.leaderFor(number());
    if (node.leads() || leader < 0 || leader == number()) {
      return;
    }
    long untilNs = host.clock().nanos() + LEASE.toNanos();

    group.send(
        number(),
        leader,
        to -> {
          CompletionStage<Duration> granted = to.node.leases().renew(worker(), true);
          long index = to.node.index();
          var _ =
              granted.thenAccept(
                  lease -> {
                    if (lease.isPositive()) {
                      group.send(leader, number(), me -> me.mayWork(index, untilNs));
                    }
                  });
        });
  }

  /** Extends the lease once this member has applied the log up to the leader's index. */
  private void mayWork(long index, long untilNs) {
    if (node.index() >= index) {
      node.workers().extendLease(node.workers().own(), untilNs);
    } else if (host.clock().nanos() < untilNs) {
      life.later(10, () -> mayWork(index, untilNs));
    }
  }

  /** Called when this member becomes leader. */
  void leads() {
    if (bug == Bug.LEASES_FORGOTTEN) {
      for (int other = 0; other < SimGroup.SIZE; other++) {
        if (other != number()) {
          Command lost = new AttemptCommand.LoseWorker(new WorkerId(name(other)), 0.5, true);
          node.commands().proposeHere(List.of(lost), Origin.INTERNAL);
        }
      }
    }
  }

  int number() {
    return host.number();
  }

  MemberLog log() {
    return log;
  }

  @Override
  public Replica node() {
    return node;
  }

  @Override
  public boolean ready() {
    return life.awake();
  }
}
