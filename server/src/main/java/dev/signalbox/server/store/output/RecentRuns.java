package dev.signalbox.server.store.output;

import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;

/**
 * Finds runs, and remembers the last few large ones that have ended. A reader looks a run up for
 * each of its attempts, and history decodes the whole run each time.
 */
final class RecentRuns {
  private static final int RUNS_MAX = 4;

  /** Smaller runs are quick to decode, and must not displace the large ones. */
  private static final int CHANGES_MIN = 100;

  private final Function<RunId, Optional<Run>> source;
  private final SequencedMap<RunId, Run> ended = new LinkedHashMap<>(2 * RUNS_MAX, 0.75f, true);

  RecentRuns(Function<RunId, Optional<Run>> source) {
    this.source = source;
  }

  Optional<Run> find(RunId id) {
    Optional<Run> run = remembered(id).or(() -> source.apply(id));
    run.filter(found -> found.state().terminal() && found.changes().size() >= CHANGES_MIN)
        .ifPresent(this::remember);
    return run;
  }

  /** Call this after deleting runs. */
  synchronized void clear() {
    ended.clear();
  }

  private synchronized Optional<Run> remembered(RunId id) {
    return Optional.ofNullable(ended.get(id));
  }

  private synchronized void remember(Run run) {
    ended.put(run.id(), run);
    if (ended.size() > RUNS_MAX) {
      ended.pollFirstEntry();
    }
  }
}
