package dev.signalbox.kubernetes.pod;

import dev.signalbox.core.run.Adoption;
import dev.signalbox.worker.engine.container.CannotRunException;
import dev.signalbox.worker.engine.container.SqlContainers;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.util.Optional;

/** Runs an attempt as one plain pod, which is named after the attempt. */
record SinglePod(Pods pods, String name) implements Workload {
  @Override
  public void create(PodSpecs specs, Optional<Adoption> adoption)
      throws IOException, CannotRunException {
    if (adoption.isPresent()) {
      pods.claim(name, specs.owner().worker());
      if (adoption.get().hasStarted()) {
        // Never recreate a pod that an earlier attempt has started: the task would run twice.
        return;
      }
    }
    pods.endEarlier(specs);
    Optional<Secret> secret = specs.secret();
    Pod pod = createPod(specs);
    secret.ifPresent(data -> pods.create(data, pod));
  }

  private Pod createPod(PodSpecs specs) throws CannotRunException {
    try {
      return pods.create(specs.pod());
    } catch (KubernetesClientException e) {
      if (!PodSecurity.isViolation(e)) {
        throw e;
      }
      return pods.create(PodSecurity.restrict(specs.pod(), SqlContainers.isSql(specs.order())));
    }
  }

  @Override
  public Step step(int index) {
    return new Step.InPod(name, true);
  }

  @Override
  public void stop(long graceSeconds) {
    if (!pods.state(name).isOver()) {
      pods.delete(name, graceSeconds);
    }
  }

  @Override
  public void remove() {
    pods.delete(name, 0);
  }
}
