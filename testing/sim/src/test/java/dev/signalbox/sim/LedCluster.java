package dev.signalbox.sim;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.server.raft.leader.Leader;
import dev.signalbox.server.raft.leader.LeaderClock;
import dev.signalbox.server.raft.leader.Proposer;
import dev.signalbox.server.raft.leader.ReplicaSettings;
import dev.signalbox.server.raft.leader.ServerClocks;
import dev.signalbox.server.raft.log.Log;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs the real state machine and successive real leaders on a log that never fails. Time jumps
 * from event to event, so years take seconds.
 */
final class LedCluster implements Log {
  private static final long POLL_MS = 60_000;
  private static final int PLENTY = 1_000_000;
  private static final WorkerId WORKER = new WorkerId("n1");
  private static final ReplicaSettings SETTINGS =
      new ReplicaSettings(
          WORKER,
          PLENTY,
          new ReplicaSettings.Limits(PLENTY, PLENTY, Long.MAX_VALUE),
          Duration.ofSeconds(30),
          Map.of("default", PLENTY));

  private record Ending(long atMs, AttemptKey attempt, AttemptState end) {}

  private final ToLongFunction<String> lastsMs;
  private final Consumer<Run> scheduled;
  private final PriorityQueue<Ending> endings =
      new PriorityQueue<>(
          Comparator.comparingLong(Ending::atMs)
              .thenComparingLong(ending -> ending.attempt().run().value()));
  private State state = new State();
  private Proposer proposer;
  private @Nullable Leader leader;
  private LeaderClock clock;
  private long nowMs;
  private long aheadMs;
  private boolean moved;

  /**
   * Creates the cluster.
   *
   * @param lastsMs the duration of each job's runs
   * @param scheduled called for each run that a schedule starts
   */
  LedCluster(long beginsMs, ToLongFunction<String> lastsMs, Consumer<Run> scheduled) {
    this.lastsMs = lastsMs;
    this.scheduled = scheduled;
    nowMs = beginsMs;
    clock = new LeaderClock(this::wall, () -> nowMs * 1_000_000);
    proposer = proposer();
  }

  private Instant wall() {
    return Instant.ofEpochMilli(nowMs + aheadMs);
  }

  private Proposer proposer() {
    return new Proposer(
        this,
        clock,
        new Proposer.Limits(1, Long.MAX_VALUE),
        () -> Optional.ofNullable(leader).map(Leader::closing));
  }

  long nowMs() {
    return nowMs;
  }

  void apply(List<JobDefinition> jobs) {
    List<JobChange> changes =
        jobs.stream().map(job -> new JobChange(job.spec().name(), 0, job)).toList();
    propose(new RegistryCommand.ChangeJobs(changes, "test"));
  }

  private void propose(Command command) {
    var _ = proposer.propose(command, Origin.INTERNAL);
  }

  // ---- test controls ----

  /** Fails over to a new leader, which restores its state from a snapshot. */
  void lead() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    StateCodec.copy(state).write(bytes);
    state = StateCodec.read(new ByteArrayInputStream(bytes.toByteArray()));
    clock = new LeaderClock(this::wall, () -> nowMs * 1_000_000);
    proposer = proposer();
    leader =
        new Leader(
            state,
            proposer,
            new ServerClocks(clock, () -> nowMs * 1_000_000, () -> nowMs * 1_000_000),
            SETTINGS,
            c -> {});
    leader.begin(false);
    settle();
  }

  void loseLeader() {
    leader = null;
  }

  void setClock(long ahead) {
    aheadMs = ahead;
  }

  /** Processes all events before {@code timeMs}, then sets the clock to that time. */
  void passBefore(long timeMs) {
    settle();
    for (long next = next(); next < timeMs; next = next()) {
      // Work that is due but cannot start is retried after the poll interval.
      nowMs = next > nowMs ? next : nowMs + POLL_MS;
      settle();
    }
    nowMs = timeMs;
  }

  private long next() {
    if (leader == null) {
      return Long.MAX_VALUE;
    }
    long end = endings.isEmpty() ? Long.MAX_VALUE : endings.peek().atMs();
    OptionalLong due = state.nextDueMs();
    return due.isEmpty() ? end : Math.min(end, nowMs + due.getAsLong() - clock.millis());
  }

  /** Processes events at the current time until nothing changes. */
  private void settle() {
    Leader now = leader;
    moved = now != null;
    while (now != null && moved) {
      moved = false;
      while (!endings.isEmpty() && endings.peek().atMs() <= nowMs) {
        Ending ending = endings.remove();
        Outcome outcome =
            ending.end() == AttemptState.SUCCEEDED
                ? Outcome.exited(0)
                : new Outcome(ending.end(), -1, 15, "");
        propose(new AttemptCommand.ReportEnded(ending.attempt(), outcome, 0, 0));
      }
      now.renew(SETTINGS.worker(), true);
      now.tick();
    }
  }

  private void happened(Event event) {
    if (event instanceof Event.OfRun(RunEvent.RunSubmitted(Run run))
        && run.submission().cause() == Cause.SCHEDULE) {
      scheduled.accept(run);
    }
  }

  private void carryOut(Effect effect) {
    if (effect instanceof Effect.StartAttempt start) {
      String job = state.run(start.key().run()).orElseThrow().spec().name();
      endings.add(
          new Ending(nowMs + lastsMs.applyAsLong(job), start.key(), AttemptState.SUCCEEDED));
    } else if (effect instanceof Effect.StopAttempt stop) {
      endings.removeIf(ending -> ending.attempt().equals(stop.key()));
      endings.add(new Ending(nowMs, stop.key(), AttemptState.CANCELLED));
    }
  }

  // ---- the log -------------------------------------------------------------------------------

  @Override
  public CompletionStage<Void> append(byte[] entry, Origin origin, @Nullable Object local) {
    Proposer.Batch batch = (Proposer.Batch) Objects.requireNonNull(local);
    long index = state.index() + 1;
    for (int n = 0; n < batch.commands().size(); n++) {
      Command command = batch.commands().get(n);
      Decision decision = state.apply(index, Entry.timeMs(entry), command);
      if (decision instanceof Decision.Accepted accepted) {
        moved |= !accepted.events().isEmpty();
        accepted.events().forEach(this::happened);
        accepted.effects().forEach(this::carryOut);
      }
      if (leader != null) {
        leader.applied(command, decision);
      }
      if (n < batch.outcomes().size()) {
        batch.outcomes().get(n).complete(decision);
      }
    }
    return CompletableFuture.completedStage(null);
  }

  @Override
  public boolean leading() {
    return leader != null;
  }

  @Override
  public long appliedIndex() {
    return state.index();
  }

  @Override
  public Optional<String> rejection() {
    return Optional.empty();
  }

  @Override
  public void close() {}
}
