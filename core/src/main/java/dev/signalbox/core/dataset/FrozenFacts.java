package dev.signalbox.core.dataset;

import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.failure.Failures;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.schedule.Backfills;
import dev.signalbox.core.schedule.Plan;
import java.util.Optional;

/**
 * The facts between two log entries. They never change, so one reader can use them without a lock.
 */
public record FrozenFacts(
    JobRegistry jobs,
    DatasetRecords datasets,
    ByName<Plan> plans,
    Backfills backfills,
    long clockMs,
    Failures failures,
    RecordingRules recordingRules,
    Lineage lineage,
    Runnable atCheckpoint)
    implements DatasetFacts {
  /** Takes constant time, and needs the state's lock. */
  public static FrozenFacts of(DatasetView state, Runnable atCheckpoint) {
    return new FrozenFacts(
        state.jobs(),
        state.datasets().frozen(),
        state.plans().frozen(),
        state.backfills(),
        state.clockMs(),
        state.failures(),
        state.recordingRules(),
        new CachedLineage(state.lineage()),
        atCheckpoint);
  }

  @Override
  public Optional<Plan> plan(String job) {
    return Optional.ofNullable(plans.get(job));
  }

  @Override
  public void checkpoint() {
    atCheckpoint.run();
  }
}
