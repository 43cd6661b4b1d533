package dev.signalbox.sim.system;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.server.raft.log.Log.Origin;
import dev.signalbox.server.raft.log.LogException;
import dev.signalbox.server.raft.log.LogException.Kind;
import dev.signalbox.server.raft.replica.LeaderPort;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.sim.world.Bug;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** One member's connection to the other members. Messages may be delayed or lost. */
final class SimOthers implements LeaderPort {
  /** Shorter than in production, so that a call is often still in flight when it is resent. */
  private static final long CALL_MS_MAX = 1_000;

  private final SimMember self;
  private final SimGroup group;
  private final long senderId;

  SimOthers(SimMember self, SimGroup group) {
    this.self = self;
    this.group = group;
    this.senderId = self.world.below(Integer.MAX_VALUE);
  }

  @Override
  public long senderId() {
    return senderId;
  }

  @Override
  public List<CompletableFuture<Decision>> send(List<Command> commands, Origin origin) {
    return commands.stream()
        .map(command -> self.bug == Bug.FORWARDED_TWICE ? command.unwrapped() : command)
        .map(
            command ->
                call(leader -> leader.commands().proposeHere(List.of(command), origin).getFirst()))
        .toList();
  }

  @Override
  public CompletionStage<Long> readIndex(FeatureLevel level) {
    return call(Replica::readIndex);
  }

  private <T> CompletableFuture<T> call(Function<Replica, CompletionStage<T>> handler) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    int leader = group.leaderFor(self.number());
    if (leader < 0) {
      fail(answer, Kind.NOT_LEADER);
      return answer;
    }
    self.life.later(CALL_MS_MAX, () -> fail(answer, Kind.OUTCOME_UNKNOWN));
    group.send(self.number(), leader, to -> respond(leader, handler.apply(to.node()), answer));
    return answer;
  }

  private <T> void respond(int leader, CompletionStage<T> handled, CompletableFuture<T> answer) {
    var _ =
        handled.whenComplete(
            (result, failure) ->
                group.send(
                    leader,
                    self.number(),
                    me -> {
                      // Drop the response if the member has restarted since the call.
                      if (me != self) {
                        return;
                      }
                      if (failure == null) {
                        answer.complete(result);
                      } else {
                        fail(answer, LogException.of(failure).kind());
                      }
                    }));
  }

  private static void fail(CompletableFuture<?> answer, Kind kind) {
    answer.completeExceptionally(new LogException(kind, kind.name()));
  }
}
