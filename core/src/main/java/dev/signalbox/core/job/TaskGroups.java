package dev.signalbox.core.job;

import java.util.Map;
import java.util.TreeMap;

/** Finds the for-each task or nested job that a task came from. Only for display. */
public final class TaskGroups {
  private final JobSpec job;

  /** How many {@code job} and {@code wait-for} tasks have each prefix. */
  private final Map<String, Integer> prefixes = new TreeMap<>();

  public TaskGroups(JobSpec job) {
    this.job = job;
    job.tasks().stream()
        .filter(TaskGroups::hasNoEnvironment)
        .forEach(task -> prefixes.merge(prefix(task), 1, Integer::sum));
  }

  /** What a task does. A for-each task that was expanded has the kind of its items. */
  public static String kind(JobSpec job, TaskSpec task) {
    boolean hasItems = task.fanOut().standsForOthers(task.name()) && !task.needs().isEmpty();
    int item = hasItems ? job.indexOf(task.needs().getFirst()) : -1;
    return (item < 0 ? task : job.tasks().get(item)).action().kind();
  }

  /** The outermost for-each task or nested job; empty if there is none. */
  public String outermost(TaskSpec task) {
    int parent = parent(task);
    if (parent < 0) {
      return loop(task);
    }
    String outer = outermost(job.tasks().get(parent));
    return outer.isEmpty() ? task.parent() : outer;
  }

  /** The outermost for-each task; empty if there is none. */
  public String outermostLoop(TaskSpec task) {
    int parent = parent(task);
    String outer = parent < 0 ? "" : outermostLoop(job.tasks().get(parent));
    return outer.isEmpty() ? loop(task) : outer;
  }

  private int parent(TaskSpec task) {
    return task.parent().isEmpty() ? -1 : job.indexOf(task.parent());
  }

  /** The parser expands a plain list, and leaves only the item's variable and the task's name. */
  private String loop(TaskSpec task) {
    String name = task.name();
    if (task.fanOut().isOfItem()) {
      return task.fanOut().standsForOthers(name) ? "" : task.fanOut().of();
    }
    String item = task.env().get(FanOut.VARIABLE);
    if (item != null) {
      int dot =
          name.endsWith("." + item) ? name.length() - item.length() - 1 : name.lastIndexOf('.');
      return name.substring(0, Math.max(0, dot));
    }
    return hasNoEnvironment(task) && prefixes.getOrDefault(prefix(task), 0) > 1 ? prefix(task) : "";
  }

  private static boolean hasNoEnvironment(TaskSpec task) {
    return task.action() instanceof Action.SubJob || task.action() instanceof Action.WaitFor;
  }

  /** The name up to the first dot after its parent's name; empty if there is no such dot. */
  private static String prefix(TaskSpec task) {
    int dot = task.name().indexOf('.', task.parent().length() + 1);
    return task.name().substring(0, Math.max(0, dot));
  }
}
