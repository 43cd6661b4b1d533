package dev.signalbox.core.state;

import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Run;
import java.util.List;

/**
 * Keeps the rules of all existing work when a cluster goes from level 4 or lower to 6 or higher.
 */
final class ExistingRules {
  private ExistingRules() {}

  /** The marks change neither where a run waits nor when a job is due. */
  static void keep(State state, LiveRuns runs, FeatureLevel next) {
    if (!state.level().isBelow(FeatureLevel.L5) || !next.has(Feature.JOB_RULES)) {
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
