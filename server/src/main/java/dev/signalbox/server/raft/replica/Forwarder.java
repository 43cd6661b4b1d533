package dev.signalbox.server.raft.replica;

import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.server.raft.log.Log.Origin;
import dev.signalbox.server.raft.log.LogException;
import dev.signalbox.server.raft.log.LogException.Kind;
import dev.signalbox.worker.background.Uncaught;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Forwards commands to the leader, and resends them until they have a result or time out. If a send
 * may already have taken effect, the command is resent only if the state machine can detect the
 * duplicate.
 */
public final class Forwarder {
  private static final long RETRY_MS = 25;

  /** Sends commands once to the current leader. */
  @FunctionalInterface
  public interface Transport {
    /**
     * Returns the outcomes in order. Each fails with a {@link LogException} only, whose kind is
     * NOT_LEADER only if the command has certainly not entered the log.
     */
    List<CompletableFuture<Decision>> send(List<Command> commands, Origin origin);
  }

  /** A command is {@code uncertain} if an earlier send may have taken effect. */
  private record Pending(Command command, CompletableFuture<Decision> outcome, boolean uncertain) {}

  private final long sender;
  private final Supplier<FeatureLevel> level;
  private final Transport transport;
  private final Timers timers;
  private final TreeSet<Long> pendingSequences = new TreeSet<>();
  private long nextSequence;

  /** The sender is a random id for this process, by which the state machine detects resends. */
  public Forwarder(long sender, Supplier<FeatureLevel> level, Transport transport, Timers timers) {
    this.sender = sender;
    this.level = level;
    this.transport = transport;
    this.timers = timers;
  }

  /**
   * Each command takes effect at most once. Waits during an election.
   *
   * @return the outcomes in order; each fails with a {@link LogException} only
   */
  public List<CompletableFuture<Decision>> propose(List<Command> commands, Origin origin) {
    boolean numbered = level.get().has(Feature.FORWARDED_COMMANDS);
    List<Pending> all = new ArrayList<>(commands.size());
    for (Command command : commands) {
      all.add(numbered ? number(command) : new Pending(command, new CompletableFuture<>(), false));
    }
    send(all, origin, timers.nanos() + ReadBarrier.WRITE_TIMEOUT.toNanos());
    return all.stream().map(Pending::outcome).toList();
  }

  private synchronized Pending number(Command command) {
    long sequence = nextSequence++;
    pendingSequences.add(sequence);
    var forwarded = new Command.Forwarded(sender, sequence, pendingSequences.first(), command);
    return new Pending(forwarded, new CompletableFuture<>(), false);
  }

  private void send(List<Pending> batch, Origin origin, long deadlineNs) {
    List<CompletableFuture<Decision>> replies =
        transport.send(batch.stream().map(Pending::command).toList(), origin);
    Uncaught.watch(
        CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
            .whenComplete(
                (_, _) -> {
                  List<Pending> again = settle(batch, replies, timers.nanos() - deadlineNs < 0);
                  if (!again.isEmpty()) {
                    timers.later(() -> send(again, origin, deadlineNs), RETRY_MS);
                  }
                }));
  }

  /** Completes the commands that are decided or have failed, and returns those to resend. */
  private List<Pending> settle(
      List<Pending> batch, List<CompletableFuture<Decision>> replies, boolean mayRetry) {
    List<Pending> again = new ArrayList<>();
    for (int i = 0; i < batch.size(); i++) {
      Pending each = batch.get(i);
      try {
        Decision decision = replies.get(i).join();
        finish(each).complete(decision);
      } catch (CompletionException e) {
        LogException failure = LogException.of(e);
        boolean unknown = failure.kind() == Kind.OUTCOME_UNKNOWN;
        if (mayRetry
            && (unknown ? isRepeatable(each.command) : failure.kind() == Kind.NOT_LEADER)) {
          again.add(new Pending(each.command, each.outcome, each.uncertain || unknown));
        } else {
          finish(each)
              .completeExceptionally(
                  each.uncertain
                      ? new LogException(
                          Kind.OUTCOME_UNKNOWN, "the leader did not respond", failure)
                      : failure);
        }
      }
    }
    return again;
  }

  private synchronized CompletableFuture<Decision> finish(Pending pending) {
    if (pending.command instanceof Command.Forwarded forwarded) {
      pendingSequences.remove(forwarded.sequence());
    }
    return pending.outcome;
  }

  private static boolean isRepeatable(Command command) {
    return command instanceof Command.Forwarded
        || (command instanceof RunCommand.SubmitRun run && !run.submission().requestId().isEmpty());
  }
}
