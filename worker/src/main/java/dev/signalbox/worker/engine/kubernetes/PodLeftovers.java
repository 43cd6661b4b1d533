package dev.signalbox.worker.engine.kubernetes;

import dev.signalbox.worker.engine.kubernetes.PodSpecs.Owner;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes pods that nobody needs any more, in the background: those of attempts whose end is
 * recorded, those that were left behind by a crash, and after a week those of workers that have not
 * come back for them.
 */
final class PodLeftovers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PodLeftovers.class);
  private static final long OTHERS_KEPT_MS = TimeUnit.DAYS.toMillis(7);
  private static final long RETRY_MS = 5_000;

  private final Pods pods;
  private final Owner owner;
  private final Predicate<String> wanted;
  private final long roundMs;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("pod-leftovers").factory());

  /** Own pods that nobody wanted at the last look. They have until the next to be adopted. */
  private Set<String> unwanted = Set.of();

  /**
   * @param wanted whether a pod of this name belongs to an attempt that is not forgotten
   * @param roundMs between two looks
   */
  PodLeftovers(Pods pods, Owner owner, Predicate<String> wanted, long roundMs) {
    this.pods = pods;
    this.owner = owner;
    this.wanted = wanted;
    this.roundMs = roundMs;
  }

  void begin() {
    var _ = thread.scheduleWithFixedDelay(this::look, 0, roundMs, TimeUnit.MILLISECONDS);
  }

  /** Removes a pod soon; if the API server is away, when it is back. */
  void remove(String name) {
    thread.execute(() -> tryRemove(name));
  }

  private void tryRemove(String name) {
    try {
      pods.delete(name, 0);
    } catch (KubernetesClientException e) {
      LOG.info("pod={} action=remove cause=\"{}\"", name, e.toString());
      if (!thread.isShutdown()) {
        var _ = thread.schedule(() -> tryRemove(name), RETRY_MS, TimeUnit.MILLISECONDS);
      }
    }
  }

  private void look() {
    Set<String> before = unwanted;
    unwanted = new HashSet<>();
    try {
      for (Pod pod : pods.list(Map.of())) {
        String name = pod.getMetadata().getName();
        boolean own =
            owner.worker().equals(pod.getMetadata().getLabels().get(PodSpecs.WORKER_LABEL));
        if (wanted.test(name)) {
          continue;
        }
        if (own) {
          unwanted.add(name);
        }
        if (own ? before.contains(name) : isAbandoned(pod)) {
          LOG.info("pod={} action=remove cause=\"nobody needs it\"", name);
          pods.delete(name, 0);
        }
      }
    } catch (KubernetesClientException e) {
      LOG.info("event=leftovers-not-removed cause=\"{}\"", e.toString());
    }
  }

  private static boolean isAbandoned(Pod pod) {
    long endedMs = PodState.of(pod).endedMs();
    return endedMs > 0 && endedMs < System.currentTimeMillis() - OTHERS_KEPT_MS;
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
