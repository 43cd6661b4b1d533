package dev.signalbox.server.cluster;

import com.google.common.base.Throwables;
import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.members.v1.LinkRequest;
import dev.signalbox.api.members.v1.LinkResponse;
import dev.signalbox.api.members.v1.MembersGrpc.MembersBlockingStub;
import dev.signalbox.api.members.v1.PositionRequest;
import dev.signalbox.api.members.v1.PositionResponse;
import dev.signalbox.api.members.v1.ProposeRequest;
import dev.signalbox.api.members.v1.ProposeResponse;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.DecisionCodec;
import dev.signalbox.core.state.Entry;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.log.Log.Origin;
import dev.signalbox.server.raft.log.LogException;
import dev.signalbox.server.raft.log.LogException.Kind;
import dev.signalbox.server.raft.replica.LeaderPort;
import dev.signalbox.worker.background.Uncaught;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends calls to the current leader. It never retries: that is up to the callers. */
public final class LeaderCalls implements LeaderPort {
  private static final long CALL_MS_MAX = 5_000;

  /** A call has the same size limit as a log entry. */
  private static final int CALL_BYTES_MAX = 3 * 1024 * 1024;

  private final String self;
  private final Supplier<Optional<Member>> leader;
  private final MemberChannels channels;
  private final Executor blocking;

  public LeaderCalls(
      String self, Supplier<Optional<Member>> leader, MemberChannels channels, Executor blocking) {
    this.self = self;
    this.leader = leader;
    this.channels = channels;
    this.blocking = blocking;
  }

  @Override
  public long senderId() {
    // Not a SecureRandom, which would slow the start of every server.
    return ThreadLocalRandom.current().nextLong() ^ self.hashCode();
  }

  private record Sent(byte[] bytes, CompletableFuture<Decision> outcome) {}

  @Override
  public List<CompletableFuture<Decision>> send(List<Command> commands, Origin origin) {
    Member to = leader.get().orElse(null);
    if (to == null || to.id().equals(self)) {
      return Collections.nCopies(commands.size(), LeaderPort.noLeader());
    }
    List<Sent> all =
        commands.stream()
            .map(each -> new Sent(Entry.encode(each), new CompletableFuture<>()))
            .toList();
    parts(all).forEach(part -> send(part, origin, to));
    return all.stream().map(Sent::outcome).toList();
  }

  private void send(List<Sent> commands, Origin origin, Member to) {
    byte[] entry = Entry.join(0, commands.stream().map(Sent::bytes).toList());
    ProposeRequest request =
        ProposeRequest.newBuilder()
            .setCommands(UnsafeByteOperations.unsafeWrap(entry))
            .setInternal(origin == Origin.INTERNAL)
            .build();
    Uncaught.watch(
        channels
            .send(to.address(), LinkRequest.newBuilder().setPropose(request), CALL_MS_MAX)
            // Leaves the event loop, because dependent stages may call the leader again.
            .map(sent -> sent.handleAsync(LeaderCalls::proposed, blocking))
            .orElseGet(() -> call(to, stub -> stub.propose(request)))
            .thenAccept(response -> answered(commands, response))
            .whenComplete(
                (_, failure) -> {
                  if (failure != null) {
                    LogException why = unanswered(to, failure);
                    commands.forEach(each -> each.outcome().completeExceptionally(why));
                  }
                }));
  }

  private static ProposeResponse proposed(LinkResponse response, @Nullable Throwable failure) {
    if (failure != null) {
      throw new CompletionException(failure);
    }
    return response.getPropose();
  }

  @Override
  public CompletionStage<Long> readIndex(FeatureLevel level) {
    Member to = leader.get().orElse(null);
    if (to == null || to.id().equals(self)) {
      return LeaderPort.noLeader();
    }
    PositionRequest request = PositionRequest.getDefaultInstance();
    return Optional.of(LinkRequest.newBuilder().setPosition(request))
        // Leaders of earlier releases accept this call only as a unary RPC.
        .filter(_ -> level.has(Feature.FORWARDED_COMMANDS))
        .flatMap(call -> channels.send(to.address(), call, CALL_MS_MAX))
        .map(sent -> sent.thenApply(LinkResponse::getPosition))
        .orElseGet(() -> call(to, stub -> stub.position(request)))
        .thenApply(PositionResponse::getIndex);
  }

  private <T> CompletableFuture<T> call(Member to, Function<MembersBlockingStub, T> call) {
    return CompletableFuture.completedFuture(to.address())
        .thenApplyAsync(address -> call.apply(channels.member(address, CALL_MS_MAX)), blocking);
  }

  private static List<List<Sent>> parts(List<Sent> all) {
    List<List<Sent>> parts = new ArrayList<>();
    long bytes = CALL_BYTES_MAX;
    for (Sent each : all) {
      bytes += each.bytes().length;
      if (bytes > CALL_BYTES_MAX) {
        parts.add(new ArrayList<>());
        bytes = each.bytes().length;
      }
      parts.getLast().add(each);
    }
    return parts;
  }

  private static LogException unanswered(Member to, Throwable cause) {
    String why = "the leader " + to.id() + " did not respond: " + cause.getMessage();
    // If connecting failed, nothing was sent, so it is safe to retry with the next leader.
    boolean sent =
        Throwables.getCausalChain(cause).stream().noneMatch(ConnectException.class::isInstance);
    return new LogException(sent ? Kind.OUTCOME_UNKNOWN : Kind.NOT_LEADER, why);
  }

  private static void answered(List<Sent> commands, ProposeResponse response) {
    for (int i = 0; i < commands.size(); i++) {
      ProposeResponse.Outcome outcome = response.getOutcomes(i);
      CompletableFuture<Decision> result = commands.get(i).outcome();
      if (outcome.hasDecision()) {
        result.complete(DecisionCodec.decode(outcome.getDecision().toByteArray()));
      } else {
        ProposeResponse.Failure failure = outcome.getFailure();
        result.completeExceptionally(
            new LogException(Kind.valueOf(failure.getKind()), failure.getMessage()));
      }
    }
  }
}
