package dev.signalbox.server.raft.leader;

import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.validation.DefaultEngines;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings of the replica and of the leader.
 *
 * @param worker this server's own worker
 * @param limits the limits on the size of the state
 * @param lease how long a worker may run tasks without reaching the leader
 * @param queues the concurrency of each queue by name, including the default queue
 * @param engines the engines for tasks that name none
 */
public record ReplicaSettings(
    QueueCommand.RegisterWorker worker,
    Limits limits,
    Duration lease,
    Map<String, Integer> queues,
    DefaultEngines engines) {
  /**
   * Limits on the size of the state.
   *
   * @param liveRuns the maximum number of queued or running runs
   * @param jobs the maximum number of registered jobs
   * @param bytes the memory limit for live runs, and separately for registered jobs
   */
  public record Limits(int liveRuns, int jobs, long bytes) {}

  public ReplicaSettings {
    queues = java.util.Collections.unmodifiableMap(new TreeMap<>(queues));
  }

  /** Creates settings for a worker without labels. */
  public ReplicaSettings(
      WorkerId worker, int slots, Limits limits, Duration lease, Map<String, Integer> queues) {
    this(
        new QueueCommand.RegisterWorker(worker, slots), limits, lease, queues, DefaultEngines.NONE);
  }

  public WorkerId workerId() {
    return worker.worker();
  }
}
