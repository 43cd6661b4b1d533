package dev.signalbox.core.registry;

import dev.signalbox.core.job.FullName;
import org.jspecify.annotations.Nullable;

/**
 * A change of one kept job.
 *
 * @param job its name
 * @param version the one that is expected to be there; 0 if none is
 * @param definition what it is to be; null if it is to go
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
