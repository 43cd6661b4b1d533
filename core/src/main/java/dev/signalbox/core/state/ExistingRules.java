package dev.signalbox.core.state;

import dev.signalbox.core.compat.LevelRules;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Run;
import java.util.List;

/** Keeps the semantics of existing work in an upgrade from feature level 4 or less to 6 or more. */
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
