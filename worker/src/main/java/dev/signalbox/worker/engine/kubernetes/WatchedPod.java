package dev.signalbox.worker.engine.kubernetes;

import dev.signalbox.worker.engine.kubernetes.PodState.Phase;

/** What is known of one pod, for a thread that waits for it. */
final class WatchedPod implements AutoCloseable {
  private static final long WAIT_MS = 1_000;

  private final Pods pods;
  private final String name;
  private final Runnable unwatch;
  private PodState state = PodState.NEW;

  WatchedPod(Pods pods, String name) {
    this.pods = pods;
    this.name = name;
    unwatch = pods.watch(name, this::know);
  }

  String name() {
    return name;
  }

  synchronized PodState state() {
    return state;
  }

  /** An end is known for good, also when the pod is gone; an answer may be older than the watch. */
  private synchronized void know(PodState next) {
    if (state.phase() != Phase.ENDED && next.phase().compareTo(state.phase()) >= 0) {
      state = next;
      notifyAll();
    }
  }

  /** Waits a second at most for this phase or a later one; answers what is then. */
  PodState await(Phase phase) throws InterruptedException {
    if (!state().isOver()) {
      // The watch may have told of it before, or not have begun yet.
      know(pods.watched(name).orElseGet(() -> pods.state(name)));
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
