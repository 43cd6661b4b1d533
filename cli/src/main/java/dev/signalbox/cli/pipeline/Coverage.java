package dev.signalbox.cli.pipeline;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.run.TaskState;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tracks which tasks have run in any test. A task with a condition or a trigger rule has two
 * branches: run and skipped.
 */
public final class Coverage {
  private record Task(String job, String name) {}

  private final Map<String, JobSpec> jobs = new TreeMap<>();
  private final Set<Task> ran = new HashSet<>();
  private final Set<Task> skipped = new HashSet<>();

  void add(JobSpec job) {
    jobs.put(job.name(), job);
  }

  void add(String job, ObservedRun run) {
    run.tasks().forEach((task, state) -> add(job, task, TaskState.valueOf(state)));
  }

  private void add(String job, String task, TaskState state) {
    if (state == TaskState.SKIPPED) {
      skipped.add(new Task(job, task));
    } else if (state == TaskState.SUCCEEDED || state == TaskState.FAILED) {
      ran.add(new Task(job, task));
    }
    // A nested job's task counts towards the nested job's coverage.
    int dot = task.indexOf('.');
    JobSpec spec = jobs.get(job);
    if (dot > 0 && spec != null) {
      int parent = spec.indexOf(task.substring(0, dot));
      if (parent >= 0
          && spec.tasks().get(parent).action() instanceof Action.NestedJob within
          && !spec.tasks().get(parent).callsInlineJob()) {
        add(within.name(), task.substring(dot + 1), state);
      }
    }
  }

  public List<String> lines() {
    return jobs.values().stream().map(this::line).toList();
  }

  private String line(JobSpec job) {
    List<TaskSpec> conditional =
        job.tasks().stream().filter(task -> !task.when().equals(Trigger.SUCCESS)).toList();
    List<String> neverRun = missing(job, job.tasks(), ran);
    List<String> neverSkipped = missing(job, conditional, skipped);
    int tasks = job.tasks().size();
    int branches = 2 * conditional.size();
    int taken = branches - neverSkipped.size() - missing(job, conditional, ran).size();
    return "%s: %s of %s tasks, %s of %s branches"
            .formatted(job.name(), tasks - neverRun.size(), tasks, taken, branches)
        + (neverRun.isEmpty() ? "" : "; never run: " + String.join(", ", neverRun))
        + (neverSkipped.isEmpty() ? "" : "; never skipped: " + String.join(", ", neverSkipped));
  }

  private static List<String> missing(JobSpec job, List<TaskSpec> tasks, Set<Task> seen) {
    return tasks.stream()
        .map(TaskSpec::name)
        .filter(name -> !seen.contains(new Task(job.name(), name)))
        .toList();
  }
}
