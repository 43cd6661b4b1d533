package dev.signalbox.worker.posix;

import dev.signalbox.core.job.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The cgroup of one attempt. With v1 it is one directory for each controller. */
public final class Cgroup {
  private static final long CPU_PERIOD_MICROS = 100_000;

  private final Map<String, Path> directories;
  private final boolean unified;

  Cgroup(Map<String, Path> directories, boolean unified) {
    this.directories = directories;
    this.unified = unified;
  }

  void create(Resources limits) throws IOException {
    for (Path directory : all()) {
      Files.createDirectory(directory);
    }
    write(file(Cgroups.PIDS, "pids.max"), limits.get(Resources.PROCESSES));
    long bytes = limits.get(Resources.MEMORY);
    if (bytes > 0) {
      write(memory("memory.max", "memory.limit_in_bytes"), bytes);
      // Swap would let the attempt exceed its limit. The file exists only with swap accounting.
      Path swap = memory("memory.swap.max", "memory.memsw.limit_in_bytes");
      if (Files.exists(swap)) {
        write(swap, unified ? 0 : bytes);
      }
    }
    if (unified) {
      write(file(Cgroups.MEMORY, "memory.oom.group"), 1);
    }
    if (directories.containsKey(Cgroups.CPU)) {
      limitCpu(limits.get(Resources.CPUS));
    }
  }

  /** Sets the CPU quota, and a proportional weight in which one CPU equals the kernel's default. */
  private void limitCpu(long millis) throws IOException {
    long quotaMicros = millis * CPU_PERIOD_MICROS / 1_000;
    if (unified) {
      write(file(Cgroups.CPU, "cpu.max"), quotaMicros + " " + CPU_PERIOD_MICROS);
      write(file(Cgroups.CPU, "cpu.weight"), Math.clamp(millis / 10, 1, 10_000));
    } else {
      write(file(Cgroups.CPU, "cpu.cfs_quota_us"), quotaMicros);
      write(file(Cgroups.CPU, "cpu.shares"), Math.clamp(millis * 1024 / 1_000, 2, 262_144));
    }
  }

  /** Returns the files to which a single-threaded process writes 0 to join this cgroup. */
  public List<String> entrances() {
    // The "tasks" file of v1 moves only the calling thread, which avoids a global kernel lock.
    return all().stream().map(each -> each + (unified ? "/cgroup.procs" : "/tasks")).toList();
  }

  /**
   * Whether the kernel has dropped this cgroup's limits, as v2 does when the systemd service stops.
   * Setting them again would not help, because memory already in use would not count.
   */
  public boolean hasLostLimits(ProcessTable table) {
    return unified
        && KeyedNumbers.get(table.text(file(Cgroups.PIDS, "pids.max").toString()), "") == 0;
  }

  /** Whether a process here was OOM-killed, at the cgroup's limit or the machine's. */
  public boolean hadOomKill(ProcessTable table) {
    String events = table.text(memory("memory.events", "memory.oom_control").toString());
    return KeyedNumbers.get(events, "oom_kill ") > 0;
  }

  /** Whether memory use has reached the limit. An OOM kill can come a few pages short of it. */
  public boolean hasReached(long limitBytes) {
    String text = Cgroups.read(memory("memory.events", "memory.max_usage_in_bytes"));
    return unified
        ? KeyedNumbers.get(text, "oom ") > 0
        : limitBytes > 0 && KeyedNumbers.get(text, "") >= limitBytes / 10 * 9;
  }

  /** Whether creating a process or thread has failed at the cgroup's pids limit. */
  public boolean hadRejectedFork(ProcessTable table) {
    return KeyedNumbers.get(table.text(file(Cgroups.PIDS, "pids.events").toString()), "max ") > 0;
  }

  /** Returns the peak memory use including the page cache; 0 if the kernel does not record it. */
  public long peakBytes(ProcessTable table) {
    return KeyedNumbers.get(
        table.text(memory("memory.peak", "memory.max_usage_in_bytes").toString()), "");
  }

  /** Removes the cgroup. If it still has processes, kills them and returns false. May block. */
  public boolean remove() {
    boolean removed = true;
    for (Path directory : all()) {
      if (!directory.toFile().delete() && Files.exists(directory)) {
        removed = false;
        Cgroups.read(directory.resolve("cgroup.procs"))
            .lines()
            .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
            .forEach(ProcessHandle::destroyForcibly);
      }
    }
    return removed;
  }

  private List<Path> all() {
    return directories.values().stream().distinct().toList();
  }

  private Path memory(String v2, String v1) {
    return file(Cgroups.MEMORY, unified ? v2 : v1);
  }

  private Path file(String controller, String name) {
    return Objects.requireNonNull(directories.get(controller)).resolve(name);
  }

  static void write(Path file, Object value) throws IOException {
    Files.writeString(file, value.toString(), StandardOpenOption.WRITE);
  }
}
