package dev.signalbox.core.access;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Run;
import java.util.Map;

/** Adapts the tasks of a run to their namespace, when the run or a nested job begins. */
public final class Bindings {
  private Bindings() {}

  /** The job with the tasks from this index on adapted; the same object if none changes. */
  public static JobSpec apply(
      JobSpec job, int from, Map<String, String> params, SharedValues values, FeatureLevel level) {
    return job;
  }

  /** The same for a new run. */
  public static Run apply(Run run, SharedValues values, FeatureLevel level) {
    return run;
  }
}
