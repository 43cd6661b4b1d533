package dev.signalbox.core.machine;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.FrozenRuns;
import dev.signalbox.core.run.RuleSet;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.TaskRef;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * The part of the replicated state that every package of the state machine can read. Each package
 * extends this interface with the further parts that it needs.
 */
public interface StateView {
  /** Submissions are rejected once this many runs are live. */
  int LIVE_RUNS_MAX = 1_000_000;

  /** The active feature level. Any thread may read it. */
  FeatureLevel level();

  /** The active feature level's behavior. Use this instead of checking the level. */
  RuleSet rules();

  /** The timestamp of the last applied log entry. Unlike {@link #clockMs}, it never decreases. */
  long timeMs();

  /** The last entry's wall time, in milliseconds since 1970. All times in runs use this clock. */
  long clockMs();

  /** The live runs by number. Any thread may read them. */
  NavigableMap<Long, Run> runs();

  /** The live runs as they are now, which later changes leave alone. Any thread may call it. */
  FrozenRuns frozenRuns();

  /** The live run that the task has started and waits for. */
  Optional<Run> awaitedBy(TaskRef task);

  /** The live runs with this job name, oldest first. */
  List<Run> runsOf(String job);

  int liveRuns();

  StateBudget budget();

  long nextRun();

  long nextFence();

  default Optional<Run> run(RunId id) {
    return Optional.ofNullable(runs().get(id.value()));
  }

  /** Returns the task's run, which must be live. */
  default Run run(TaskRef task) {
    return run(new RunId(task.run())).orElseThrow();
  }
}
