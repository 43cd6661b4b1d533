package dev.signalbox.core.registry;

import dev.signalbox.core.job.FullName;
import org.jspecify.annotations.Nullable;

/**
 * A change of one registered job.
 *
 * @param version the expected current version; 0 if the job must not exist yet
 * @param definition null deletes the job
 */
public record JobChange(
    String job, int version, @Nullable JobDefinition definition, GitSource source) {
  public JobChange(String job, int version, @Nullable JobDefinition definition) {
    this(job, version, definition, GitSource.NONE);
  }

  public JobChange {
    FullName.require("job", job);
    if (definition != null && !definition.spec().name().equals(job)) {
      throw new IllegalArgumentException("another job's definition");
    }
  }
}
