package dev.signalbox.worker.engine.kubernetes;

import dev.signalbox.core.run.Adoption;
import dev.signalbox.worker.engine.container.CannotRunException;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Makes the pod of an attempt once all earlier ones of its task are gone; says why it cannot. */
final class PodMaker {
  private static final int CLIENT_ERRORS = 400;
  private static final int TOO_MANY = 429;
  private static final int SERVER_ERRORS = 500;

  private PodMaker() {}

  /** The pod cannot be made now, but later. The message is for users. */
  static final class NotYetException extends IOException {
    private static final long serialVersionUID = 1;

    NotYetException(String why) {
      super(why);
    }
  }

  static void make(Pods pods, PodSpecs specs, Optional<Adoption> adoption)
      throws IOException, CannotRunException {
    if (adoption.isPresent()) {
      pods.claim(specs.name(), specs.owner().worker());
      if (adoption.get().hasStarted()) {
        // If it is gone, making it again would run it twice.
        return;
      }
    }
    if (specs.order().key().number() > 1) {
      endEarlier(pods, specs);
    }
    Pod wanted = specs.pod();
    try {
      Pod pod = pods.create(wanted);
      if (specs.needsSecret()) {
        pods.create(specs.secret(pod.getMetadata().getUid()));
      }
    } catch (KubernetesClientException e) {
      String said = e.getStatus() == null ? e.toString() : e.getStatus().getMessage();
      if (e.getCode() == Pods.FORBIDDEN
          && (said.contains("exceeded quota") || said.contains("status unknown for quota"))) {
        throw new NotYetException("a quota is used up: " + said);
      }
      boolean later =
          e.getCode() < CLIENT_ERRORS
              || e.getCode() == TOO_MANY
              || e.getCode() >= SERVER_ERRORS
              || e.getCode() == Pods.CONFLICT;
      if (later) {
        throw e;
      }
      throw new CannotRunException("SB-CONTAINER-400: Kubernetes refuses the pod: " + said);
    }
  }

  /** An attempt may be lost to us, and live on there. */
  private static void endEarlier(Pods pods, PodSpecs specs) throws IOException {
    boolean gone = true;
    for (Pod pod :
        pods.list(
            Map.of(
                PodSpecs.RUN_LABEL,
                specs.order().key().run().toString(),
                PodSpecs.TASK_LABEL,
                PodSpecs.Owner.task(specs.order().key().task())))) {
      String name = pod.getMetadata().getName();
      if (!name.equals(specs.name()) && PodState.of(pod).phase() != PodState.Phase.ENDED) {
        pods.delete(name, 0);
        gone = false;
      }
    }
    if (!gone) {
      throw new NotYetException("an earlier pod of the task is being ended");
    }
  }
}
