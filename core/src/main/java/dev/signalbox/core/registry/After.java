package dev.signalbox.core.registry;

import java.util.List;

/**
 * A job's upstream jobs. A run waits until all their runs that are due within its window have
 * succeeded. It fails {@code timeoutMs} after its due time, unless that is 0.
 */
public record After(List<String> jobs, long timeoutMs) {
  public static final After NOTHING = new After(List.of(), 0);
  public static final int JOBS_MAX = 100;

  public After {
    jobs = List.copyOf(jobs);
  }
}
