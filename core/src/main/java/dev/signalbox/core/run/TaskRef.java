package dev.signalbox.core.run;

/** A task of a live run, by the run's number and the task's index. */
public record TaskRef(long run, int task) implements Comparable<TaskRef> {
  @Override
  public int compareTo(TaskRef other) {
    int byRun = Long.compare(run, other.run);
    return byRun != 0 ? byRun : Integer.compare(task, other.task);
  }
}
