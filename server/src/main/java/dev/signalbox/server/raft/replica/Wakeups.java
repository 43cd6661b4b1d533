package dev.signalbox.server.raft.replica;

import dev.signalbox.core.run.RunId;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets readers wait for changes to a run. A reader creates a {@link Waiter}, checks the run, then
 * waits. A change between the check and the wait ends the wait at once, so none is missed. Runs
 * without waiters use no memory.
 */
public final class Wakeups {
  private final ConcurrentHashMap<RunId, Set<Waiter>> waiters = new ConcurrentHashMap<>();
  private final Set<Waiter> withoutRun = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  public Waiter listen(RunId run) {
    Waiter waiter = new Waiter(run);
    waiters.compute(run, (id, all) -> with(all, waiter));
    return waiter;
  }

  /** Returns a waiter without a run. Only {@link Waiter#wake} or a shutdown wakes it. */
  public Waiter listen() {
    Waiter waiter = new Waiter(null);
    withoutRun.add(waiter);
    return waiter;
  }

  /** Wakes the run's waiters after a change is visible. Costs one lookup if there are none. */
  public void wake(RunId run) {
    Set<Waiter> listening = waiters.get(run);
    if (listening != null) {
      listening.forEach(Waiter::wake);
    }
  }

  public Set<RunId> awaited() {
    return Set.copyOf(waiters.keySet());
  }

  /** Ends all current and future waits, because the server is stopping. */
  public void close() {
    closed = true;
    withoutRun.forEach(Waiter::wake);
    waiters.values().forEach(listening -> listening.forEach(Waiter::wake));
  }

  /** The number of waiters registered for runs, whether or not they are blocked now. */
  public int listeners() {
    return waiters.values().stream().mapToInt(Set::size).sum();
  }

  public boolean closed() {
    return closed;
  }

  private static Set<Waiter> with(@Nullable Set<Waiter> all, Waiter waiter) {
    Set<Waiter> joined = all == null ? ConcurrentHashMap.newKeySet() : all;
    joined.add(waiter);
    return joined;
  }

  /** One reader's registration. One thread waits on it, and any thread may wake it. */
  public final class Waiter implements AutoCloseable {
    private final @Nullable RunId run;
    private final Object lock = new Object();
    private boolean signalled;

    private Waiter(@Nullable RunId run) {
      this.run = run;
    }

    /**
     * Waits for a change since the last call, or since {@link Wakeups#listen}.
     *
     * @return false after the timeout, or if the server is stopping
     */
    public boolean await(Duration max) throws InterruptedException {
      long deadline = System.nanoTime() + max.toNanos();
      synchronized (lock) {
        while (!signalled && !closed) {
          long leftMs = Math.ceilDiv(deadline - System.nanoTime(), 1_000_000L);
          if (leftMs <= 0) {
            return false;
          }
          lock.wait(leftMs);
        }
        boolean woken = signalled;
        signalled = false;
        return woken;
      }
    }

    public void wake() {
      synchronized (lock) {
        signalled = true;
        lock.notifyAll();
      }
    }

    @Override
    public void close() {
      if (run == null) {
        withoutRun.remove(this);
      } else {
        waiters.computeIfPresent(run, (id, all) -> without(all));
      }
    }

    @SuppressWarnings("NullAway") // Returning null removes the map entry.
    private Set<Waiter> without(Set<Waiter> all) {
      all.remove(this);
      return all.isEmpty() ? null : all;
    }
  }
}
