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
 * Batches commands into log entries. Commands that arrive while entries are in flight share the
 * next entry and its fsync. It has no thread of its own: proposals and completed entries drive it.
 */
public final class Proposer {
  /** Limits an entry's commands: well below the log's limit, and above any single command. */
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
  private int inFlight;
  private long lastEntryMs;

  /** Client commands beyond {@code queuedBytesMax} are rejected as OVERLOADED. */
  public record Limits(int entriesInFlight, long queuedBytesMax) {}

  /** A pending command, already encoded by the proposing thread. */
  private record Proposal(
      Command command, byte[] bytes, Origin origin, CompletableFuture<Decision> outcome) {}

  /** One entry's commands and outcomes, in order. The final task assignment has no outcome. */
  public record Batch(List<Command> commands, List<CompletableFuture<Decision>> outcomes) {}

  /**
   * Creates a proposer for the log.
   *
   * @param closing supplies a command to append to each log entry, which the leader uses to assign
   *     tasks; must not block or propose
   */
  public Proposer(Log log, LeaderClock clock, Limits limits, Supplier<Optional<Command>> closing) {
    this.log = log;
    this.clock = clock;
    this.limits = limits;
    this.closing = closing;
  }

  /** Whether the log accepts client commands. */
  boolean accepting() {
    return log.rejection().isEmpty();
  }

  /** Completes with the state machine's decision. Fails with {@link LogException} only. */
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
      // Dequeues and appends under one lock, so that entries keep the order of their commands.
      synchronized (this) {
        if (inFlight >= limits.entriesInFlight() || (inFlight > 0 && shouldWaitForMore())) {
          return;
        }
        // Internal commands go first, because they finish running work and so free capacity.
        origin = internals.isEmpty() ? Origin.CLIENT : Origin.INTERNAL;
        take(internals, taken);
        if (origin == Origin.CLIENT || accepting()) {
          take(clients, taken);
        }
        if (taken.isEmpty()) {
          return;
        }
        inFlight++;
        startMs = clock.millis();
        appended = append(taken, origin);
      }
      appended.whenComplete((done, failure) -> completed(taken, startMs, failure));
    }
  }

  /**
   * Whether to hold queued commands back for a larger batch while another log entry is in flight.
   * In a cluster, an entry costs far more than a command, and followers take one at a time.
   * Commands are not held if the last entry was slow: a leader detects its own slow disk by falling
   * behind its followers, which needs several entries in flight.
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
    // Assigns no tasks while disk space is low, because running tasks need what remains.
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
      // Fails the stage instead of throwing, so that the entry's in-flight slot is released.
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
      inFlight--;
      lastEntryMs = clock.millis() - startMs;
    }
    if (failure != null) {
      Throwable cause = failure.getCause() instanceof LogException e ? e : failure;
      batch.forEach(proposal -> proposal.outcome().completeExceptionally(cause));
    }
    pump();
  }
}
