package dev.signalbox.server.raft.leader;

import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.state.Entry;
import dev.signalbox.server.raft.log.Log;
import dev.signalbox.server.raft.log.Log.Origin;
import dev.signalbox.server.raft.log.LogException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Puts commands into the log, many to an entry: what arrives while entries are under way shares the
 * next one, so that one fsync serves them all. It has no thread: whoever proposes, or an entry that
 * completes, moves it on.
 */
public final class Proposer {
  /** Commands of one entry together: well below the log's limit, and more than any one has. */
  public static final int ENTRY_BYTES_MAX = 3 * 1024 * 1024 + Command.Forwarded.OVERHEAD_BYTES;

  private static final int ENTRY_COMMANDS_MAX = 2_000;
  private static final int PIPELINED_COMMANDS_MIN = 64;
  private static final long SLOW_ENTRY_MS = 100;

  private final Log log;
  private final LeaderClock clock;
  private final Limits limits;
  private final Supplier<Optional<Command>> closing;
  private final ArrayDeque<Proposal> clients = new ArrayDeque<>();
  private final ArrayDeque<Proposal> internals = new ArrayDeque<>();
  private long queuedBytes;
  private int underWay;
  private long lastEntryMs;

  /**
   * How much may wait.
   *
   * @param entriesUnderWay entries in the log at a time
   * @param queuedBytesMax of clients' commands; beyond it they are refused as OVERLOADED
   */
  public record Limits(int entriesUnderWay, long queuedBytesMax) {}

  /** A command on its way, its bytes made by whoever proposed it. */
  private record Proposal(
      Command command, byte[] bytes, Origin origin, CompletableFuture<Decision> outcome) {}

  /** What comes back with an applied entry: outcomes in the order of its commands, but the last. */
  public record Batch(List<Command> commands, List<CompletableFuture<Decision>> outcomes) {}

  /**
   * @param closing what goes last into an entry, if anything; must neither wait nor propose
   */
  public Proposer(Log log, LeaderClock clock, Limits limits, Supplier<Optional<Command>> closing) {
    this.log = log;
    this.clock = clock;
    this.limits = limits;
    this.closing = closing;
  }

  /** Whether the log takes what clients ask for. */
  boolean accepting() {
    return log.refusal().isEmpty();
  }

  /** Fails with {@link LogException} only. */
  public CompletionStage<Decision> propose(Command command, Origin origin) {
    return propose(List.of(command), origin).getFirst();
  }

  public List<CompletableFuture<Decision>> propose(List<Command> commands, Origin origin) {
    List<Proposal> proposals = new ArrayList<>(commands.size());
    List<CompletableFuture<Decision>> outcomes = new ArrayList<>(commands.size());
    for (Command command : commands) {
      CompletableFuture<Decision> outcome = new CompletableFuture<>();
      byte[] bytes = Entry.encode(command);
      if (bytes.length > ENTRY_BYTES_MAX) {
        throw new IllegalArgumentException(bytes.length + " bytes are too many for one command");
      }
      proposals.add(new Proposal(command, bytes, origin, outcome));
      outcomes.add(outcome);
    }
    if (!enqueue(proposals, origin)) {
      LogException overloaded =
          new LogException(LogException.Kind.OVERLOADED, "too many submissions are waiting");
      outcomes.forEach(outcome -> outcome.completeExceptionally(overloaded));
      return outcomes;
    }
    pump();
    return outcomes;
  }

  private synchronized boolean enqueue(List<Proposal> proposals, Origin origin) {
    if (origin == Origin.INTERNAL) {
      internals.addAll(proposals);
      return true;
    }
    long bytes = proposals.stream().mapToLong(p -> p.bytes().length).sum();
    if (queuedBytes + bytes > limits.queuedBytesMax()) {
      return false;
    }
    queuedBytes += bytes;
    clients.addAll(proposals);
    return true;
  }

  private void pump() {
    while (true) {
      List<Proposal> taken = new ArrayList<>();
      Origin origin;
      long startMs;
      CompletionStage<Void> appended;
      // One lock around taking and appending: entries go in the order in which they were taken.
      synchronized (this) {
        if (underWay >= limits.entriesUnderWay() || (underWay > 0 && shouldWaitForMore())) {
          return;
        }
        // What finishes running work goes first: it makes room.
        origin = internals.isEmpty() ? Origin.CLIENT : Origin.INTERNAL;
        take(internals, taken);
        if (origin == Origin.CLIENT || accepting()) {
          take(clients, taken);
        }
        if (taken.isEmpty()) {
          return;
        }
        underWay++;
        startMs = clock.millis();
        appended = append(taken, origin);
      }
      appended.whenComplete((done, failure) -> completed(taken, startMs, failure));
    }
  }

  /**
   * In a cluster, an entry costs far more than a command, and followers take one at a time. But
   * slow entries must overlap: a leader recognizes its own slow disk by staying behind the
   * followers.
   */
  private boolean shouldWaitForMore() {
    return lastEntryMs < SLOW_ENTRY_MS
        && clients.size() + internals.size() < PIPELINED_COMMANDS_MIN
        && log.group().members().voters().size() > 1;
  }

  private CompletionStage<Void> append(List<Proposal> batch, Origin origin) {
    List<Command> commands = new ArrayList<>(batch.size() + 1);
    List<byte[]> bytes = new ArrayList<>(batch.size() + 1);
    List<CompletableFuture<Decision>> outcomes = new ArrayList<>(batch.size());
    for (Proposal proposal : batch) {
      commands.add(proposal.command());
      bytes.add(proposal.bytes());
      outcomes.add(proposal.outcome());
    }
    // While space is short nothing new starts: what runs needs the rest of it.
    if (accepting()) {
      closing
          .get()
          .ifPresent(
              command -> {
                commands.add(command);
                bytes.add(Entry.encode(command));
              });
    }
    byte[] entry = Entry.join(clock.millis(), bytes);
    try {
      return log.append(entry, origin, new Batch(commands, outcomes));
    } catch (RuntimeException bug) {
      // It must end as every other does: its place among those under way is needed again.
      return CompletableFuture.failedStage(bug);
    }
  }

  private void take(ArrayDeque<Proposal> queue, List<Proposal> taken) {
    long bytes = taken.stream().mapToLong(proposal -> proposal.bytes().length).sum();
    while (!queue.isEmpty() && taken.size() < ENTRY_COMMANDS_MAX) {
      bytes += queue.peek().bytes().length;
      if (bytes > ENTRY_BYTES_MAX) {
        break;
      }
      Proposal proposal = queue.remove();
      taken.add(proposal);
      if (proposal.origin() == Origin.CLIENT) {
        queuedBytes -= proposal.bytes().length;
      }
    }
  }

  private void completed(List<Proposal> batch, long startMs, Throwable failure) {
    synchronized (this) {
      underWay--;
      lastEntryMs = clock.millis() - startMs;
    }
    if (failure != null) {
      Throwable cause = failure.getCause() instanceof LogException e ? e : failure;
      batch.forEach(proposal -> proposal.outcome().completeExceptionally(cause));
    }
    pump();
  }
}
