package dev.signalbox.kubernetes.argo;

import dev.signalbox.kubernetes.pod.Pods;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Reconciles a workflow whenever it or an object it owns changes. All state is in the API server.
 */
final class StandInController implements ResourceEventHandler<HasMetadata>, AutoCloseable {
  private static final long INTERVAL_MS = 100;

  private final ArgoNamespace namespace;
  private final Set<String> changed = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("argo-stand-in").factory());
  private final List<SharedIndexInformer<?>> watches;
  private final Future<?> loop;

  StandInController(ArgoNamespace namespace) {
    this.namespace = namespace;
    watches =
        List.of(
            namespace.workflows().inform(this),
            namespace.pods().inform(this),
            namespace.client().secrets().inNamespace(namespace.name()).inform(this));
    loop = thread.scheduleWithFixedDelay(this::reconcile, 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  @Override
  public void onAdd(HasMetadata object) {
    ObjectMeta metadata = object.getMetadata();
    changed.add(
        metadata.getOwnerReferences().isEmpty()
            ? metadata.getName()
            : metadata.getOwnerReferences().getFirst().getName());
  }

  @Override
  public void onUpdate(HasMetadata before, HasMetadata object) {
    onAdd(object);
  }

  @Override
  public void onDelete(HasMetadata object, boolean finalStateUnknown) {
    onAdd(object);
  }

  private void reconcile() {
    for (String name : List.copyOf(changed)) {
      changed.remove(name);
      try {
        Workflow workflow = namespace.workflows().withName(name).get();
        if (workflow != null && !workflow.isMarkedForDeletion()) {
          new StandInWorkflow(namespace, workflow).reconcile();
        }
      } catch (KubernetesClientException e) {
        if (e.getCode() != Pods.CONFLICT && e.getCode() != Pods.NOT_FOUND) {
          throw e;
        }
        // Another client changed or deleted the object since it was read, so reconcile again.
        changed.add(name);
      }
    }
  }

  @Override
  public void close() {
    watches.forEach(SharedIndexInformer::close);
    thread.close();
    if (loop.state() == Future.State.FAILED) {
      throw new AssertionError("the stand-in controller failed", loop.exceptionNow());
    }
  }
}
