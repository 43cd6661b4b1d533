package dev.signalbox.core.run;

import dev.signalbox.core.job.JobSpec;
import java.util.Optional;

/** Finds the registered jobs that tasks call. */
public interface JobLookup {
  /** The latest version of a job, with its assets. */
  record Called(JobSpec spec, int version, boolean scheduled) {}

  Optional<Called> called(String name);
}
