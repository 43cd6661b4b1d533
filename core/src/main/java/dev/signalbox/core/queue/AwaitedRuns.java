package dev.signalbox.core.queue;

import dev.signalbox.core.machine.Step;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.TaskRef;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The queued runs that a task of another run waits for. If every place of a queue belongs to a run
 * that waits like this, none would ever become free. One awaited run then starts beyond the limit,
 * in place of the run that waits for it.
 */
public final class AwaitedRuns {
  /** Run numbers by their queue, and by the run that waits for them. */
  private final TreeMap<String, TreeMap<Long, TreeSet<Long>>> byQueue = new TreeMap<>();

  /** Adds ({@code sign} 1) or removes (-1) a queued run, if a task waits for it. */
  void count(Run run, int sign) {
    TaskRef parent = RunMetadata.of(run).awaitedBy();
    if (parent == null) {
      return;
    }
    var parents = byQueue.computeIfAbsent(run.spec().queue(), _ -> new TreeMap<>());
    TreeSet<Long> runs = parents.computeIfAbsent(parent.run(), _ -> new TreeSet<>());
    if (sign > 0) {
      runs.add(run.id().value());
    } else if (runs.remove(run.id().value()) && runs.isEmpty()) {
      parents.remove(parent.run());
      byQueue.remove(run.spec().queue(), Map.of());
    }
  }

  /** Starts one run if the runs of full queues wait for each other. */
  public static void unblock(Step<? extends QueueView> step) {
    QueueView state = step.state();
    AwaitedRuns awaited = state.readyQueues().awaited();
    if (awaited.byQueue.isEmpty() || !state.placementRules().unblocksRuns()) {
      return;
    }
    awaited.blockedQueues(state).stream()
        .flatMap(queue -> awaited.parentsIn(queue).values().stream())
        .map(runs -> state.run(new RunId(runs.first())).orElseThrow())
        .filter(run -> !state.held(run))
        .filter(run -> state.readyQueues().group(run.submission()).filter(RunGroup::full).isEmpty())
        .findFirst()
        .ifPresent(run -> step.emit(new RunEvent.RunStarted(run.id(), state.clockMs())));
  }

  private Map<Long, ? extends SortedSet<Long>> parentsIn(String queue) {
    return byQueue.getOrDefault(queue, new TreeMap<>());
  }

  /** The full queues whose running runs all wait for a run in one of these queues. */
  private Set<String> blockedQueues(QueueView state) {
    Set<String> blocked = new TreeSet<>(byQueue.keySet());
    blocked.removeIf(name -> !state.hasQueue(name) || state.readyQueues().hasRoom(name));
    for (boolean shrunk = true; shrunk && !blocked.isEmpty(); ) {
      Set<Long> seen = new TreeSet<>();
      Map<String, Integer> waiting = new TreeMap<>();
      for (String queue : blocked) {
        for (long parent : parentsIn(queue).keySet()) {
          Run run = state.runs().get(parent);
          while (run != null && seen.add(run.id().value())) {
            waiting.merge(run.spec().queue(), 1, Integer::sum);
            TaskRef above = RunMetadata.of(run).awaitedBy();
            run = above == null ? null : state.runs().get(above.run());
          }
        }
      }
      shrunk =
          blocked.removeIf(
              name -> waiting.getOrDefault(name, 0) < state.queue(name).orElseThrow().running());
    }
    return blocked;
  }
}
