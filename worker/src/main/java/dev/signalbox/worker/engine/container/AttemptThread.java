package dev.signalbox.worker.engine.container;

import dev.signalbox.core.backoff.Backoff;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.worker.engine.AttemptListener;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life cycle that container and pod attempts share: a thread, requests to stop, retries while
 * the engine is unavailable, and reports to the worker.
 */
public final class AttemptThread {
  public static final long RETRY_MS_MAX = 2_000;
  public static final String LEASE_EXPIRED =
      "the worker's lease expired because it could not reach the cluster";

  private static final Logger LOG = LoggerFactory.getLogger(AttemptThread.class);
  private static final long RETRY_MS_MIN = 50;

  /** Asks the engine once to stop the attempt. */
  @FunctionalInterface
  public interface StopCall {
    /** Returns whether the attempt was running. After an IOException, the call is repeated. */
    boolean stop(long graceSeconds) throws IOException;
  }

  private final AttemptKey key;
  private final AttemptListener listener;
  private final Thread thread;
  private Optional<AttemptState> stop = Optional.empty();
  private long graceMs = Long.MAX_VALUE;
  private boolean started;
  private volatile boolean closed;

  public AttemptThread(String kind, AttemptKey key, AttemptListener listener, Runnable body) {
    this.key = key;
    this.listener = listener;
    // A platform thread, because its disk writes would block other virtual threads.
    thread = Thread.ofPlatform().daemon().name(kind + "-" + key).unstarted(body);
  }

  public static Backoff newBackoff() {
    return new Backoff(RETRY_MS_MIN, RETRY_MS_MAX, Math::random);
  }

  public void start() {
    thread.start();
  }

  public void interrupt() {
    thread.interrupt();
  }

  /** Ends the thread without a report. The container keeps running. */
  public void close() {
    closed = true;
    thread.interrupt();
  }

  public boolean isClosed() {
    return closed;
  }

  /** The first request sets the final state. Returns whether this one shortens the grace period. */
  public synchronized boolean requestStop(AttemptState state, long afterMs) {
    if (afterMs >= graceMs) {
      return false;
    }
    stop = stop.or(() -> Optional.of(state));
    graceMs = afterMs;
    return true;
  }

  /** The state in which the attempt must end; empty if no stop was requested. */
  public synchronized Optional<AttemptState> requestedStop() {
    return stop;
  }

  /** As {@link #stop}, on another thread and with the requested grace period. */
  public synchronized CompletableFuture<Boolean> stopInBackground(StopCall call) {
    long seconds = Math.ceilDiv(graceMs, 1_000);
    return CompletableFuture.supplyAsync(
        () -> stop(call, seconds), task -> Thread.ofVirtual().name("stop-" + key).start(task));
  }

  /** Repeats the call until it succeeds or the attempt is closed. */
  public boolean stop(StopCall call, long graceSeconds) {
    Backoff backoff = newBackoff();
    while (!closed) {
      try {
        return call.stop(graceSeconds);
      } catch (IOException e) {
        LOG.debug("attempt={} action=stop cause=\"{}\"", key, e.toString());
        pause(backoff.nextMs());
      }
    }
    return false;
  }

  /** Reports that the engine is unavailable, and waits before the next try. */
  public void awaitEngine(String engine, String reason, Exception cause, Backoff backoff) {
    ErrorCode code = ErrorCode.CONTAINER_ENGINE_UNAVAILABLE;
    LOG.warn("{}: attempt={} is waiting for {}: {}", code, key, engine, cause.toString());
    listener.waiting(key, code.message(reason));
    pause(backoff.nextMs());
  }

  /** An interrupt only ends the pause: the caller's loop then sees the stop or the close. */
  public void pause(long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException e) {
      LOG.debug("attempt={} event=interrupted", key);
    }
  }

  /** Returns false if the start was reported before. Only the attempt's thread calls it. */
  public boolean reportStarted(long startedMs) {
    if (started) {
      return false;
    }
    started = true;
    listener.started(key, startedMs);
    return true;
  }

  public boolean hasStarted() {
    return started;
  }

  public void reportEnded(Outcome outcome, long outputBytes, long endedMs) {
    if (!closed) {
      listener.ended(key, outcome, outputBytes, endedMs);
    }
  }
}
