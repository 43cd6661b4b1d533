package dev.signalbox.kubernetes.pod;

import static dev.signalbox.kubernetes.pod.Kubeconfig.text;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.worker.engine.container.OutOfMemory;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a pod's status that its attempt needs.
 *
 * @param waits Kubernetes's reason why the pod has not started, or empty
 * @param hopeless whether that reason is unlikely to resolve by itself
 * @param startedMs wall time in epoch milliseconds; 0 if it never ran
 * @param endedMs wall time; valid only if it has ended
 * @param outcome empty until it has ended
 * @param message the container's termination message
 * @param deleted whether it is gone, or ended during its deletion
 */
record PodState(
    Phase phase,
    String waits,
    boolean hopeless,
    long startedMs,
    long endedMs,
    Optional<Outcome> outcome,
    TerminationMessage message,
    boolean deleted) {
  /** A pod's lifecycle phases, in order. */
  enum Phase {
    WAITS,
    RUNS,
    ENDED,
    GONE
  }

  /** Exit codes above this indicate a signal. */
  private static final int SIGNALS = 128;

  static final String REMOVED =
      ErrorCode.CONTAINER_REMOVED.message(
          "the pod no longer exists: the pod or its node was deleted");

  static final PodState NEW = unended(Phase.WAITS, "", false, 0);
  static final PodState GONE = unended(Phase.GONE, "", false, 0);

  /** Status reasons which mean that Kubernetes ended the pod, through no fault of the task. */
  private static final Set<String> DISRUPTIONS =
      Set.of("Evicted", "Preempting", "NodeLost", "NodeShutdown", "Terminated", "NodeAffinity");

  /** A kubelet has rejected a pod that was scheduled to it. */
  private static final Pattern REJECTED =
      Pattern.compile("OutOf.+|UnexpectedAdmissionError|.+(Affinity|Alignment)Error|NodePorts");

  /** Reasons with a synthetic exit code: the Kubernetes node lost the container, or restarted. */
  private static final Set<String> UNKNOWN_END = Set.of("ContainerStatusUnknown", "Unknown");

  /** Errors of a pull that usually pass: rate limits, timeouts, and outages of the registry. */
  private static final Pattern TRANSIENT_PULL =
      Pattern.compile(
          "QPS exceeded|too ?many ?requests|rate limit|timeout|deadline exceeded|context canceled"
              + "|connection reset|unexpected EOF|Internal Server Error|Bad Gateway"
              + "|Service Unavailable",
          Pattern.CASE_INSENSITIVE);

  private static final Set<String> HOPELESS =
      Set.of(
          "ErrImageNeverPull",
          "InvalidImageName",
          "ErrImagePull",
          "ImagePullBackOff",
          "CreateContainerConfigError",
          "CreateContainerError");

  private static final Set<String> NO_PROGRAM =
      Set.of("StartError", "ContainerCannotRun", "RunContainerError");

  boolean isOver() {
    return phase == Phase.ENDED || phase == Phase.GONE;
  }

  boolean hasTransientPullError() {
    return waits.matches("(?s)(ErrImagePull|ImagePullBackOff):.*")
        && TRANSIENT_PULL.matcher(waits).find();
  }

  static PodState of(Pod pod) {
    PodStatus status = pod.getStatus();
    if (status == null) {
      return NEW;
    }
    ContainerState main =
        Objects.requireNonNullElse(status.getContainerStatuses(), List.<ContainerStatus>of())
            .stream()
            .filter(each -> each.getName().equals(PodSpecs.CONTAINER))
            .map(ContainerStatus::getState)
            .filter(Objects::nonNull)
            .findFirst()
            .orElseGet(ContainerState::new);
    String phase = text(status.getPhase());
    ContainerStateTerminated ended = main.getTerminated();
    if (ended != null || phase.equals("Failed") || phase.equals("Succeeded")) {
      return ended(pod, ended);
    }
    return main.getRunning() == null
        ? waiting(status)
        : unended(Phase.RUNS, "", false, time(main.getRunning().getStartedAt()));
  }

  private static PodState unended(Phase phase, String waits, boolean hopeless, long startedMs) {
    return new PodState(
        phase,
        waits,
        hopeless,
        startedMs,
        0,
        Optional.empty(),
        TerminationMessage.NONE,
        phase == Phase.GONE);
  }

  private static PodState waiting(PodStatus status) {
    Optional<String> stuck =
        Stream.concat(
                status.getInitContainerStatuses().stream(), status.getContainerStatuses().stream())
            .map(ContainerStatus::getState)
            .filter(Objects::nonNull)
            .map(ContainerState::getWaiting)
            .filter(waiting -> waiting != null && HOPELESS.contains(text(waiting.getReason())))
            .map(waiting -> waiting.getReason() + ": " + text(waiting.getMessage()))
            .findFirst();
    String why = stuck.or(() -> condition(status, "PodScheduled", "False")).orElse("");
    return unended(Phase.WAITS, why, stuck.isPresent(), 0);
  }

  /** Returns Kubernetes's explanation of a pod condition, if the condition has this value. */
  private static Optional<String> condition(PodStatus status, String type, String value) {
    return status.getConditions().stream()
        .filter(each -> each.getType().equals(type) && each.getStatus().equals(value))
        .map(each -> text(each.getReason()) + ": " + text(each.getMessage()))
        .findFirst();
  }

  private static boolean killed(@Nullable ContainerStateTerminated ended) {
    return ended == null || Objects.requireNonNullElse(ended.getExitCode(), -1) > SIGNALS;
  }

  /** Whether deletion ended the pod. A program may exit with 0 on SIGTERM without finishing. */
  private static boolean wasRemoved(Pod pod, @Nullable ContainerStateTerminated ended) {
    long dueMs = time(pod.getMetadata().getDeletionTimestamp());
    long graceMs =
        1_000 * Objects.requireNonNullElse(pod.getMetadata().getDeletionGracePeriodSeconds(), 0L);
    return dueMs > 0
        && (killed(ended) || (ended != null && time(ended.getFinishedAt()) >= dueMs - graceMs));
  }

  private static Outcome removed(PodStatus status) {
    return Outcome.lost(
        condition(status, "DisruptionTarget", "True")
            .map(
                why -> ErrorCode.CONTAINER_REMOVED.message("Kubernetes terminated the pod: " + why))
            .orElse(REMOVED));
  }

  private static PodState ended(Pod pod, @Nullable ContainerStateTerminated ended) {
    PodStatus status = pod.getStatus();
    long startedMs = ended == null ? 0 : time(ended.getStartedAt());
    long endedMs = ended == null ? 0 : time(ended.getFinishedAt());
    return new PodState(
        Phase.ENDED,
        "",
        false,
        startedMs,
        endedMs == 0 ? System.currentTimeMillis() : endedMs,
        Optional.of(wasRemoved(pod, ended) ? removed(status) : outcome(pod, ended)),
        TerminationMessage.of(pod, ended == null ? "" : text(ended.getMessage())),
        pod.getMetadata().getDeletionTimestamp() != null);
  }

  private static Outcome outcome(Pod pod, @Nullable ContainerStateTerminated ended) {
    PodStatus status = pod.getStatus();
    String reason = text(status.getReason());
    if (DISRUPTIONS.contains(reason)
        || REJECTED.matcher(reason).matches()
        || text(status.getMessage()).startsWith("Pod was rejected")) {
      return Outcome.lost(
          ErrorCode.CONTAINER_REMOVED,
          "Kubernetes terminated the pod (" + reason + "): " + text(status.getMessage()));
    }
    if (ended == null) {
      return Outcome.failed(
          ErrorCode.CONTAINER_FAILED,
          "the pod failed: "
              + reason
              + " "
              + condition(status, "Initialized", "False").orElse(text(status.getMessage())));
    }
    int code = Objects.requireNonNullElse(ended.getExitCode(), -1);
    String why = text(ended.getReason());
    if (UNKNOWN_END.contains(why)) {
      return Outcome.lost(
          ErrorCode.CONTAINER_REMOVED,
          "the node has lost the container (%s): %s".formatted(why, text(ended.getMessage())));
    }
    if (why.equals("OOMKilled")) {
      return OutOfMemory.of(code, PodResources.memoryBytes(pod));
    }
    // In an Argo workflow, Argo's executor starts the program. A missing program then shows up only
    // in the executor's message, not as the container's termination reason.
    boolean notFound =
        code != 0 && text(ended.getMessage()).matches("(?s)failed to (find name|start command).*");
    return notFound || NO_PROGRAM.contains(why)
        ? Outcome.failed(
            ErrorCode.CONTAINER_PROGRAM_NOT_FOUND,
            "the program or its interpreter was not found in the image: "
                + text(ended.getMessage()))
        : Outcome.exited(code);
  }

  private static long time(@Nullable String text) {
    return text == null || text.isEmpty() ? 0 : Instant.parse(text).toEpochMilli();
  }
}
