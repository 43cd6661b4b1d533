package dev.signalbox.sim.world;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.queue.QueueCommand;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What is fixed for one simulation.
 *
 * @param servers 0 for the bare state machine
 * @param level the feature level at the start
 * @param cpusMax the CPU quota of the namespaces that have one; 0 if none has
 */
public record Scenario(
    World world,
    Set<Trait> traits,
    Bug bug,
    int servers,
    FeatureLevel level,
    List<QueueCommand.RegisterWorker> workers,
    int cpusMax) {
  public static final List<String> NAMESPACES = List.of(FullName.DEFAULT, "a", "b");
  public static final List<String> POOLS = List.of("p0", "p1");
  public static final String SMALL_QUEUE = "small";

  /** The slots of a server's worker. */
  public static final int SLOTS = 4;

  /** The largest weight of a task in a pool, and of a namespace in the fair share. */
  public static final int WEIGHT_MAX = 3;

  /** The maximum latency of a log append, unless the disk is full. */
  public static final int APPEND_MS_MAX = 600;

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }

  public static Resources amounts(long cpus, long gibibytes, long gpus) {
    return Resources.of(
        Map.of(
            Resources.CPUS, cpus * 1_000, Resources.MEMORY, gibibytes << 30, Resources.GPU, gpus));
  }
}
