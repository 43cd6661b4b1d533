package dev.signalbox.core.access;

import dev.signalbox.core.expression.EarlyVariables;
import dev.signalbox.core.expression.ValueRules;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.run.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Applies a namespace's variables and data sources when a run or nested job begins. */
public final class Bindings {
  private Bindings() {}

  /** Binds the tasks from index {@code from} on. Returns the same object if none changes. */
  public static JobSpec apply(
      JobSpec job, int from, Map<String, String> params, SharedValues values, ValueRules rules) {
    if (!rules.bindsToNamespace()) {
      return job;
    }
    Map<Integer, TaskSpec> changed = new TreeMap<>();
    for (int i = from; i < job.tasks().size(); i++) {
      TaskSpec task = job.tasks().get(i);
      if (Datasource.of(task).isEmpty() && task.container().isNone()) {
        continue;
      }
      int parent = task.parent().isEmpty() ? -1 : job.indexOf(task.parent());
      TaskSpec bound =
          (parent >= 0 && job.tasks().get(parent).action() instanceof Action.NestedJob nested)
              ? bind(task, nested.name(), nested.params(), values)
              : bind(task, job.name(), params, values);
      if (!bound.equals(task)) {
        changed.put(i, bound);
      }
    }
    if (changed.isEmpty()) {
      return job;
    }
    List<TaskSpec> tasks = new ArrayList<>(job.tasks());
    changed.forEach(tasks::set);
    return job.withTasks(tasks);
  }

  public static Run apply(Run run, SharedValues values, ValueRules rules) {
    JobSpec bound = apply(run.spec(), 0, run.submission().params(), values, rules);
    return bound.equals(run.spec()) ? run : run.with(bound);
  }

  /**
   * Substitutes variables. If the data source then resolves to a database file, pins the task to
   * the server with the default database, so that it always opens the same file. Tasks with a
   * literal file URL were already pinned at submission.
   */
  private static TaskSpec bind(
      TaskSpec written, String job, Map<String, String> params, SharedValues values) {
    TaskSpec task = EarlyVariables.replace(written, params);
    boolean pinned =
        Datasource.all(task)
                .map(source -> SourceLogin.of(source, FullName.namespace(job), values).url())
                .anyMatch(
                    url -> Datasource.isFile(url) && Datasource.all(written).noneMatch(url::equals))
            && task.runsOn().isEmpty()
            && Datasource.seesWorkerFiles(task);
    return pinned ? task.withRunsOn(Labels.DEFAULT_DATABASE) : task;
  }
}
