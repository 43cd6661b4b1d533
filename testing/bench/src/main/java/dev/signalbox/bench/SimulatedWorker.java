package dev.signalbox.bench;

import dev.signalbox.api.members.v1.Held;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.backoff.Backoff;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.server.worker.session.ServerSession;
import dev.signalbox.worker.posix.BootClock;
import dev.signalbox.worker.session.WorkerPort;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A worker with the real session code and its own connection, but no processes. The command {@code
 * true} ends at once, and any other one runs forever.
 */
final class SimulatedWorker implements WorkerPort {
  private static final Action SHORT = new Action.Command(List.of("true"));
  private static final long PAUSE_MS_MIN = 50;
  private static final long PAUSE_MS_MAX = 1_000;

  /** Counters shared by all simulated workers. */
  record Counts(LongAdder started, LongAdder ended, LongAdder lostAttempts, LongAdder lostLeases) {
    Counts() {
      this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }
  }

  private final ServerSession.Self self;
  private final Counts counts;
  private final Set<AttemptKey> running = ConcurrentHashMap.newKeySet();

  /** The ids of the attempts received so far. The server resends attempts after a reconnect. */
  private final Set<Long> seen = ConcurrentHashMap.newKeySet();

  private volatile @Nullable ServerSession session;
  private volatile @Nullable Long leaseEndNs;
  private volatile boolean begun;
  private volatile boolean closed;

  SimulatedWorker(ServerSession.Self self, Counts counts) {
    this.self = self;
    this.counts = counts;
  }

  /** Tries the servers in turn, as the worker program does, until the thread is interrupted. */
  void work(List<String> servers, Function<String, ManagedChannel> connect) {
    Backoff backoff = new Backoff(PAUSE_MS_MIN, PAUSE_MS_MAX, Math::random);
    try {
      for (int next = 0; ; next = (next + 1) % servers.size()) {
        try (ServerSession opened =
            new ServerSession(self, connect.apply(servers.get(next)), _ -> this)) {
          session = opened;
          if (opened.run((_, _) -> false)) {
            backoff.reset();
          }
        }
        begun = false;
        Thread.sleep(backoff.nextMs());
      }
    } catch (InterruptedException e) {
      closed = true;
      Thread.currentThread().interrupt();
    } catch (IOException | ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Whether the worker is connected, with a lease beyond this {@link BootClock#nanos} time. */
  boolean hasLeaseBeyond(long timeNs) {
    Long endNs = leaseEndNs;
    return begun && endNs != null && endNs - timeNs > 0;
  }

  @Override
  public void renew(long endNs) {
    Long previousNs = leaseEndNs;
    if (previousNs != null && BootClock.nanos() - previousNs > 0) {
      counts.lostLeases().increment();
    }
    leaseEndNs = endNs;
  }

  @Override
  public void begin(List<Held> held) {
    Set<AttemptKey> missing = new HashSet<>(running);
    held.forEach(attempt -> missing.remove(attempt.key()));
    missing.forEach(this::forget);
    held.forEach(this::start);
    begun = true;
  }

  @Override
  public void start(Held attempt) {
    AttemptKey key = attempt.key();
    long nowMs = System.currentTimeMillis();
    if (attempt.run().taskSpec(attempt.task()).action().equals(SHORT)) {
      Command end = new AttemptCommand.ReportEnded(key, Outcome.exited(0).silently(), nowMs, 0.5);
      if (seen.add(key.fence())) {
        report(
            new AttemptCommand.ReportStarted(key, nowMs),
            () -> report(end, counts.ended()::increment));
      }
    } else if (running.add(key)) {
      report(new AttemptCommand.ReportStarted(key, nowMs), counts.started()::increment);
    }
  }

  /** Resends an attempt's status report until a server has processed it. */
  private void report(Command command, Runnable decided) {
    Objects.requireNonNull(session)
        .report(command)
        .whenComplete(
            (_, failure) -> {
              if (failure == null) {
                decided.run();
              } else if (!closed) {
                CompletableFuture.delayedExecutor(PAUSE_MS_MAX, TimeUnit.MILLISECONDS)
                    .execute(() -> report(command, decided));
              }
            });
  }

  @Override
  public void stop(Effect.StopAttempt stop) {
    forget(stop.key());
  }

  @Override
  public void forget(AttemptKey key) {
    if (running.remove(key)) {
      counts.lostAttempts().increment();
    }
  }

  @Override
  public CompletionStage<InputTaken> input(AttemptKey key, InputPart part) {
    throw new UnsupportedOperationException("the benchmark's tasks have no input");
  }
}
