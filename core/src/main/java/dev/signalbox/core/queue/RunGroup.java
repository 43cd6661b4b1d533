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
 * Runs of a job that are counted together, of which only so many go on at a time. Of those that
 * wait only the first can be chosen, if there is room: so the others cost nothing, and are in
 * nobody's way.
 */
public final class RunGroup {
  /** So many go on at a time, as each live run has it: the newest says what counts. */
  private final TreeMap<Long, Integer> limits = new TreeMap<>();

  private final TreeSet<Long> running = new TreeSet<>();

  /** By what they wait for: one that waits for a full queue must not hold up the others. */
  private final TreeMap<String, TreeSet<Waiting>> waiting = new TreeMap<>();

  /** What all runs of a group have in common; empty if the run may go on beside any other. */
  static String of(Submission run, RunLimits limits) {
    return limits.ofRuns()
        ? run.spec().name() + "\n" + JobParameters.concurrencyKey(limits, run.effectiveParams())
        : "";
  }

  /** The numbers of those that run. */
  public NavigableSet<Long> running() {
    return Collections.unmodifiableNavigableSet(running);
  }

  /** The numbers of all of them that are live, the oldest first. */
  public NavigableSet<Long> all() {
    return Collections.unmodifiableNavigableSet(limits.navigableKeySet());
  }

  public int atMost() {
    return limits.isEmpty() ? 0 : limits.lastEntry().getValue();
  }

  /** Whether no other may begin now. */
  public boolean full() {
    return running.size() >= atMost();
  }

  boolean isEmpty() {
    return limits.isEmpty();
  }

  /** Those of which one may be the next to begin. */
  List<Waiting> next() {
    if (full()) {
      return List.of();
    }
    List<Waiting> next = new ArrayList<>(waiting.size());
    waiting.values().forEach(line -> next.add(line.first()));
    return next;
  }

  void add(Run run, int atMost) {
    limits.put(run.id().value(), atMost);
    if (run.state() == RunState.QUEUED) {
      Waiting one = Waiting.of(run);
      waiting.computeIfAbsent(one.kind(), kind -> new TreeSet<>()).add(one);
    } else {
      running.add(run.id().value());
    }
  }

  void remove(Run run) {
    limits.remove(run.id().value());
    if (run.state() == RunState.QUEUED) {
      Waiting one = Waiting.of(run);
      TreeSet<Waiting> line = waiting.get(one.kind());
      if (line != null && line.remove(one) && line.isEmpty()) {
        waiting.remove(one.kind());
      }
    } else {
      running.remove(run.id().value());
    }
  }
}
