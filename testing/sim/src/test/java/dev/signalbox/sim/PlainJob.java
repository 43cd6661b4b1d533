package dev.signalbox.sim;

import dev.signalbox.core.registry.Schedule.CatchUp;
import dev.signalbox.core.registry.Schedule.Overlap;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * A naive reference model of a scheduled job, written from the documentation. It lists all
 * scheduled times, and checks the next one every minute. All times are in minutes.
 */
final class PlainJob {
  private static final long WITHIN = 6 * 60;

  /** The job settings that affect scheduling. */
  record Kind(String name, CatchUp catchUp, Overlap overlap, long lasts, List<PlainJob> after) {}

  /** A scheduled time, and when its run started. */
  record Began(long due, long at) {}

  private final Kind kind;
  private final long[] ticks;
  private final List<Began> began = new ArrayList<>();

  /** The end time of each run, by scheduled time. */
  private final TreeMap<Long, Long> ends = new TreeMap<>();

  private int next;
  private boolean waits;

  PlainJob(Kind kind, long[] ticks) {
    this.kind = kind;
    this.ticks = ticks;
  }

  String name() {
    return kind.name();
  }

  List<Began> began() {
    return began;
  }

  /** Handles a backward wall clock step: later times that have not run become due again. */
  void setBack(long wall) {
    int first = next;
    while (first > 0 && ticks[first - 1] > wall) {
      first--;
    }
    waits = waits && first == next;
    next = first;
  }

  /**
   * Simulates one minute during which there is a leader.
   *
   * @param now the actual time
   * @param wall the wall clock time
   */
  void pass(long now, long wall) {
    boolean begins = false;
    while (next < ticks.length && ticks[next] <= wall) {
      long due = ticks[next];
      boolean goesOn = !began.isEmpty() && ends.getOrDefault(began.getLast().due(), now) > now;
      boolean missed = !waits && missed(wall, due);
      if (ends.containsKey(due)) {
        next++;
      } else if (kind.overlap() == Overlap.QUEUE && goesOn && !(begins && missed)) {
        // With Overlap.QUEUE, this scheduled time waits until the previous run ends. The exception
        // is a time that was already too late when that run started, which the next branch drops.
        return;
      } else if (missed || (kind.overlap() == Overlap.SKIP && goesOn)) {
        waits = false;
        next++;
      } else if (lacks(now)) {
        waits = true;
        return;
      } else {
        began.add(new Began(due, now));
        ends.put(due, now + kind.lasts());
        begins = true;
        waits = false;
        next++;
      }
    }
  }

  /** A time that is over a minute late is missed, unless the catch-up policy allows it. */
  private boolean missed(long wall, long due) {
    long late = wall - due;
    return late > 1
        && switch (kind.catchUp()) {
          case ALL -> false;
          case NONE -> true;
          case WITHIN -> late > WITHIN;
          case LATEST -> next + 1 < ticks.length && ticks[next + 1] <= wall;
        };
  }

  /** Whether an upstream job has an unfinished scheduled time since this job's previous one. */
  private boolean lacks(long now) {
    long from = next == 0 ? Long.MIN_VALUE : ticks[next - 1];
    return kind.after().stream().anyMatch(other -> !other.done(from, ticks[next], now));
  }

  private boolean done(long from, long to, long now) {
    boolean decided = next == ticks.length || ticks[next] > to;
    return decided && ends.subMap(from, false, to, true).values().stream().allMatch(e -> e <= now);
  }
}
