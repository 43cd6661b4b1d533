package dev.signalbox.worker.posix;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The memory of a cgroup in which the kernel kills all processes when one runs out, as Kubernetes
 * sets it up on cgroup v2. Reads the files of either cgroup version.
 */
public record ContainerMemory(Path stat, long limitBytes) {
  /** With {@code on} or {@code off}, overrides the detection. */
  public static final String VARIABLE = "SIGNALBOX_MEMORY_GUARD";

  /** Empty unless this process is in such a cgroup, and the cgroup has a limit. */
  public static Optional<ContainerMemory> find() {
    Map<String, Path> own = Cgroups.own();
    Path directory = own.getOrDefault(Cgroups.MEMORY, own.get(Cgroups.UNIFIED));
    return directory == null ? Optional.empty() : in(directory, System.getenv(VARIABLE));
  }

  static Optional<ContainerMemory> in(Path directory, @Nullable String mode) {
    Path stat = directory.resolve("memory.stat");
    long limitBytes =
        Math.max(
            KeyedNumbers.get(Cgroups.read(directory.resolve("memory.max")), ""),
            KeyedNumbers.get(Cgroups.read(stat), "hierarchical_memory_limit "));
    boolean killsAll =
        mode == null
            ? Cgroups.read(directory.resolve("memory.oom.group")).startsWith("1")
            : mode.equals("on");
    return killsAll && limitBytes > 0
        ? Optional.of(new ContainerMemory(stat, limitBytes))
        : Optional.empty();
  }

  /** The limit, minus the memory that the kernel cannot reclaim. */
  public long freeBytes(ProcessTable table) {
    String text = table.text(stat.toString());
    return limitBytes
        - Stream.of("anon ", "total_rss ").mapToLong(name -> KeyedNumbers.get(text, name)).sum()
        - Math.max(KeyedNumbers.get(text, "shmem "), KeyedNumbers.get(text, "total_shmem "));
  }
}
