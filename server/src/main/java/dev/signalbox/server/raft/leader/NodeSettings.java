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
 * @param worker this node's own worker
 * @param limits beyond which more is refused
 * @param lease how long a worker goes on without the leader
 * @param queues their concurrency by name; the default queue among them
 * @param engines where tasks run that do not say it
 */
public record NodeSettings(
    QueueCommand.RegisterWorker worker,
    Limits limits,
    Duration lease,
    Map<String, Integer> queues,
    DefaultEngines engines) {
  /**
   * What a state may grow to.
   *
   * @param liveRuns how many are queued or running
   * @param jobs how many are kept
   * @param bytes what the live runs may take in memory, and as much the kept jobs
   */
  public record Limits(int liveRuns, int jobs, long bytes) {}

  public NodeSettings {
    queues = java.util.Collections.unmodifiableMap(new TreeMap<>(queues));
  }

  /** With a worker that has no labels of its own. */
  public NodeSettings(
      WorkerId worker, int slots, Limits limits, Duration lease, Map<String, Integer> queues) {
    this(
        new QueueCommand.RegisterWorker(worker, slots), limits, lease, queues, DefaultEngines.NONE);
  }

  /** The name of this node's own worker. */
  public WorkerId workerId() {
    return worker.worker();
  }
}
