package dev.signalbox.server.cluster;

import com.google.common.base.Throwables;
import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.members.v1.LinkRequest;
import dev.signalbox.api.members.v1.ProposeRequest;
import dev.signalbox.api.members.v1.ProposeResponse;
import dev.signalbox.core.state.Command;
import dev.signalbox.core.state.Decision;
import dev.signalbox.core.state.DecisionCodec;
import dev.signalbox.core.state.Entry;
import dev.signalbox.server.log.Group.Member;
import dev.signalbox.server.log.Log.Origin;
import dev.signalbox.server.log.LogException;
import dev.signalbox.server.log.LogException.Kind;
import io.grpc.StatusRuntimeException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Brings commands to the leader, whoever that is by then. While one is being elected they wait; a
 * command whose outcome is not known is sent again if a repeat changes nothing.
 */
final class LeaderCalls {
  private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(10);
  private static final long CALL_MS_MAX = 5_000;
  private static final long PAUSE_MS = 25;

  /** A call carries as much as an entry of the log. */
  private static final int CALL_BYTES_MAX = 3 * 1024 * 1024;

  private final String self;
  private final Supplier<Optional<Member>> leader;
  private final MemberChannels channels;
  private final Here here;
  private final Executor blocking;

  /** Has this member decide, which leads by then. */
  @FunctionalInterface
  interface Here {
    List<CompletableFuture<Decision>> propose(List<Command> commands, Origin origin);
  }

  /**
   * @param leader whoever leads, as far as it is known now
   */
  LeaderCalls(
      String self,
      Supplier<Optional<Member>> leader,
      MemberChannels channels,
      Here here,
      Executor blocking) {
    this.self = self;
    this.leader = leader;
    this.channels = channels;
    this.here = here;
    this.blocking = blocking;
  }

  /** A command on its way. */
  private record Sent(Command command, byte[] bytes, CompletableFuture<Decision> outcome) {}

  /** As {@link dev.signalbox.server.replica.OtherMembers#propose}. */
  List<CompletableFuture<Decision>> propose(List<Command> commands, Origin origin) {
    List<Sent> all =
        commands.stream()
            .map(each -> new Sent(each, Entry.encode(each), new CompletableFuture<>()))
            .toList();
    long deadlineNs = System.nanoTime() + PATIENCE_NS;
    for (List<Sent> part : parts(all)) {
      if (!sendOnLink(part, origin, deadlineNs)) {
        blocking.execute(() -> send(part, origin, deadlineNs));
      }
    }
    return all.stream().map(Sent::outcome).toList();
  }

