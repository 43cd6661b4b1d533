package dev.signalbox.sim;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.Command;
import dev.signalbox.core.state.Decision;
import dev.signalbox.server.log.Log.Origin;
import dev.signalbox.server.log.LogException;
import dev.signalbox.server.log.LogException.Kind;
import dev.signalbox.server.replica.OtherMembers;
import dev.signalbox.server.replica.RunQuery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The other members as one of them reaches them: by messages that may be late or lost. */
final class SimOthers implements OtherMembers {
  private static final long PATIENCE_NS = 10_000_000_000L;
  private static final long CALL_MS_MAX = 5_000;
  private static final long PAUSE_MS = 25;

  private final SimMember self;
  private final World world;
  private final SimGroup group;

  SimOthers(SimMember self, ClusterSimulation.Shared shared) {
    this.self = self;
    this.world = shared.world();
    this.group = shared.group();
  }

  /** A command on its way to whoever leads. */
  private record Sent(
      Command command, Origin origin, CompletableFuture<Decision> outcome, long untilNs) {}

  @Override
  public List<CompletableFuture<Decision>> propose(List<Command> commands, Origin origin) {
    return commands.stream()
        .map(
            command -> {
              CompletableFuture<Decision> outcome = new CompletableFuture<>();
              send(new Sent(command, origin, outcome, world.nanos() + PATIENCE_NS));
              return outcome;
            })
        .toList();
  }

  private void send(Sent sent) {
    int leader = group.leaderFor(self.number());
    if (leader < 0) {
      failed(sent, Kind.NOT_LEADER);
      return;
    }
    CompletableFuture<Decision> answer = new CompletableFuture<>();
    self.life().later(CALL_MS_MAX, () -> fail(answer, Kind.OUTCOME_UNKNOWN));
    var _ =
        answer.whenComplete(
            (decision, failure) -> {
              if (failure == null) {
                sent.outcome.complete(decision);
              } else {
                failed(sent, LogException.of(failure).kind());
              }
            });
    group.send(self.number(), leader, to -> decide(to, sent, answer));
  }

  private void decide(SimMember leader, Sent sent, CompletableFuture<Decision> answer) {
    CompletableFuture<Decision> decided =
        leader.node().proposeHere(List.of(sent.command), sent.origin).getFirst();
    var _ =
        decided.whenComplete(
            (decision, failure) ->
                group.send(
                    leader.number(),
                    self.number(),
                    me -> {
                      if (failure == null) {
                        answer.complete(decision);
                      } else {
                        fail(answer, LogException.of(failure).kind());
                      }
                    }));
  }

  private static void fail(CompletableFuture<Decision> answer, Kind kind) {
    answer.completeExceptionally(new LogException(kind, kind.name()));
  }

  /** As the product does: asks again where that can do no harm. */
  private void failed(Sent sent, Kind kind) {
    boolean repeatable =
        !(sent.command instanceof Command.SubmitRun submit)
            || !submit.submission().requestId().isEmpty();
    boolean harmless = kind == Kind.NOT_LEADER || (kind == Kind.OUTCOME_UNKNOWN && repeatable);
    if (harmless && world.nanos() < sent.untilNs) {
      self.life().later(PAUSE_MS, () -> send(sent));
    } else {
      fail(sent.outcome, kind);
    }
  }

  @Override
  public CompletionStage<InputTaken> input(WorkerId worker, AttemptKey attempt, InputPart part) {
    return CompletableFuture.completedStage(part.notTaken());
  }

  @Override
  public boolean catchUp(Duration max) {
    return false;
  }

  @Override
  public boolean led() {
    return true;
  }

  @Override
  public Optional<Run> find(RunId run) {
    return Optional.empty();
  }

  @Override
  public Optional<List<RunId>> list(RunQuery query) {
    return Optional.empty();
  }
}
