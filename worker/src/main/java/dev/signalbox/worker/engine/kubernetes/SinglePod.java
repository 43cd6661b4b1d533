package dev.signalbox.worker.engine.kubernetes;

import dev.signalbox.core.run.Adoption;
import dev.signalbox.worker.engine.container.CannotRunException;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.util.Optional;

/** An attempt as one pod, which has its name. */
record SinglePod(Pods pods, String name) implements Workload {
  @Override
  public void create(PodSpecs specs, Optional<Adoption> adoption)
      throws IOException, CannotRunException {
    if (adoption.isPresent()) {
      pods.claim(name, specs.owner().worker());
      if (adoption.get().hasStarted()) {
        // If it is gone, making it again would run it twice.
        return;
      }
    }
    pods.endEarlier(specs);
    Optional<Secret> secret = specs.secret();
    Pod pod = pods.create(specs.pod());
    secret.ifPresent(data -> pods.create(data, pod));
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
