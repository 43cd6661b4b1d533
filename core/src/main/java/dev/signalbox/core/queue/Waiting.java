package dev.signalbox.core.queue;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import java.util.Map;
import java.util.TreeMap;

/**
 * A QUEUED run.
 *
 * @param place its own, that of its first task
 * @param line in which it waits
 * @param beginnings by what it asks for, the first task that it can begin with
 */
record Waiting(QueuePosition place, Demand.Line line, Map<Requirements, QueuePosition> beginnings)
    implements Comparable<Waiting> {
  static Waiting of(Run run) {
    return new Waiting(
        new QueuePosition(run.submission().priority(), run.id().value(), 0),
        new Demand.Line(run.spec().queue(), FullName.namespace(run.spec().name())),
        beginnings(run));
  }

  private static Map<Requirements, QueuePosition> beginnings(Run run) {
    if (run.tasks().size() == 1) {
      return Map.of(Requirements.of(run, 0), ReadyQueues.position(run, 0));
    }
    TreeMap<Requirements, QueuePosition> beginnings = new TreeMap<>();
    for (int task = 0; task < run.tasks().size(); task++) {
      if (mayComeFirst(run, task)) {
        beginnings.merge(
            Requirements.of(run, task),
            ReadyQueues.position(run, task),
            (a, b) -> a.compareTo(b) <= 0 ? a : b);
      }
    }
    return beginnings;
  }

  /** Must not depend on the states of tasks, which change while the run stays in its line. */
  private static boolean mayComeFirst(Run run, int task) {
    return run.submission().origin().reuse() == null
        ? run.taskSpec(task).needs().isEmpty()
        : Reuse.resultOf(run, task).isEmpty() && !run.taskSpec(task).standsForOthers();
  }

  /** The same for all that can begin when this one can. */
  String kind() {
    return line.queue() + " " + beginnings.keySet();
  }

  @Override
  public int compareTo(Waiting other) {
    return place.compareTo(other.place);
  }
}
