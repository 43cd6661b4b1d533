package dev.signalbox.kubernetes.pod;

import io.fabric8.kubernetes.api.model.Capabilities;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SeccompProfile;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The settings that the Pod Security Standard {@code restricted} requires. They would break images
 * that need root, so only pods that a namespace has rejected get them.
 */
public final class PodSecurity {
  /** The user {@code nonroot} of the image that runs SQL tasks. */
  private static final long NON_ROOT_USER = 65_532;

  private PodSecurity() {}

  public static boolean isViolation(KubernetesClientException e) {
    return Pods.errorMessage(e).contains("violates PodSecurity \"restricted");
  }

  /** Adds only missing settings. {@code anyUser} means that the image works with any user. */
  public static Pod restrict(Pod pod, boolean anyUser) {
    PodSpec spec = pod.getSpec();
    PodSecurityContext all =
        Objects.requireNonNullElseGet(spec.getSecurityContext(), PodSecurityContext::new);
    spec.setSecurityContext(all);
    all.setRunAsNonRoot(Objects.requireNonNullElse(all.getRunAsNonRoot(), true));
    if (all.getSeccompProfile() == null) {
      all.setSeccompProfile(new SeccompProfile(null, "RuntimeDefault"));
    }
    Stream.concat(spec.getInitContainers().stream(), spec.getContainers().stream())
        .forEach(PodSecurity::restrict);
    SecurityContext main = spec.getContainers().getLast().getSecurityContext();
    if (anyUser && all.getRunAsUser() == null && main.getRunAsUser() == null) {
      main.setRunAsUser(NON_ROOT_USER);
    }
    return pod;
  }

  /**
   * Disables setuid programs and the service account token, unless the template enables them. Used
   * for Signalbox namespaces that have their own OS user.
   *
   * @param needsToken whether Argo's executor runs in the pod
   */
  static Pod confine(Pod pod, boolean needsToken) {
    PodSpec spec = pod.getSpec();
    if (!needsToken && spec.getAutomountServiceAccountToken() == null) {
      spec.setAutomountServiceAccountToken(false);
    }
    SecurityContext main = spec.getContainers().getLast().getSecurityContext();
    if (main.getAllowPrivilegeEscalation() == null && !Boolean.TRUE.equals(main.getPrivileged())) {
      main.setAllowPrivilegeEscalation(false);
    }
    return pod;
  }

  public static Container restrict(Container container) {
    SecurityContext own =
        Objects.requireNonNullElseGet(container.getSecurityContext(), SecurityContext::new);
    container.setSecurityContext(own);
    own.setAllowPrivilegeEscalation(
        Objects.requireNonNullElse(own.getAllowPrivilegeEscalation(), false));
    own.setCapabilities(Objects.requireNonNullElseGet(own.getCapabilities(), Capabilities::new));
    own.getCapabilities().setDrop(List.of("ALL"));
    return container;
  }
}
