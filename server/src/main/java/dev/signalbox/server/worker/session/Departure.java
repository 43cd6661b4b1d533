package dev.signalbox.server.worker.session;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.worker.session.WorkerPort;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Tracks a worker's shutdown across its sessions. Thread-safe. */
public final class Departure {
  /** A worker without tasks waits this long for a server, which may have assigned it one. */
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(3);

  private static final long POLL_MS = 100;

  private volatile boolean requested;
  private volatile CompletableFuture<Void> waker = new CompletableFuture<>();
  private final CountDownLatch dismissed = new CountDownLatch(1);
  private final Set<AttemptKey> programs = ConcurrentHashMap.newKeySet();
  private volatile long answeredNs;

  boolean isRequested() {
    return requested;
  }

  /** Completes the future when the shutdown begins, or at once if it has begun. */
  void onRequest(CompletableFuture<Void> wake) {
    waker = wake;
    if (isRequested()) {
      wake.complete(null);
    }
  }

  void assigned(WorkerPort.Held attempt) {
    if (attempt.run().taskSpec(attempt.task()).action().takesSlot()) {
      programs.add(attempt.key());
    }
  }

  /** A new session has named all of the worker's attempts. */
  void reset(List<WorkerPort.Held> attempts) {
    attempts.forEach(this::assigned);
    programs.retainAll(attempts.stream().map(WorkerPort.Held::key).toList());
  }

  void ended(AttemptKey attempt) {
    programs.remove(attempt);
  }

  /** A server has confirmed that it will dismiss the worker. */
  void answered() {
    answeredNs = System.nanoTime();
  }

  void dismiss() {
    dismissed.countDown();
  }

  /** The number of attempts that the worker still has to finish. */
  public int remaining() {
    return programs.size();
  }

  /** Begins the shutdown, and waits until the worker may exit or the grace period has ended. */
  public void leave(Duration grace) throws InterruptedException {
    long startNs = System.nanoTime();
    answeredNs = startNs;
    requested = true;
    waker.complete(null);
    while (!dismissed.await(POLL_MS, TimeUnit.MILLISECONDS)) {
      long nowNs = System.nanoTime();
      if (nowNs - startNs >= grace.toNanos()
          || (programs.isEmpty() && nowNs - answeredNs >= IDLE_TIMEOUT.toNanos())) {
        return;
      }
    }
  }
}
