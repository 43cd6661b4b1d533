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
 * @param lease how long a worker may run tasks without reaching the leader
 * @param queues the concurrency of each queue by name, including the default queue
 */
public record ReplicaSettings(
    QueueCommand.RegisterWorker worker,
    Limits limits,
    Duration lease,
    Map<String, Integer> queues,
    DefaultEngines engines) {
  /** Limits on the state. {@code bytes} applies to live runs and registered jobs separately. */
  public record Limits(int liveRuns, int jobs, long bytes) {}

  public ReplicaSettings {
    queues = java.util.Collections.unmodifiableMap(new TreeMap<>(queues));
  }

  public ReplicaSettings(
      WorkerId worker, int slots, Limits limits, Duration lease, Map<String, Integer> queues) {
    this(
        new QueueCommand.RegisterWorker(worker, slots), limits, lease, queues, DefaultEngines.NONE);
  }

  public WorkerId workerId() {
    return worker.worker();
  }
}
