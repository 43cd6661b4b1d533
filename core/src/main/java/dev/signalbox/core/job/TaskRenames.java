package dev.signalbox.core.job;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Translates the task names of a job's earlier versions, as its {@code renamed-from} keys say. */
public final class TaskRenames {
  private final JobSpec job;
  private final Map<String, String> byOldName = new TreeMap<>();

  /** The job must be as submitted, without the tasks that loops and nested jobs add later. */
  public TaskRenames(JobSpec job) {
    this.job = job;
    TaskGroups groups = null;
    for (TaskSpec task : job.tasks()) {
      String old = task.get(TaskOption.RENAMED_FROM);
      if (!old.isEmpty() && task.parent().isEmpty()) {
        groups = groups == null ? new TaskGroups(job) : groups;
        byOldName.put(old, groups.lineage(task).getLast());
      }
    }
  }

  /**
   * Collects the job's task renames, and also handles a rollback: if {@code previous} renamed a
   * task and {@code job} uses the old name again, that counts as a rename back.
   */
  public TaskRenames(JobSpec job, JobSpec previous) {
    this(job);
    Map<String, String> earlier = new TaskRenames(previous).byOldName;
    Set<String> names = earlier.isEmpty() ? Set.of() : new TaskGroups(job).names();
    earlier.forEach(
        (old, renamed) -> {
          if (names.contains(old) && !names.contains(renamed)) {
            byOldName.putIfAbsent(renamed, old);
          }
        });
  }

  /** Maps old task names to current ones. */
  public Map<String, String> all() {
    return Collections.unmodifiableMap(byOldName);
  }

  /**
   * Returns the current name for an old task name. Also translates names that start with it:
   * generated tasks ({@code OLD.ITEM}) and keys of stored values ({@code OLD@KEY}).
   */
  public String current(String name) {
    if (byOldName.isEmpty() || job.indexOf(name) >= 0) {
      return name;
    }
    for (int end = name.length(); end > 0; end--) {
      boolean boundary = end == name.length() || name.charAt(end) == '.' || name.charAt(end) == '@';
      String renamed = boundary ? byOldName.get(name.substring(0, end)) : null;
      if (renamed != null) {
        return renamed + name.substring(end);
      }
    }
    return name;
  }
}
