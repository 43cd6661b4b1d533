package dev.signalbox.core.queue;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Run;
import java.util.List;

/**
 * What a task asks of a worker.
 *
 * @param labels as {@link Labels#asked} gives them
 * @param slot whether it takes one: what only waits does no work, and there may be thousands of it
 * @param claims on pools and other limits
 */
public record Requirements(String labels, boolean slot, List<Claim> claims)
    implements Comparable<Requirements> {
  static final Requirements ANY_WORKER = new Requirements("", true, List.of());

  public static Requirements of(TaskSpec task) {
    String labels = Labels.asked(task);
    boolean slot = !(task.action() instanceof Action.WaitFor) && !task.startsRun();
    return slot && labels.isEmpty() ? ANY_WORKER : new Requirements(labels, slot, List.of());
  }

  /** The same with the task's claims. */
  public static Requirements of(Run run, int task) {
    Requirements plain = of(run.taskSpec(task));
    List<Claim> claims = plain.slot ? Claim.of(run, task) : List.of();
    return claims.isEmpty() ? plain : new Requirements(plain.labels, true, claims);
  }

  @Override
  public int compareTo(Requirements other) {
    int order = labels.compareTo(other.labels);
    order = order != 0 ? order : Boolean.compare(slot, other.slot);
    order = order != 0 ? order : Integer.compare(claims.size(), other.claims.size());
    for (int i = 0; order == 0 && i < claims.size(); i++) {
      order = claims.get(i).compareTo(other.claims.get(i));
    }
    return order;
  }
}
