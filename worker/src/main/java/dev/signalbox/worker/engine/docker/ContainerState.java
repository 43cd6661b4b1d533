package dev.signalbox.worker.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.worker.engine.container.OutOfMemory;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The result of inspecting a container.
 *
 * @param removed whether it is being removed
 * @param started whether it ever ran
 * @param error why its start failed, or empty
 * @param startedMs wall time in epoch milliseconds
 * @param endedMs wall time; valid only if it has ended
 * @param memoryBytes its limit; 0 for none
 * @param hasResources if so, any OOM kill fails it, even if its program succeeds
 */
record ContainerState(
    boolean running,
    boolean removed,
    boolean started,
    int exitCode,
    boolean outOfMemory,
    String error,
    long startedMs,
    long endedMs,
    long memoryBytes,
    boolean hasResources) {
  /** The prefix of the error that Docker's init process prints if the program is missing. */
  private static final String INIT_FAILED = "[FATAL tini";

  /** The error of Podman's init process for a missing program. It exits with 1. */
  private static final Pattern PODMAN_INIT_FAILED =
      Pattern.compile("ERROR \\(catatonit:\\d+\\): (failed to exec pid1: .*)");

  private static final int NOT_FOUND = 127;

  static ContainerState of(JsonNode inspected) {
    JsonNode state = inspected.path("State");
    String status = state.path("Status").asText();
    long startedMs = time(state.path("StartedAt").asText());
    return new ContainerState(
        state.path("Running").asBoolean(),
        status.equals("removing") || status.equals("dead"),
        startedMs > 0,
        state.path("ExitCode").asInt(),
        state.path("OOMKilled").asBoolean(),
        state.path("Error").asText(),
        startedMs,
        time(state.path("FinishedAt").asText()),
        inspected.path("HostConfig").path("Memory").asLong(),
        inspected.path("Config").path("Labels").has(ContainerConfig.RESOURCES_LABEL));
  }

  /** {@code lastError} is the last text on stderr. */
  Outcome outcome(String lastError) {
    int init = lastError.indexOf(INIT_FAILED);
    if (exitCode == NOT_FOUND && init >= 0) {
      String message = lastError.substring(lastError.indexOf(']', init) + 1).strip();
      return ContainerMaker.rejected(message).outcome();
    }
    Matcher podman = PODMAN_INIT_FAILED.matcher(lastError);
    if (exitCode != 0 && podman.find()) {
      return ContainerMaker.rejected(podman.group(1)).outcome();
    }
    if (outOfMemory && (exitCode != 0 || hasResources)) {
      return OutOfMemory.of(exitCode, memoryBytes);
    }
    Outcome outcome = Outcome.exited(exitCode);
    return exitCode == 0 ? outcome : outcome.because(lastError);
  }

  /** Docker reports an unset time as the year 1. */
  private static long time(String text) {
    try {
      return Math.max(0, Instant.parse(text).toEpochMilli());
    } catch (DateTimeParseException e) {
      return 0;
    }
  }
}
