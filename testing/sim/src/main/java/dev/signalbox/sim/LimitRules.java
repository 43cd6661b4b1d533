package dev.signalbox.sim;

import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/** No more runs of a job go on than it allows, and no namespace is passed over again and again. */
final class LimitRules {
  /** The greatest weight that somebody gives a namespace here. */
  static final int WEIGHT_MAX = 3;

  /** More than the turns that one namespace has for one of another. */
  private static final int PASSED_MAX = 3 * WEIGHT_MAX;

  /** By queue and namespace, how many runs of others have begun while one of its own waited. */
  private final Map<String, Integer> passed = new TreeMap<>();

  /**
   * A run has begun.
   *
   * @param live all runs as they are now, but for those whose job is paused
   */
  void begun(Run run, Collection<Run> live) {
    atMost(run, live);
    turns(run, live);
  }

  private static void atMost(Run run, Collection<Run> live) {
    RunLimits limits = run.spec().limits();
    if (!limits.ofRuns()) {
      return;
    }
    String key = JobParameters.concurrencyKey(limits, run.submission().effectiveParams());
    int running = 0;
    int atMost = 0;
    for (Run other : live) {
      RunLimits theirs = other.spec().limits();
      if (other.spec().name().equals(run.spec().name())
          && theirs.ofRuns()
          && JobParameters.concurrencyKey(theirs, other.submission().effectiveParams())
              .equals(key)) {
        running += other.state() == RunState.RUNNING ? 1 : 0;
        atMost = theirs.atMost();
      }
    }
    Violation.unless(
        running <= atMost, "I8", run.id(), " is one of ", running, " at a time, not ", atMost);
  }

  private void turns(Run run, Collection<Run> live) {
    String queue = run.spec().queue();
    String namespace = FullName.namespace(run.spec().name());
    Map<String, Integer> before = new TreeMap<>(passed);
    passed.keySet().removeIf(waits -> waits.startsWith(queue + " "));
    for (Run other : live) {
      String theirs = FullName.namespace(other.spec().name());
      if (other.state() == RunState.QUEUED
          && other.spec().queue().equals(queue)
          && !other.spec().limits().ofRuns()
          && !theirs.equals(namespace)) {
        String waits = queue + " " + theirs;
        int times = before.getOrDefault(waits, 0) + 1;
        passed.put(waits, times);
        Violation.unless(times <= PASSED_MAX, "turns", theirs, " is passed over in ", queue);
      }
    }
  }
}
