package dev.signalbox.worker.engine;

import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskResources;
import java.io.File;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Turns the resources of an attempt into what engines need: limits, devices and variables. */
public final class AttemptResources {
  private static final String GPUS = "SIGNALBOX_GPUS";
  private static final String CUDA_DEVICES = "CUDA_VISIBLE_DEVICES";
  private static final long PROCESSES_DEFAULT = 4_096;

  /** The memory that the SQL process needs in addition to its database engine. */
  private static final long SQL_PROCESS_BYTES = 256L << 20;

  private static final long SQL_ENGINE_BYTES_MIN = 64L << 20;

  private AttemptResources() {}

  /** Adds the current attempt's resources to the task, also as environment variables. */
  public static TaskSpec applyTo(TaskSpec task, Run run, int index) {
    Resources asked = TaskResources.of(run, index);
    if (asked.isEmpty()) {
      return task;
    }
    Map<String, String> env = new TreeMap<>(task.env());
    if (asked.get(Resources.CPUS) > 0) {
      env.put("SIGNALBOX_CPUS", asked.exact(Resources.CPUS));
    }
    if (asked.get(Resources.MEMORY) > 0) {
      env.put("SIGNALBOX_MEMORY_BYTES", Long.toString(asked.get(Resources.MEMORY)));
    }
    BitSet held = BitSet.valueOf(new long[] {run.liveAttempt(index).gpus()});
    if (!held.isEmpty()) {
      List<String> devices = gpus();
      env.put(
          GPUS,
          held.stream()
              .mapToObj(gpu -> gpu < devices.size() ? devices.get(gpu) : Integer.toString(gpu))
              .collect(Collectors.joining(",")));
    }
    // A task forked from a preloaded Airflow process would stay in the cgroup of the attempt that
    // started that process, so its own limits would not apply.
    env.put("SIGNALBOX_AIRFLOW_PRELOAD", "false");
    return task.withEnv(env).with(TaskOption.RESOURCES, asked);
  }

  /** The NVIDIA GPUs that this process may use, as CUDA names them. */
  public static List<String> gpus() {
    String visible = System.getenv(CUDA_DEVICES);
    if (visible != null) {
      return List.of(visible.split(",", -1)).stream()
          .filter(id -> id.matches("[\\w][\\w/-]*"))
          .toList();
    }
    String[] files = new File("/dev").list((_, name) -> name.matches("nvidia[0-9]+"));
    int count = Objects.requireNonNullElse(files, new String[0]).length;
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
  }

  /** The ids of the attempt's GPUs. Ignores SIGNALBOX_GPUS unless the task has requested GPUs. */
  public static List<String> gpus(TaskSpec task) {
    String ids = task.env().get(GPUS);
    return ids == null || task.get(TaskOption.RESOURCES).get(Resources.GPU) == 0
        ? List.of()
        : List.of(ids.split(",", -1));
  }

  /**
   * Limits CUDA to the attempt's GPUs. A task without resources sees all, and one that requests no
   * GPU can set the variable itself.
   */
  public static Map<String, String> processVariables(TaskSpec task) {
    Resources asked = task.get(TaskOption.RESOURCES);
    return asked.isEmpty()
            || (asked.get(Resources.GPU) == 0 && task.env().containsKey(CUDA_DEVICES))
        ? Map.of()
        : Map.of(CUDA_DEVICES, String.join(",", gpus(task)));
  }

  /** The limits to enforce; empty for a task without resources. */
  public static Resources limits(TaskSpec task) {
    Resources asked = task.get(TaskOption.RESOURCES);
    return asked.isEmpty()
        ? asked
        : asked.or(Resources.NONE.with(Resources.PROCESSES, PROCESSES_DEFAULT));
  }

  /** A container's memory limit: the lowest that the task configures, or 0 for none. */
  public static long containerBytes(TaskSpec task) {
    long own = task.container().memoryBytes();
    return lowest(
        own > 0 ? own : task.limits().memoryBytes(),
        task.get(TaskOption.RESOURCES).get(Resources.MEMORY));
  }

  public static long containerCpuMillis(TaskSpec task) {
    return lowest(task.container().cpuMillis(), task.get(TaskOption.RESOURCES).get(Resources.CPUS));
  }

  /**
   * The memory limit of a SQL task's engine. Requested memory replaces the server's setting, and
   * leaves a margin so that the engine spills to disk before the process is killed.
   */
  public static long sqlEngineBytes(TaskSpec task, long configuredBytes) {
    long asked = task.get(TaskOption.RESOURCES).get(Resources.MEMORY);
    long available =
        asked == 0
            ? configuredBytes
            : Math.max(SQL_ENGINE_BYTES_MIN, (asked - SQL_PROCESS_BYTES) / 4 * 3);
    return lowest(task.limits().memoryBytes(), available);
  }

  private static long lowest(long limit, long other) {
    return limit == 0 || other == 0 ? Math.max(limit, other) : Math.min(limit, other);
  }
}
