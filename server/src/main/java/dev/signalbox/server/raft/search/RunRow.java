package dev.signalbox.server.raft.search;

import dev.signalbox.core.run.Lateness;
import dev.signalbox.core.run.Run;

/**
 * The fields of a run that filters and statistics use.
 *
 * @param name the job's full name
 * @param startedMs 0 if it has not started
 * @param endedMs 0 if it is live
 */
public record RunRow(
    long id,
    String name,
    RunTraits traits,
    long createdMs,
    long startedMs,
    long endedMs,
    boolean late) {
  public static RunRow of(Run run) {
    return new RunRow(
        run.id().value(),
        run.spec().name(),
        RunTraits.of(run),
        run.createdMs(),
        run.startedMs(),
        run.endedMs(),
        Lateness.isReported(run));
  }
}
