package dev.signalbox.kubernetes.pod;

import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.kubernetes.pod.PodSpecs.Owner;
import dev.signalbox.worker.background.Scheduler;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes unneeded pods in the background: those of attempts whose end is recorded, those orphaned
 * by a crash, and, after a week, those abandoned by other workers.
 */
final class PodLeftovers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PodLeftovers.class);
  private static final long ABANDONED_AFTER_MS = TimeUnit.DAYS.toMillis(7);
  private static final long RETRY_MS = 5_000;

  private final Pods pods;
  private final Owner owner;
  private final Predicate<String> wanted;
  private final Predicate<RunId> runHasEnded;
  private final long roundMs;
  private final ScheduledExecutorService thread = new Scheduler("pod-leftovers");

  /**
   * This worker's pods that the last scan found unused. The next deletes them if they still are.
   */
  private Set<String> unwanted = Set.of();

  /** {@code wanted} tests whether a pod name belongs to an attempt that is still tracked. */
  PodLeftovers(
      Pods pods,
      Owner owner,
      Predicate<String> wanted,
      Predicate<RunId> runHasEnded,
      long roundMs) {
    this.runHasEnded = runHasEnded;
    this.pods = pods;
    this.owner = owner;
    this.wanted = wanted;
    this.roundMs = roundMs;
  }

  void begin() {
    var _ = thread.scheduleWithFixedDelay(this::scan, 0, roundMs, TimeUnit.MILLISECONDS);
    var _ = thread.scheduleWithFixedDelay(this::endOrphans, 0, RETRY_MS, TimeUnit.MILLISECONDS);
  }

  /** Removes an attempt's Kubernetes objects in the background, retrying during an outage. */
  void remove(Workload workload) {
    thread.execute(() -> tryRemove(workload));
  }

  private void tryRemove(Workload workload) {
    try {
      workload.remove();
    } catch (KubernetesClientException e) {
      LOG.info("event=not-removed cause=\"{}\"", e.toString());
      if (!thread.isShutdown() && Pods.isRetryable(e) && !Pods.lacksRight(e)) {
        var _ = thread.schedule(() -> tryRemove(workload), RETRY_MS, TimeUnit.MILLISECONDS);
      }
    }
  }

  /** Deletes the pods of ended runs. A run can be cancelled while no worker watches its pod. */
  private void endOrphans() {
    try {
      for (Pod pod : pods.watched()) {

        boolean ofWorkflow = !PodSpecs.workload(pod).equals(pod.getMetadata().getName());
        if (!pod.isMarkedForDeletion()
            && !(ofWorkflow && PodState.of(pod).isOver())
            && PodSpecs.run(pod).filter(runHasEnded).isPresent()) {
          pods.delete(pod.getMetadata().getName(), TaskSpec.GRACE_MS_DEFAULT / 1_000);
        }
      }
    } catch (KubernetesClientException e) {
      LOG.info("event=orphans-not-ended cause=\"{}\"", e.toString());
    }
  }

  private void scan() {
    Set<String> before = unwanted;
    unwanted = new HashSet<>();
    try {
      for (Pod pod : pods.list(Map.of())) {
        String name = pod.getMetadata().getName();
        boolean own =
            owner.worker().equals(pod.getMetadata().getLabels().get(PodSpecs.WORKER_LABEL));
        // The pods of Argo workflows are deleted with their workflow.
        if (wanted.test(name) || !PodSpecs.workload(pod).equals(name)) {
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
    return endedMs > 0 && endedMs < System.currentTimeMillis() - ABANDONED_AFTER_MS;
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
