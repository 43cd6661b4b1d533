package dev.signalbox.core.validation;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The engines for tasks without {@code runs-on}: the cluster's, and overrides by queue. They are
 * replicated, because the state machine starts scheduled and backfill runs.
 */
public record DefaultEngines(String cluster, Map<String, String> queues) {
  public static final DefaultEngines NONE = new DefaultEngines(Engines.DOCKER, Map.of());

  public DefaultEngines {
    queues = Bounds.copy(queues);
  }

  /** Whether the queue's default engine is not Docker, and so can change where tasks run. */
  public boolean appliesTo(String queue) {
    return !queues.getOrDefault(queue, cluster).equals(Engines.DOCKER);
  }

  /** Applies the queue's default engine to the tasks from this index on. */
  public JobSpec applyTo(JobSpec job, int from) {
    if (!appliesTo(job.queue())) {
      return job;
    }
    String engine = queues.getOrDefault(job.queue(), cluster);
    List<TaskSpec> tasks = new ArrayList<>(job.tasks());
    tasks.subList(from, tasks.size()).replaceAll(task -> on(engine, task));
    return job.withTasks(tasks);
  }

  /** A task that reads client input is left unchanged, because pods cannot receive input. */
  private static TaskSpec on(String engine, TaskSpec task) {
    TaskSpec moved = task.withRunsOn(engine);
    return task.runsOn().isEmpty() && !task.input() && Engines.isInPod(moved) ? moved : task;
  }

  public void write(ByteWriter out) {
    out.string(cluster).map(queues);
  }

  public static DefaultEngines read(ByteReader in) {
    return new DefaultEngines(in.string(), in.map());
  }
}
