package dev.signalbox.server.worker;

import dev.signalbox.core.job.Resources;
import dev.signalbox.core.queue.Capacity;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.worker.engine.AttemptResources;
import dev.signalbox.worker.posix.Cgroups;
import java.util.Map;
import java.util.TreeMap;

/** Detects this machine's CPUs and memory for tasks. The configuration can override each. */
public final class MachineCapacity {
  private static final long MEBIBYTE = 1 << 20;

  /** Memory reserved for the task supervisor, the JVM's off-heap use, and the OS. */
  private static final long RESERVED_BYTES = 512 * MEBIBYTE;

  private MachineCapacity() {}

  /** The capacity of a separate worker. */
  public static Capacity of(ServerConfig.WorkerConfig worker) {
    Runtime jvm = Runtime.getRuntime();
    long totalBytes = Cgroups.memoryBytes();
    long reservedBytes = Math.min(jvm.maxMemory() + RESERVED_BYTES, totalBytes / 2);
    Map<String, Long> amounts = new TreeMap<>();
    amounts.put(Resources.CPUS, jvm.availableProcessors() * 1_000L);
    amounts.put(Resources.MEMORY, (totalBytes - reservedBytes) / MEBIBYTE * MEBIBYTE);
    amounts.put(Resources.GPU, (long) Math.min(AttemptResources.gpus().size(), Resources.GPUS_MAX));
    amounts.putAll(worker.resources());
    return new Capacity(Resources.of(amounts), 0, Cgroups.find().description());
  }

  /**
   * The capacity of a server's own worker, with the size limit for the replicated state: 5/12 of
   * the heap. One namespace may use 4/5 of that, which is a third of the heap. Snapshots, log
   * entries and responses need the rest.
   */
  static Capacity ofServer(ServerConfig.WorkerConfig worker) {
    return of(worker).withStateBytes(Runtime.getRuntime().maxMemory() / 12 * 5);
  }
}
