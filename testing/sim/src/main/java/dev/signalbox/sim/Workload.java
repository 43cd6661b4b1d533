package dev.signalbox.sim;

/** What the simulated clients do. */
enum Workload {
  RUNS,
  FLOW,
  QUOTAS,
  DATASETS;

  /**
   * The minimum length of the final fault-free phase, because a dataset update or schedule in
   * flight can still start a chain of runs.
   */
  long drainMs() {
    return (this == DATASETS || this == QUOTAS) ? 10_000 : 0;
  }
}
