package dev.signalbox.kubernetes.pod;

import dev.signalbox.kubernetes.pod.PodState.Phase;

/** The latest known state of one pod, which a thread can wait on. */
final class WatchedPod implements AutoCloseable {
  private static final long WAIT_MS = 1_000;

  private final Pods pods;
  private final String name;
  private final Runnable unwatch;
  private PodState state = PodState.NEW;

  WatchedPod(Pods pods, String name) {
    this.pods = pods;
    this.name = name;
    unwatch = pods.watch(name, this::advance);
  }

  String name() {
    return name;
  }

  synchronized PodState state() {
    return state;
  }

  /** Only advances the phase, as an API response may be older than the watch. ENDED is final. */
  private synchronized void advance(PodState next) {
    if (state.phase() != Phase.ENDED && next.phase().compareTo(state.phase()) >= 0) {
      state = next;
      notifyAll();
    }
  }

  /** Waits up to a second for this phase or a later one, and returns the current state. */
  PodState await(Phase phase) throws InterruptedException {
    if (!state().isOver()) {
      // The watch may have reported before this listener was added, or may not have started.
      advance(pods.watched(name).orElseGet(() -> pods.state(name)));
    }
    long endNs = System.nanoTime() + WAIT_MS * 1_000_000;
    synchronized (this) {
      for (long leftMs = WAIT_MS;
          leftMs > 0 && state.phase().compareTo(phase) < 0;
          leftMs = (endNs - System.nanoTime()) / 1_000_000) {
        wait(leftMs);
      }
      return state;
    }
  }

  @Override
  public void close() {
    unwatch.run();
  }
}
