package dev.signalbox.sim;

import dev.signalbox.core.registry.Schedule.CatchUp;
import dev.signalbox.core.registry.Schedule.Overlap;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * What the documentation says of a job that runs by itself, as plainly as it can be said: all of
 * its times are a list, and each minute asks what becomes of the next one. All times are minutes.
 */
final class PlainJob {
  private static final long WITHIN = 6 * 60;

  /** What it is, as far as it matters here. */
  record Kind(String name, CatchUp catchUp, Overlap overlap, long lasts, List<PlainJob> after) {}

  /** A time of the schedule, and when its run began. */
  record Began(long due, long at) {}

  private final Kind kind;
  private final long[] ticks;
  private final List<Began> began = new ArrayList<>();

  /** By the times that have run: when their runs end. */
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

  /** The clock on the wall was set back: what has not run by then comes again. */
  void setBack(long wall) {
    int first = next;
    while (first > 0 && ticks[first - 1] > wall) {
      first--;
    }
    waits = waits && first == next;
    next = first;
  }

  /**
   * A minute goes by in which a server leads.
   *
   * @param now as it passes
   * @param wall what the clock shows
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
        // What was missed when a run begins is decided with it, whatever the clock says later.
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

  /** A time that is more than a minute late runs only if it is to be caught up with. */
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

  /** Whether a job that this one comes after has yet to run for a time since the last one. */
  private boolean lacks(long now) {
    long from = next == 0 ? Long.MIN_VALUE : ticks[next - 1];
    return kind.after().stream().anyMatch(other -> !other.done(from, ticks[next], now));
  }

  private boolean done(long from, long to, long now) {
    boolean decided = next == ticks.length || ticks[next] > to;
    return decided && ends.subMap(from, false, to, true).values().stream().allMatch(e -> e <= now);
  }
}
