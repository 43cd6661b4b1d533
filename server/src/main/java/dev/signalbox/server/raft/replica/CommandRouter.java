package dev.signalbox.server.raft.replica;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.compat.OlderReports;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.server.raft.leader.Proposer;
import dev.signalbox.server.raft.leader.ReplicaSettings;
import dev.signalbox.server.raft.log.Log;
import dev.signalbox.server.raft.log.Log.Origin;
import dev.signalbox.server.raft.log.LogException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Checks the limits of commands, and proposes them to this server's log or to the leader's. */
public final class CommandRouter implements Proposals {
  private static final long MEBIBYTE = 1024 * 1024;
  private static final Proposer.Limits IN_FLIGHT = new Proposer.Limits(2, 64 * MEBIBYTE);

  private final StateApplier applier;
  private final Log log;
  private final ReplicaSettings.Limits limits;
  private final Proposer proposer;
  private final Forwarder forwarder;

  CommandRouter(StateApplier applier, Log log, LeaderPort leader, Timers timers) {
    this.applier = applier;
    this.log = log;
    this.limits = applier.ports().settings().limits();
    this.proposer =
        new Proposer(log, applier.ports().clock().leader(), IN_FLIGHT, applier::closing);
    // This server may itself become the leader while a command waits to be forwarded.
    Forwarder.Transport transport =
        (commands, origin) ->
            applier.leadingNow() ? proposeHere(commands, origin) : leader.send(commands, origin);
    this.forwarder =
        new Forwarder(leader.senderId(), () -> applier.state().level(), transport, timers);
  }

  void start() {
    applier.proposeTo(proposer, log.group());
  }

  /** Proposes an internal command, even on a full disk. Fails with a {@link LogException}. */
  public CompletionStage<Decision> report(Command command) {
    Command readable = OlderReports.at(applier.state().level(), command);
    return route(List.of(readable), Origin.INTERNAL).getFirst();
  }

  /** Fails instead of forwarding if this server is not the leader. */
  public List<CompletableFuture<Decision>> proposeHere(List<Command> commands, Origin origin) {
    if (!applier.hasLed()) {
      var early = new LogException(LogException.Kind.NOT_LEADER, "this server is not the leader");
      return Collections.nCopies(commands.size(), CompletableFuture.failedFuture(early));
    }
    return proposer.propose(commands, origin);
  }

  private List<CompletableFuture<Decision>> route(List<Command> commands, Origin origin) {
    return LevelGate.propose(
        applier.state().level(),
        commands,
        allowed ->
            applier.leadingNow()
                ? proposeHere(allowed, origin)
                : forwarder.propose(allowed, origin));
  }

  @Override
  public List<CompletionStage<Decision>> submitAll(List<Submission> submissions) {
    Optional<LogException> rejected = exceededLimit(submissions);
    if (rejected.isPresent()) {
      return Collections.nCopies(
          submissions.size(), CompletableFuture.failedFuture(rejected.get()));
    }
    List<Command> commands = submissions.stream().<Command>map(RunCommand.SubmitRun::new).toList();
    return route(commands, Origin.CLIENT).stream().map(CommandRouter::forClient).toList();
  }

  private Optional<LogException> exceededLimit(List<Submission> submissions) {
    StateBudget budget = applier.state().budget();
    if (submissions.stream()
        .anyMatch(
            each ->
                budget.exceedsCount(each.spec().name(), StateKind.RUNS, 1, limits.liveRuns()))) {
      return full(limits.liveRuns() + " live runs");
    }
    if (exceedsHeap(StateKind.RUNS)) {
      return full(limits.bytes() / MEBIBYTE + " MiB for live runs");
    }
    return rejection().map(why -> new LogException(LogException.Kind.DISK_FULL, why));
  }

  /** This server's own memory limit applies only without a replicated one, as below level 5. */
  private boolean exceedsHeap(StateKind kind) {
    StateBudget budget = applier.state().budget();
    return budget.clusterLimitBytes() == 0 && budget.clusterBytes(kind) >= limits.bytes();
  }

  private boolean addsTooMany(RegistryCommand.ChangeJobs change) {
    StateBudget budget = applier.state().budget();
    long added = change.added();
    return change.changes().stream()
        .anyMatch(each -> budget.exceedsCount(each.job(), StateKind.JOBS, added, limits.jobs()));
  }

  private static Optional<LogException> full(String what) {
    String message =
        ErrorCode.LIVE_RUN_LIMIT.message(
            "the limit of " + what + " is reached; wait for some runs to end");
    return Optional.of(new LogException(LogException.Kind.OVERLOADED, message));
  }

  @Override
  public CompletionStage<Decision> cancel(RunId run, StopCause cause, String message) {
    if (log.rejection().isPresent()) {
      // The cancellation may have to wait for disk space, which the run's tasks may be using up.
      applier.workers().stopUnwritten(run, cause);
    }
    return forClient(report(new RunCommand.CancelRun(run, cause, message)));
  }

  @Override
  public CompletionStage<Decision> propose(Command command) {
    if (command.unwrapped() instanceof RunCommand.SubmitRun(Submission submission)) {
      Optional<LogException> rejected = exceededLimit(List.of(submission));
      if (rejected.isPresent()) {
        return CompletableFuture.failedFuture(rejected.get());
      }
    }
    if (command instanceof RegistryCommand.ChangeJobs change && change.registersAny()) {
      if (addsTooMany(change) || exceedsHeap(StateKind.JOBS)) {
        String message =
            ErrorCode.TOO_MANY_JOBS.message(
                "this server has reached its limit of "
                    + limits.jobs()
                    + " registered jobs, or "
                    + limits.bytes() / MEBIBYTE
                    + " MiB in total; delete some jobs");
        return CompletableFuture.failedFuture(
            new LogException(LogException.Kind.OVERLOADED, message));
      }
    }
    return forClient(route(List.of(command), Origin.CLIENT).getFirst());
  }

  /** Checks this server's disk space, unless another server is the leader. */
  @Override
  public Optional<String> rejection() {
    return !applier.leadingNow() && log.group().leader().isPresent()
        ? Optional.empty()
        : rejectionHere();
  }

  /** Why this server's disk is too full for client commands; empty if it is not. */
  public Optional<String> rejectionHere() {
    return log.rejection();
  }

  private static CompletionStage<Decision> forClient(CompletionStage<Decision> stage) {
    return stage.exceptionallyCompose(e -> CompletableFuture.failedStage(LogException.of(e)));
  }
}
