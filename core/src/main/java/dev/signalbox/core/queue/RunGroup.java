package dev.signalbox.core.queue;

import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The runs of a job that share a concurrency limit. Placement sees only the first waiting runs, and
 * only if there is room, so the rest cost nothing and block no other runs.
 */
public final class RunGroup {
  /** The concurrency limit of each live run, by run number. The newest run's limit applies. */
  private final TreeMap<Long, Integer> limits = new TreeMap<>();

  private final TreeSet<Long> running = new TreeSet<>();

  /** Queued runs by queue and requirements, so that a full queue does not block the other runs. */
  private final TreeMap<String, TreeSet<Waiting>> waiting = new TreeMap<>();

  /** The key of the run's group; empty if the run has no concurrency limit. */
  static String of(Submission run, RunLimits limits) {
    return limits.limitsConcurrency()
        ? run.spec().name() + "\n" + JobParameters.concurrencyKey(limits, run.effectiveParams())
        : "";
  }

  public NavigableSet<Long> running() {
    return Collections.unmodifiableNavigableSet(running);
  }

  /** The ids of all live runs, oldest first. */
  public NavigableSet<Long> all() {
    return Collections.unmodifiableNavigableSet(limits.navigableKeySet());
  }

  public int atMost() {
    return limits.isEmpty() ? 0 : limits.lastEntry().getValue();
  }

  public boolean full() {
    return running.size() >= atMost();
  }

  boolean isEmpty() {
    return limits.isEmpty();
  }

  /** The queued runs that are candidates to start next. */
  List<Waiting> next() {
    if (full()) {
      return List.of();
    }
    List<Waiting> next = new ArrayList<>(waiting.size());
    waiting.values().forEach(queue -> next.add(queue.first()));
    return next;
  }

  void add(Run run, int atMost, PlacementRules rules) {
    limits.put(run.id().value(), atMost);
    if (run.state() == RunState.QUEUED) {
      Waiting one = Waiting.of(run, rules);
      waiting.computeIfAbsent(one.kind(), kind -> new TreeSet<>()).add(one);
    } else {
      running.add(run.id().value());
    }
  }

  void remove(Run run, PlacementRules rules) {
    limits.remove(run.id().value());
    if (run.state() == RunState.QUEUED) {
      Waiting one = Waiting.of(run, rules);
      TreeSet<Waiting> queue = waiting.get(one.kind());
      if (queue != null && queue.remove(one) && queue.isEmpty()) {
        waiting.remove(one.kind());
      }
    } else {
      running.remove(run.id().value());
    }
  }
}
