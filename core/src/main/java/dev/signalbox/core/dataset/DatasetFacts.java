package dev.signalbox.core.dataset;

import dev.signalbox.core.failure.Failures;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.Backfills;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Plan;
import java.util.Optional;

/** What questions about datasets read: the state itself, or its {@link FrozenFacts}. */
public interface DatasetFacts {
  JobRegistry jobs();

  DatasetRecords datasets();

  Optional<Plan> plan(String job);

  Backfills backfills();

  long clockMs();

  Failures failures();

  RecordingRules recordingRules();

  /** A long computation calls this between its steps. It may wait, or throw to end the work. */
  default void checkpoint() {}

  default Optional<DataWindow> windowOf(Submission run) {
    return recordingRules().windowOf(run.effectiveParams());
  }

  default Lineage lineage() {
    return lineage(jobs());
  }

  /** The graph that these jobs would have. */
  default Lineage lineage(JobRegistry jobs) {
    return datasets().lineage(jobs, recordingRules());
  }
}
