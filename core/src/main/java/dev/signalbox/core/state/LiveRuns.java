package dev.signalbox.core.state;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.queue.Quotas;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunSize;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/**
 * The live runs by number, and what they take. Any thread may read the runs, since they are
 * immutable values in a map made for that.
 */
final class LiveRuns {
  private final ConcurrentSkipListMap<Long, Run> byNumber = new ConcurrentSkipListMap<>();

  // The map counts by walking; the limit is checked for every submission.
  private int count;
  private long bytes;

  private final Quotas quotas;
  private final Supplier<FeatureLevel> level;

  LiveRuns(Quotas quotas, Supplier<FeatureLevel> level) {
    this.quotas = quotas;
    this.level = level;
  }

  NavigableMap<Long, Run> all() {
    return Collections.unmodifiableNavigableMap(byNumber);
  }

  int count() {
    return count;
  }

  /** What they take in memory, roughly. */
  long bytes() {
    return bytes;
  }

  void add(Run run) {
    byNumber.put(run.id().value(), run);
    count++;
    quotas.runAdded(run);
    bytes += RunSize.of(run);
  }

  /** The run is like this after an event, and goes if it has ended. */
  void change(Run before, Run after, RunEvent event) {
    if (event instanceof RunEvent.TasksMade || event instanceof RunEvent.ChildrenChanged) {
      bytes += RunSize.of(after) - RunSize.of(before);
    } else if (event instanceof RunEvent.AttemptAssigned) {
      bytes += RunSize.ATTEMPT_BYTES;
    } else if (event instanceof RunEvent.AttemptEnded ended) {
      bytes += RunSize.texts(ended.outcome().values().encoded());
      quotas.taskChanged(before, after, ended.task());
    }
    if (after.state().terminal()) {
      byNumber.remove(after.id().value());
      count--;
      quotas.runEnded(after, level.get());
      bytes -= RunSize.of(after);
    } else {
      byNumber.put(after.id().value(), after);
    }
  }

  /** The run is like this though nothing has happened to it. */
  void replace(Run run) {
    byNumber.put(run.id().value(), run);
  }
}
