package dev.signalbox.core.run;

import dev.signalbox.core.collect.SharedList;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.value.Values;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;

/** The states of a run's tasks, in job order, with cached totals that every step needs. */
public final class Tasks extends AbstractList<Task> implements RandomAccess {
  private final List<Task> all;
  private final int open;
  private final int running;
  private final int attempts;
  private final long valuesBytes;

  private Tasks(List<Task> all, int open, int running, int attempts, long valuesBytes) {
    this.all = all;
    this.open = open;
    this.running = running;
    this.attempts = attempts;
    this.valuesBytes = valuesBytes;
  }

  public static Tasks of(List<Task> tasks) {
    if (tasks instanceof Tasks known) {
      return known;
    }
    int open = 0;
    int running = 0;
    int attempts = 0;
    long valuesBytes = 0;
    for (Task task : tasks) {
      open += open(task);
      running += running(task);
      attempts += task.attempts().size();
      valuesBytes += valuesBytes(task);
    }
    return new Tasks(SharedList.copyOf(tasks), open, running, attempts, valuesBytes);
  }

  Tasks with(int index, Task task) {
    Task before = all.get(index);
    return new Tasks(
        SharedList.replaced(all, index, task),
        open + open(task) - open(before),
        running + running(task) - running(before),
        attempts + task.attempts().size() - before.attempts().size(),
        valuesBytes + valuesBytes(task) - valuesBytes(before));
  }

  Tasks grownTo(int size) {
    List<Task> grown = all;
    while (grown.size() < size) {
      grown = SharedList.grown(grown, Task.WAITING);
    }
    return new Tasks(grown, open + grown.size() - all.size(), running, attempts, valuesBytes);
  }

  private static int open(Task task) {
    return task.state().terminal() ? 0 : 1;
  }

  private static int running(Task task) {
    return task.live().isPresent() ? 1 : 0;
  }

  private static long valuesBytes(Task task) {
    long bytes = 0;
    for (Attempt attempt : task.attempts()) {
      bytes += bytes(attempt.values());
    }
    return bytes;
  }

  /** The size of task outputs, including their names. */
  static long bytes(Values values) {
    long bytes = 0;
    for (Map.Entry<String, String> value : values.encoded().entrySet()) {
      bytes += value.getKey().length() + Bounds.bytes(value.getValue());
    }
    return bytes;
  }

  @Override
  public Task get(int index) {
    return all.get(index);
  }

  @Override
  public int size() {
    return all.size();
  }

  boolean allEnded() {
    return open == 0;
  }

  public int running() {
    return running;
  }

  int attempts() {
    return attempts;
  }

  long valuesBytes() {
    return valuesBytes;
  }
}
