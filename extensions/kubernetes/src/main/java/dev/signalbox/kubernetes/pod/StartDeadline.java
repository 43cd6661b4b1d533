package dev.signalbox.kubernetes.pod;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.worker.engine.container.CannotRunException;
import java.time.Duration;

/** Decides when to give up a pod that Kubernetes keeps failing to start. */
final class StartDeadline {
  private static final Duration ERROR_MAX = Duration.ofMinutes(1);

  /** Allows several pulls, since the kubelet's delay between them grows to five minutes. */
  private static final Duration TRANSIENT_PULL_ERROR_MAX = Duration.ofMinutes(15);

  private Duration lastWithoutError = Duration.ZERO;

  /** Whether the last image pull error was transient. ImagePullBackOff may not repeat its text. */
  private boolean transientPull;

  /** Throws if the deadline has passed. {@code waited} is the time since the first check. */
  void check(PodState state, Duration waited) throws CannotRunException {
    if (!state.hopeless()) {
      lastWithoutError = waited;
      return;
    }
    String reason = state.waits().split(":", 2)[0];
    transientPull =
        state.hasTransientPullError() || (transientPull && reason.equals("ImagePullBackOff"));
    boolean root = state.waits().contains("container has runAsNonRoot and image");
    if (root
        || reason.equals("ErrImageNeverPull")
        || reason.equals("InvalidImageName")
        || waited
                .minus(lastWithoutError)
                .compareTo(transientPull ? TRANSIENT_PULL_ERROR_MAX : ERROR_MAX)
            > 0) {
      throw new CannotRunException(
          (reason.contains("Image")
                  ? ErrorCode.CONTAINER_IMAGE_NOT_FOUND
                  : ErrorCode.CONTAINER_REJECTED)
              .message(
                  "Kubernetes cannot start the pod: "
                      + state.waits()
                      + (root ? "; set container.user to a numeric id, such as 1000" : "")));
    }
  }
}
