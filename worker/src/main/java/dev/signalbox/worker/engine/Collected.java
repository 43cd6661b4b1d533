package dev.signalbox.worker.engine;

import dev.signalbox.core.job.Blob;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import java.util.Optional;

/** An attempt's stored artifacts, if any, and an error for users, which is empty on success. */
public record Collected(Optional<Blob> archive, String problem) {

  public static Collected failed(String problem) {
    return new Collected(Optional.empty(), problem);
  }

  /** Only an attempt that ran to its end has artifacts. */
  public static boolean appliesTo(Outcome outcome) {
    return outcome.state() == AttemptState.SUCCEEDED
        || (outcome.state() == AttemptState.FAILED && outcome.exitCode() > 0);
  }

  /** Adds the artifacts to the outcome. An error in storing them turns a success into a failure. */
  public Outcome addTo(Outcome outcome) {
    boolean fails = !problem.isEmpty() && outcome.state() == AttemptState.SUCCEEDED;
    Outcome result = fails ? Outcome.failed(problem) : outcome;
    return archive.map(result::withArtifacts).orElse(result);
  }
}
