package dev.signalbox.server.raft.search;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Polls;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;

/**
 * The filterable properties that many runs have in common. An index groups runs by them.
 *
 * @param backfill its number, or 0
 */
public record RunTraits(
    String namespace, String queue, RunState state, Cause cause, long backfill, String startedBy) {
  static RunTraits of(Run run) {
    return new RunTraits(
        FullName.namespace(run.spec().name()),
        run.spec().queue(),
        run.state(),
        Polls.listedCause(run),
        run.submission().origin().backfill(),
        run.submission().origin().startedBy());
  }
}