  /** The first try. Returns false if nothing was sent. */
  private boolean sendOnLink(List<Sent> commands, Origin origin, long deadlineNs) {
    Member to = leader.get().orElse(null);
    if (to == null || to.id().equals(self)) {
      return false;
    }
    var call = LinkRequest.newBuilder().setPropose(request(commands, origin));
    var sent = channels.send(to.address(), call, CALL_MS_MAX);
    if (sent.isEmpty()) {
      return false;
    }
    var _ =
        sent.get()
            // Not on the event loop, because callers' continuations may call the leader again.
            .handleAsync(
                (response, failure) ->
                    failure == null
                        ? answered(commands, response.getPropose(), false)
                        : unanswered(commands, to, failure, false),
                blocking)
            .whenComplete(
                (again, bug) -> {
                  if (bug != null) {
                    commands.forEach(each -> fail(each, Kind.OUTCOME_UNKNOWN, bug.toString()));
                  } else if (!again.isEmpty()) {
                    blocking.execute(() -> send(again, origin, deadlineNs));
                  }
                });
    return true;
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

  /** Asks one leader after the other until everything is decided, or the time is over. */
  private void send(List<Sent> commands, Origin origin, long deadlineNs) {
    List<Sent> left = commands;
    while (!left.isEmpty()) {
      List<Sent> again = once(left, origin, System.nanoTime() >= deadlineNs);
      if (!again.isEmpty()) {
        try {
          Thread.sleep(PAUSE_MS);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          again.forEach(each -> fail(each, Kind.CLOSED, "the server is stopping"));
          return;
        }
      }
      left = again;
    }
  }

  /**
   * Asks whoever leads now.
   *
   * @param last whether nothing may be left
   * @return what must be asked again
   */
  private List<Sent> once(List<Sent> commands, Origin origin, boolean last) {
    Optional<Member> leads = leader.get();
    if (leads.isEmpty()) {
      return failed(commands, Kind.NOT_LEADER, "the cluster has no leader", last);
    }
    if (leads.get().id().equals(self)) {
      return here(commands, origin, last);
    }
    ProposeRequest request = request(commands, origin);
    try {
      ProposeResponse answer = channels.member(leads.get().address(), CALL_MS_MAX).propose(request);
      return answered(commands, answer, last);
    } catch (StatusRuntimeException e) {
      return unanswered(commands, leads.get(), e, last);
    }
  }

  private static ProposeRequest request(List<Sent> commands, Origin origin) {
    byte[] entry = Entry.join(0, commands.stream().map(Sent::bytes).toList());
    return ProposeRequest.newBuilder()
        .setCommands(UnsafeByteOperations.unsafeWrap(entry))
        .setInternal(origin == Origin.INTERNAL)
        .build();
  }

  private static List<Sent> unanswered(
      List<Sent> commands, Member to, Throwable cause, boolean last) {
    String why = "the leader " + to.id() + " did not respond: " + cause.getMessage();
    // Without a connection nothing was sent, so any command may wait for the next leader.
    boolean sent =
        Throwables.getCausalChain(cause).stream().noneMatch(ConnectException.class::isInstance);
    return failed(commands, sent ? Kind.OUTCOME_UNKNOWN : Kind.NOT_LEADER, why, last);
  }

  private static List<Sent> answered(List<Sent> commands, ProposeResponse answer, boolean last) {
    List<Sent> again = new ArrayList<>();
    for (int i = 0; i < commands.size(); i++) {
      again.addAll(answered(commands.get(i), answer.getOutcomes(i), last));
    }
    return again;
  }

  private List<Sent> here(List<Sent> commands, Origin origin, boolean last) {
    List<CompletableFuture<Decision>> outcomes =
        here.propose(commands.stream().map(Sent::command).toList(), origin);
    List<Sent> again = new ArrayList<>();
    for (int i = 0; i < commands.size(); i++) {
      Sent each = commands.get(i);
      try {
        each.outcome().complete(outcomes.get(i).join());
      } catch (java.util.concurrent.CompletionException e) {
        LogException failure = LogException.of(e);
        again.addAll(failed(List.of(each), failure.kind(), text(failure), last));
      }
    }
    return again;
  }

  private static List<Sent> answered(Sent sent, ProposeResponse.Outcome outcome, boolean last) {
    if (outcome.hasDecision()) {
      sent.outcome().complete(DecisionCodec.decode(outcome.getDecision().toByteArray()));
      return List.of();
    }
    ProposeResponse.Failure failure = outcome.getFailure();
    return failed(List.of(sent), Kind.valueOf(failure.getKind()), failure.getMessage(), last);
  }

  /** Those of them that are to be asked again; the others have failed. */
  private static List<Sent> failed(List<Sent> commands, Kind kind, String why, boolean last) {
    List<Sent> again = new ArrayList<>();
    for (Sent each : commands) {
      boolean harmless =
          kind == Kind.NOT_LEADER || (kind == Kind.OUTCOME_UNKNOWN && repeatable(each.command()));
      if (harmless && !last) {
        again.add(each);
      } else {
        fail(each, kind, why);
      }
    }
    return again;
  }

  /** Reports carry a fence, and a cancellation asks for a state; a submission needs its id. */
  private static boolean repeatable(Command command) {
    return !(command instanceof Command.SubmitRun submit)
        || !submit.submission().requestId().isEmpty();
  }

  private static void fail(Sent sent, Kind kind, String why) {
    sent.outcome().completeExceptionally(new LogException(kind, why));
  }

  private static String text(LogException failure) {
    return String.valueOf(failure.getMessage());
  }
}
