package dev.signalbox.sim.system;

import dev.signalbox.server.raft.log.Applier;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.LeadershipChecks;
import dev.signalbox.server.raft.log.Log;
import dev.signalbox.server.raft.log.LogException;
import dev.signalbox.server.raft.log.LogException.Kind;
import dev.signalbox.server.raft.log.SnapshotWriter;
import dev.signalbox.sim.check.Checker;
import dev.signalbox.sim.world.Bug;
import dev.signalbox.sim.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** One server process's view of the {@link SimGroup} log. */
final class MemberLog implements Log, Group {
  private static final long HEARTBEAT_MS = 200;

  private record Pending(byte[] entry, @Nullable Object local, CompletableFuture<Void> done) {
    void fail(Kind kind) {
      done.completeExceptionally(new LogException(kind, kind.name()));
    }
  }

  private final World world;
  private final SimGroup group;
  private final SimMember member;
  private final Applier applier;
  private final Checker checker;
  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private final List<Pending> handedOver = new ArrayList<>();
  private final Map<Long, Pending> committed = new HashMap<>();
  private final LeadershipChecks checks;
  private long applied;
  private boolean leading;
  private boolean committing;

  MemberLog(SimMember member, SimGroup group, Applier applier) {
    this.member = member;
    this.world = member.world;
    this.group = group;
    this.checker = member.checker;
    this.applier = applier;
    List<String> voters = SimGroup.all().all().map(Member::id).toList();
    this.checks = new LeadershipChecks(SimMember.name(member.number()), () -> List.of(voters));
  }

  // ---- entries -------------------------------------------------------------------------------

  @Override
  public CompletionStage<Void> append(byte[] entry, Origin origin, @Nullable Object local) {
    Pending appended = new Pending(entry, local, new CompletableFuture<>());
    if (!leading) {
      appended.fail(Kind.NOT_LEADER);
      return appended.done;
    }
    pending.add(appended);
    commitSoon(world.below(8));
    return appended.done;
  }

  private void commitSoon(long ms) {
    if (!committing && !pending.isEmpty()) {
      committing = true;
      member.life.later(ms, this::commit);
    }
  }

  private void commit() {
    committing = false;
    if (!leading) {
      return;
    }
    if (!group.commits(member)) {
      commitSoon(40);
      return;
    }
    while (!pending.isEmpty()) {
      Pending next = pending.remove();
      committed.put(group.commit(member, next.entry), next);
    }
    apply(group.committed());
  }

  /** Applies the committed entries up to {@code index}. */
  void apply(long index) {
    while (applied < index) {
      applied++;
      byte[] entry = group.entry(applied);
      Pending own = committed.remove(applied);
      checker.applying(applied, entry);
      applier.apply(applied, entry, own == null ? null : own.local);
      if (own != null) {
        own.done.complete(null);
      }
      checks.applied(applied);
    }
  }

  // ---- startup and leadership ----

  void open(SimDisk disk) {
    SimDisk.Snapshot from = disk.snapshot;
    applied = from == null ? 0 : from.index();
    try {
      applier.restore(from == null ? null : from.dir(), applied);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Called after an election win. The server leads once it has applied all committed entries. */
  void lead(long term) {
    member.life.later(
        world.below(150),
        () -> {
          if (group.leads(member) && !leading) {
            apply(group.committed());
            leading = true;
            checks.applied(applied);
            checks.lead(term);
            world.trace("leading", member.number(), applied);
            checker.leads(false);
            checker.leads(true);
            applier.leading(term);
            member.leads();
          }
        });
  }

  /** Steps down, after another server was elected or the quorum stopped responding. */
  void follow() {
    world.trace("following", member.number());
    leading = false;
    checks.stepDown();
    applier.following();
    if (group.leads(member)) {
      checker.leads(false);
      group.resign(member);
    }
    handedOver.forEach(each -> each.fail(Kind.OUTCOME_UNKNOWN));
    handedOver.clear();
    List<Pending> left = List.copyOf(pending);
    pending.clear();
    left.forEach(each -> each.fail(world.chance(0.5) ? Kind.NOT_LEADER : Kind.OUTCOME_UNKNOWN));
  }

  /** Returns a random prefix of the uncommitted entries, which the new leader inherits. */
  List<byte[]> handOver() {
    List<byte[]> survivors = new ArrayList<>();
    for (int count = world.below(pending.size() + 1); count > 0; count--) {
      Pending next = pending.remove();
      handedOver.add(next);
      survivors.add(next.entry);
    }
    return survivors;
  }

  /** Copies the state now, then later writes it and compares it with the reference state. */
  void takeSnapshot(SimDisk disk) {
    long index = applied;
    if (index == 0 || !checker.canCompareAt(index)) {
      return;
    }
    SnapshotWriter writer = applier.snapshot(index);
    member.life.later(
        world.below(200),
        () -> {
          Path dir = disk.newDir();
          try {
            writer.write(dir);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          checker.sameState(index, dir);
          disk.snapshot(new SimDisk.Snapshot(index, dir));
        });
  }

  // ---- leadership and membership ----

  @Override
  public boolean leading() {
    return leading;
  }

  @Override
  public Group group() {
    return this;
  }

  @Override
  public Members members() {
    return SimGroup.all();
  }

  @Override
  public Optional<Member> leader() {
    int known = group.leaderFor(member.number());
    return known < 0 ? Optional.empty() : members().find(SimMember.name(known));
  }

  @Override
  public CompletionStage<Void> handOver(Member next) {
    return change(members());
  }

  @Override
  public CompletionStage<Void> confirmLeadership() {
    if (leading && member.bug == Bug.DEPOSED_LEADER_RENEWS) {
      return CompletableFuture.completedStage(null);
    }
    CompletionStage<Void> confirmed = checks.start(group.termOf(member.number()), applied);
    heartbeat(checks.latest());
    return confirmed;
  }

  /** Sends heartbeats until the leadership check completes or a later check replaces it. */
  private void heartbeat(long check) {
    if (check != checks.latest() || !checks.startedAfter(check - 1)) {
      return;
    }
    int self = member.number();
    long term = group.termOf(self);
    for (int other = 0; other < SimGroup.SIZE; other++) {
      String name = SimMember.name(other);
      if (other != self) {
        group.send(
            self,
            other,
            follower -> {
              if (group.termOf(follower.number()) <= term) {
                group.send(
                    follower.number(), self, me -> me.log().checks.accepted(name, term, check));
              }
            });
      }
    }
    member.life.later(HEARTBEAT_MS, () -> heartbeat(check));
  }

  @Override
  public CompletionStage<Void> change(Members members) {
    return CompletableFuture.failedStage(new LogException(Kind.CLOSED, "it stays as it is"));
  }

  @Override
  public List<Progress> progress() {
    return List.of();
  }

  @Override
  public byte[] receive(byte[] request) throws IOException {
    throw new IOException("members of a simulated group send no bytes");
  }

  @Override
  public long appliedIndex() {
    return applied;
  }

  @Override
  public Optional<String> rejection() {
    return Optional.empty();
  }

  @Override
  public void close() {
    leading = false;
  }
}
