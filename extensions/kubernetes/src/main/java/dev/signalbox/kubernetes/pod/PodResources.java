package dev.signalbox.kubernetes.pod;

import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.worker.engine.AttemptResources;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A task's resources as the requests and limits of its container. */
final class PodResources {
  private static final String MEMORY = "memory";

  private PodResources() {}

  static void addTo(ContainerBuilder main, TaskSpec task) {
    // A pod spec cannot limit the number of processes; only the kubelet's configuration can.
    Resources asked = task.get(TaskOption.RESOURCES).with(Resources.PROCESSES, 0);
    Resources all =
        asked
            .with(Resources.MEMORY, AttemptResources.containerBytes(task))
            .with(Resources.CPUS, AttemptResources.containerCpuMillis(task));
    Map<String, Quantity> limits = new TreeMap<>();
    Map<String, Quantity> requests = new TreeMap<>();
    all.amounts()
        .forEach(
            (name, amount) -> {
              if (!isKnownToKubernetes(inKubernetes(name))) {
                return;
              }
              var quantity = new Quantity(amount + (name.equals(Resources.CPUS) ? "m" : ""));
              limits.put(inKubernetes(name), quantity);
              if (asked.get(name) > 0) {
                requests.put(inKubernetes(name), quantity);
              }
            });
    if (!limits.isEmpty()) {
      main.editOrNewResources().addToLimits(limits).addToRequests(requests).endResources();
    }
  }

  /** Kubernetes rejects other names. They count only against the namespace's quota. */
  private static boolean isKnownToKubernetes(String name) {
    return name.contains("/") || List.of("cpu", MEMORY, Resources.STORAGE).contains(name);
  }

  private static String inKubernetes(String name) {
    return switch (name) {
      case Resources.CPUS -> "cpu";
      case Resources.GPU -> "nvidia.com/gpu";
      default -> name;
    };
  }

  /** The memory limit of the task's container, or 0. */
  static long memoryBytes(Pod pod) {
    return pod.getSpec() == null
        ? 0
        : pod.getSpec().getContainers().stream()
            .filter(
                each -> PodSpecs.CONTAINER.equals(each.getName()) && each.getResources() != null)
            .map(each -> each.getResources().getLimits())
            .filter(limits -> limits.containsKey(MEMORY))
            .mapToLong(limits -> Quantity.getAmountInBytes(limits.get(MEMORY)).longValue())
            .sum();
  }
}
