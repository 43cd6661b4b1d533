package dev.signalbox.core.run;

import dev.signalbox.core.job.Bounds;

/** The name of a worker, unique in its cluster. */
public record WorkerId(String value) {
  public WorkerId {
    Bounds.requireLength("worker id", value, 64);
  }

  @Override
  public String toString() {
    return value;
  }
}
