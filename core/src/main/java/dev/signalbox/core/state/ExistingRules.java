package dev.signalbox.core.state;

import dev.signalbox.core.compat.LevelRules;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Run;
import java.util.List;

/**
 * Makes existing jobs, runs and backfills keep their old semantics when a cluster upgrades from
 * feature level 4 or lower to 6 or higher.
 */
final class ExistingRules {
  private ExistingRules() {}

  /** Pins jobs, runs and backfills to the old semantics. Queue positions and due times stay. */
  static void keep(State state, LiveRuns runs, FeatureLevel next) {
    if (!LevelRules.pinsExistingWork(state.level(), next)) {
      return;
    }
    state.restore(state.jobs().all().stream().map(RegisteredJob::predatingLevel5).toList());
    state.backfills().live().forEach(each -> state.restore(each.withRules(JobRules.V0_4)));
    for (Run run : List.copyOf(runs.all().values())) {
      Run marked = run.predatingLevel5();
      state.indexes().delist(run);
      runs.replace(marked);
      state.indexes().enlist(marked);
    }
  }
}
