package dev.signalbox.core.queue;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;

/**
 * What a task asks of a worker.
 *
 * @param labels as {@link Labels#asked} gives them
 * @param slot whether it takes one: what only waits does no work, and there may be thousands of it
 */
public record Requirements(String labels, boolean slot) implements Comparable<Requirements> {
  static final Requirements ANY_WORKER = new Requirements("", true);

  public static Requirements of(TaskSpec task) {
    String labels = Labels.asked(task);
    boolean slot = !(task.action() instanceof Action.WaitFor);
    return slot && labels.isEmpty() ? ANY_WORKER : new Requirements(labels, slot);
  }

  @Override
  public int compareTo(Requirements other) {
    int byLabels = labels.compareTo(other.labels);
    return byLabels != 0 ? byLabels : Boolean.compare(slot, other.slot);
  }
}
