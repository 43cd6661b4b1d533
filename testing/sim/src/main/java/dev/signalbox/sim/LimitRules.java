package dev.signalbox.sim;

import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/** Checks the concurrency limits of jobs, and that fair share starves no namespace. */
final class LimitRules {
  /** The largest fair-share weight that the simulation gives a namespace. */
  static final int WEIGHT_MAX = 3;

  /** How often a waiting namespace may be skipped. This exceeds the largest ratio of weights. */
  private static final int PASSED_MAX = 3 * WEIGHT_MAX;

  /** By queue and namespace, how many runs of other namespaces started while it had one waiting. */
  private final Map<String, Integer> passed = new TreeMap<>();

  /**
   * Checks a run that has just started.
   *
   * @param live all live runs, except those of paused jobs
   */
  void begun(Run run, Collection<Run> live) {
    atMost(run, live);
    checkFairShare(run, live);
  }

  private static void atMost(Run run, Collection<Run> live) {
    RunLimits limits = run.spec().limits();
    if (!limits.limitsConcurrency()) {
      return;
    }
    String key = JobParameters.concurrencyKey(limits, run.submission().effectiveParams());
    int running = 0;
    int atMost = 0;
    for (Run other : live) {
      RunLimits theirs = other.spec().limits();
      if (other.spec().name().equals(run.spec().name())
          && theirs.limitsConcurrency()
          && JobParameters.concurrencyKey(theirs, other.submission().effectiveParams())
              .equals(key)) {
        running += other.state() == RunState.RUNNING ? 1 : 0;
        atMost = theirs.atMost();
      }
    }
    Violation.unless(
        running <= atMost, "I8", run.id(), " is one of ", running, " at a time, not ", atMost);
  }

  private void checkFairShare(Run run, Collection<Run> live) {
    String queue = run.spec().queue();
    String namespace = FullName.namespace(run.spec().name());
    Map<String, Integer> before = new TreeMap<>(passed);
    passed.keySet().removeIf(waits -> waits.startsWith(queue + " "));
    for (Run other : live) {
      String theirs = FullName.namespace(other.spec().name());
      if (other.state() == RunState.QUEUED
          && other.spec().queue().equals(queue)
          && !other.spec().limits().limitsConcurrency()
          && !theirs.equals(namespace)) {
        String waits = queue + " " + theirs;
        int times = before.getOrDefault(waits, 0) + 1;
        passed.put(waits, times);
        Violation.unless(times <= PASSED_MAX, "turns", theirs, " is passed over in ", queue);
      }
    }
  }
}
