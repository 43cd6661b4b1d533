package dev.signalbox.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.server.raft.leader.LeaderClock;
import dev.signalbox.server.raft.leader.ReplicaSettings;
import dev.signalbox.server.raft.leader.ServerClocks;
import dev.signalbox.server.raft.log.Group;
import dev.signalbox.server.raft.log.Log;
import dev.signalbox.server.raft.log.LogException;
import dev.signalbox.server.raft.search.RunSet;
import dev.signalbox.worker.session.WorkerPort;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests one of three members, with a log that commits every entry immediately. */
public final class StateApplierTest {
  private static final ReplicaSettings SETTINGS =
      new ReplicaSettings(
          new WorkerId("n1"),
          4,
          new ReplicaSettings.Limits(100, 100, Long.MAX_VALUE),
          Duration.ofSeconds(30),
          Map.of("default", 10));

  private final ThreeMembers group = new ThreeMembers();
  private final OwnWorker worker = new OwnWorker();
  private final ManualTimers timers = new ManualTimers();
  private final ServerClocks clock =
      new ServerClocks(
          new LeaderClock(InstantSource.system(), timers::nanos), timers::nanos, timers::nanos);
  private final StateApplier.Ports ports =
      new StateApplier.Ports(new NoRuns(), worker, clock, new Wakeups(), SETTINGS);
  private final StateApplier applier = new StateApplier(ports, Replay.DEFAULT);
  private final QuickLog log = new QuickLog();
  private final Replica replica = new Replica(applier, log, LeaderPort.none(1), timers);

  private void lead() {
    replica.start();
    applier.leading(1);
    log.settle();
    replica.tick();
    log.settle();
  }

  /** The log accepts entries a moment before the applier learns that it leads. */
  @Test
  void noForwardedCommandIsStampedBeforeTheLeadersClockIsSet() {
    replica.start();

    var early =
        replica.commands().proposeHere(List.of(new ClusterCommand.PassTime()), Log.Origin.INTERNAL);
    log.settle();

    assertThat(applier.state().timeMs()).isZero();
    assertThatThrownBy(early.getFirst()::join)
        .cause()
        .hasFieldOrPropertyWithValue("kind", LogException.Kind.NOT_LEADER);
  }

  @Test
  void leaderWithoutAQuorumRenewsNoLeases() {
    QueueCommand.RegisterWorker other = new QueueCommand.RegisterWorker(new WorkerId("w2"), 4);
    group.confirmed = true;
    lead();
    replica.leases().renew(other, true);
    log.settle();
    assertThat(replica.leases().renew(other, true)).isCompletedWithValue(SETTINGS.lease());
    timers.advance(1_000);
    assertThat(worker.renewed).isPositive();

    group.confirmed = false;
    int before = worker.renewed;
    replica.tick();
    timers.advance(1_000);
    assertThat(worker.renewed).as("leases of its own worker").isEqualTo(before);
    assertThat(replica.leases().renew(other, true))
        .as("a lease for another one")
        .isCompletedWithValue(Duration.ZERO);
  }

  @Test
  void workerGetsNoLeaseWhileItsLossIsInTheLog() {
    QueueCommand.RegisterWorker other = new QueueCommand.RegisterWorker(new WorkerId("w2"), 4);
    group.confirmed = true;
    lead();
    replica.leases().renew(other, true);
    log.settle();
    assertThat(replica.leases().renew(other, true)).isCompletedWithValue(SETTINGS.lease());

    timers.advance(2 * SETTINGS.lease().toMillis());
    replica.tick();
    assertThat(replica.leases().renew(other, true)).isCompletedWithValue(Duration.ZERO);

    log.settle();
    replica.leases().renew(other, true);
    log.settle();
    assertThat(replica.leases().renew(other, true)).isCompletedWithValue(SETTINGS.lease());
  }

