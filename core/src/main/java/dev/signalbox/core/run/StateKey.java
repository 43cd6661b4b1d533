package dev.signalbox.core.run;

import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.expression.Scope;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.text.JsonArray;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Identifies the values that a task keeps between runs.
 *
 * @param job the full name of the run's job
 * @param task the task's name. For a loop item, it contains the item's value, even where the
 *     displayed name has a number instead. If the task has a {@code state-key}, "@" and the key's
 *     value follow
 */
public record StateKey(String job, String task) implements Comparable<StateKey> {
  private static final Comparator<StateKey> ORDER =
      Comparator.comparing(StateKey::job).thenComparing(StateKey::task);

  public static StateKey of(Run run, int task) {
    return withFormer(run, task).getFirst();
  }

  /** The task's current key, followed by its keys from before a task or nested job was renamed. */
  public static List<StateKey> withFormer(Run run, int task) {
    String suffix = suffix(run, task);
    return names(run.spec(), run.taskSpec(task), false).stream()
        .map(name -> new StateKey(run.spec().name(), name + suffix))
        .toList();
  }

  /**
   * The names that identify a task across the retries of its run. They are like the task names in
   * {@link #withFormer}, but distinct for each repetition of a nested job.
   */
  public static List<String> slots(Run run, int task) {
    String suffix = suffix(run, task);
    return names(run.spec(), run.taskSpec(task), true).stream().map(name -> name + suffix).toList();
  }

  private static String suffix(Run run, int task) {
    String key = run.taskSpec(task).get(TaskOption.STATE_KEY);
    if (key.isEmpty()) {
      return "";
    }
    try {
      key = Resolver.plain(Scope.of(run.parameters(task))).text(key);
    } catch (ExpressionException e) {
      // A parameter is missing. Such a run fails before any task starts, so any key will do.
      return "@";
    }
    return "@" + key.replace("%", "%25").replace("@", "%40");
  }

  private static List<String> names(JobSpec job, TaskSpec task, boolean withRounds) {
    String own =
        task.get(TaskOption.ITEM).stream()
            .map(
                item ->
                    task.fanOut().of()
                        + (task.isRound() && !withRounds ? "" : "." + JsonArray.canonical(item)))
            .findFirst()
            .orElse(task.name());
    String old = task.get(TaskOption.RENAMED_FROM);
    if (task.parent().isEmpty() && old.isEmpty()) {
      return List.of(own);
    }
    List<String> parents =
        task.parent().isEmpty()
            ? List.of("")
            : names(job, job.tasks().get(job.indexOf(task.parent())), withRounds);
    List<String> names = new ArrayList<>();
    for (String parent : parents) {
      names.add(parent + own.substring(task.parent().length()));
      if (!old.isEmpty() && own.startsWith(written(task))) {
        names.add(
            (parent.isEmpty() ? old : parent + "." + old) + own.substring(written(task).length()));
      }
    }
    return names;
  }

  /** The name of the task, or of the loop that it is an item of. */
  private static String written(TaskSpec task) {
    if (task.fanOut().isOfItem()) {
      return task.fanOut().of();
    }
    return task.listLoop().isEmpty() ? task.name() : task.listLoop();
  }

  @Override
  public int compareTo(StateKey other) {
    return ORDER.compare(this, other);
  }
}
