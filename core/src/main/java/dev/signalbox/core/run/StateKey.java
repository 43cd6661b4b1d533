package dev.signalbox.core.run;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.text.JsonArray;
import java.util.Comparator;

/**
 * Identifies the state of a task across runs.
 *
 * @param job the full name of the run's job
 * @param task its name, in which a loop's item is never replaced by a number
 */
public record StateKey(String job, String task) implements Comparable<StateKey> {
  private static final Comparator<StateKey> ORDER =
      Comparator.comparing(StateKey::job).thenComparing(StateKey::task);

  public static StateKey of(Run run, int task) {
    return new StateKey(run.spec().name(), name(run.spec(), run.taskSpec(task)));
  }

  private static String name(JobSpec job, TaskSpec task) {
    String own =
        task.get(TaskOption.ITEM).stream()
            .map(
                item ->
                    task.fanOut().of() + (task.isRound() ? "" : "." + JsonArray.canonical(item)))
            .findFirst()
            .orElse(task.name());
    return task.parent().isEmpty()
        ? own
        : name(job, job.tasks().get(job.indexOf(task.parent())))
            + own.substring(task.parent().length());
  }

  @Override
  public int compareTo(StateKey other) {
    return ORDER.compare(this, other);
  }
}