  /** Simulates recovery from a full disk: the snapshot is older than what readers have seen. */
  @Test
  void readsStayMonotonicDuringLogReplay() throws Exception {
    lead();
    long seen = applier.state().index();
    assertThat(seen).isPositive();

    applier.restore(null, 0);
    assertThat(applier.state().index()).isEqualTo(seen);
    log.readAgain();
    assertThat(applier.state().index()).isEqualTo(seen);
  }

  @Test
  void aChangeStreamKeepsALocalServerFromBeingIdle() {
    lead();
    try (ChangeLog.Reader reader = replica.changes().open(replica.wakeups().listen())) {
      assertThat(reader.after(0).index()).isEqualTo(applier.state().index());
      assertThat(applier.busy()).isTrue();
    }
    assertThat(applier.busy()).isFalse();
  }

  private final class QuickLog implements Log {
    private record Appended(byte[] entry, @Nullable Object local, CompletableFuture<Void> done) {}

    private final Queue<Appended> waiting = new ArrayDeque<>();
    private final List<byte[]> entries = new ArrayList<>();

    @Override
    public CompletionStage<Void> append(byte[] entry, Origin origin, @Nullable Object local) {
      waiting.add(new Appended(entry, local, new CompletableFuture<>()));
      return waiting.element().done();
    }

    void settle() {
      while (!waiting.isEmpty()) {
        Appended next = waiting.remove();
        entries.add(next.entry());
        applier.apply(entries.size(), next.entry(), next.local());
        next.done().complete(null);
      }
    }

    void readAgain() {
      for (int i = 0; i < entries.size(); i++) {
        applier.apply(i + 1L, entries.get(i), null);
      }
    }

    @Override
    public Group group() {
      return group;
    }

    @Override
    public boolean leading() {
      return true;
    }

    @Override
    public long appliedIndex() {
      return entries.size();
    }

    @Override
    public Optional<String> rejection() {
      return Optional.empty();
    }

    @Override
    public void close() {}
  }

  public static final class ThreeMembers implements Group {
    String leader = "n1";
    private boolean confirmed;

    @Override
    public Members members() {
      return new Members(
          List.of(new Member("n1", "a:1"), new Member("n2", "b:1"), new Member("n3", "c:1")),
          List.of());
    }

    @Override
    public Optional<Member> leader() {
      return members().find(leader);
    }

    @Override
    public CompletionStage<Void> change(Members members) {
      return CompletableFuture.failedStage(
          new LogException(LogException.Kind.CLOSED, "it stays as it is"));
    }

    @Override
    public CompletionStage<Void> handOver(Member next) {
      return change(members());
    }

    @Override
    public CompletionStage<Void> confirmLeadership() {
      return confirmed ? CompletableFuture.completedStage(null) : change(members());
    }

    @Override
    public List<Progress> progress() {
      return List.of();
    }

    @Override
    public byte[] receive(byte[] request) {
      return request;
    }
  }

  private static final class OwnWorker implements WorkerPort {
    private int renewed;

    @Override
    public void begin(List<Held> held) {}

    @Override
    public void renew(long endNs) {
      renewed++;
    }

    @Override
    public void start(Held attempt) {}

    @Override
    public void stop(Effect.StopAttempt stop) {}

    @Override
    public void forget(AttemptKey key) {}

    @Override
    public CompletionStage<InputTaken> input(AttemptKey key, InputPart part) {
      return new CompletableFuture<>();
    }
  }

  private static final class NoRuns implements Archive {
    @Override
    public void append(long index, List<Run> ended) {}

    @Override
    public long durableIndex() {
      return 0;
    }

    @Override
    public Optional<Run> find(RunId run) {
      return Optional.empty();
    }

    @Override
    public List<RunId> ids(long beforeId, int limit) {
      return List.of();
    }

    @Override
    public RunSet snapshot() {
      return RunSet.of(List.of());
    }

    @Override
    public long count() {
      return 0;
    }

    @Override
    public void flush() {}

    @Override
    public void logBegins(long index) {}
  }
}
