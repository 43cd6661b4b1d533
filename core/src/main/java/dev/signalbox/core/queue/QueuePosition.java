package dev.signalbox.core.queue;

/**
 * A position in a ready queue: higher priority first, then submission order.
 *
 * @param priority the run's priority, plus the task's if the position is for a task
 * @param run the run's number
 * @param task the task's index, or 0 if the whole run is queued
 */
public record QueuePosition(int priority, long run, int task) implements Comparable<QueuePosition> {
  @Override
  public int compareTo(QueuePosition other) {
    int byPriority = Integer.compare(other.priority, priority);
    if (byPriority != 0) {
      return byPriority;
    }
    int byRun = Long.compare(run, other.run);
    return byRun != 0 ? byRun : Integer.compare(task, other.task);
  }
}
