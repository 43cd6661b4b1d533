package dev.signalbox.kubernetes.pod;

import dev.signalbox.core.run.Outcome;
import dev.signalbox.worker.engine.process.ValuesReader;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Carries a pod's task outputs. Kubernetes silently truncates it at {@code bytesMax}. */
record TerminationMessage(String text, int bytesMax) {
  private static final int CONTAINER_BYTES_MAX = 4 * 1024;

  /** The limit per pod, divided equally among its containers. */
  private static final int POD_BYTES_MAX = 12 * 1024;

  /** The character that Kubernetes substitutes for invalid UTF-8. */
  private static final int REPLACEMENT = 0xfffd;

  static final TerminationMessage NONE = new TerminationMessage("", CONTAINER_BYTES_MAX);

  static TerminationMessage of(Pod pod, String text) {
    PodSpec spec = pod.getSpec();
    int containers =
        spec.getContainers().size()
            + spec.getInitContainers().size()
            + spec.getEphemeralContainers().size();
    return new TerminationMessage(text, Math.min(CONTAINER_BYTES_MAX, POD_BYTES_MAX / containers));
  }

  Outcome addTo(Outcome outcome, List<String> secrets) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    if (bytes.length >= bytesMax) {
      return ValuesReader.rejected(
          "a pod must write less than "
              + bytesMax
              + " bytes of outputs: write large data to a file, and output the file's name");
    }
    return text.indexOf(REPLACEMENT) >= 0
        ? ValuesReader.rejected("they are not valid UTF-8")
        : ValuesReader.withValues(outcome, bytes, secrets);
  }
}
