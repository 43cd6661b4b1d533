package dev.signalbox.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.kubernetes.pod.PodSpecs;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.container.CannotRunException;
import dev.signalbox.worker.engine.container.RestrictedOrders;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PodPolicyTest extends RestrictedOrders {
  private static PodSpec pod(AttemptOrder order) throws CannotRunException {
    var owner = new PodSpecs.Owner("cluster", "worker");
    return new PodSpecs(order, "pod", owner, Pod::new, List.of(), Optional.empty())
        .withDefaultImage("image")
        .pod()
        .getSpec();
  }

  @Test
  void aPodRunsAsThePolicysUserWithoutAServiceAccountToken() throws Exception {
    PodSpec pod = pod(order(mounting(temp).withRunsOn("kubernetes")));
    SecurityContext main = pod.getContainers().getLast().getSecurityContext();
    assertThat(main.getRunAsUser()).isEqualTo(61_001);
    assertThat(main.getAllowPrivilegeEscalation()).isFalse();
    assertThat(pod.getAutomountServiceAccountToken()).isFalse();
  }

  @Test
  void anArgoStepWithTheDefaultImageKeepsTheUser() throws Exception {
    PodSpec pod = pod(order(command().withRunsOn("argo")));
    assertThat(pod.getContainers().getLast().getSecurityContext().getRunAsUser()).isEqualTo(61_001);
  }
}
