package dev.signalbox.core.schedule;

import java.util.ArrayList;
import java.util.List;

/**
 * Records which scheduled times have started a run, as a flat list of (first, last) ranges. After a
 * skipped time, the last range is empty: its start is after its end.
 */
final class TickRanges {
  private static final int RANGES_MAX = 16;

  /**
   * The longest that a schedule pauses after the clock is set back. Beyond that, times that are too
   * old to be in the ranges may run again.
   */
  private static final long SILENCE_MS_MAX = 3_600_000;

  private TickRanges() {}

  static boolean contains(List<Long> ranges, long timeMs) {
    for (int i = 0; i + 1 < ranges.size(); i += 2) {
      if (ranges.get(i) <= timeMs && timeMs <= ranges.get(i + 1)) {
        return true;
      }
    }
    return false;
  }

  /** The latest time that has started a run, or 0. */
  static long last(List<Long> ranges) {
    long lastMs = 0;
    for (int i = 0; i + 1 < ranges.size(); i += 2) {
      if (ranges.get(i) <= ranges.get(i + 1)) {
        lastMs = Math.max(lastMs, ranges.get(i + 1));
      }
    }
    return lastMs;
  }

  /** Records that this scheduled time has started a run. */
  static List<Long> with(List<Long> ranges, long timeMs) {
    List<Long> all = new ArrayList<>(ranges);
    int last = all.size() - 2;
    if (last >= 0 && all.get(last) > all.get(last + 1)) {
      all.set(last, timeMs);
      all.set(last + 1, timeMs);
    } else if (last >= 0 && all.get(last + 1) < timeMs) {
      all.set(last + 1, timeMs);
    } else {
      all.addAll(List.of(timeMs, timeMs));
    }
    return bounded(all);
  }

  /** Records that this scheduled time was skipped, which ends the current range. */
  static List<Long> without(List<Long> ranges, long timeMs) {
    int last = ranges.size() - 2;
    if (last < 0 || ranges.get(last) > ranges.get(last + 1) || contains(ranges, timeMs)) {
      return ranges;
    }
    List<Long> all = new ArrayList<>(ranges);
    all.addAll(List.of(timeMs, timeMs - 1));
    return bounded(all);
  }

  private static List<Long> bounded(List<Long> ranges) {
    return ranges.subList(Math.max(0, ranges.size() - 2 * RANGES_MAX), ranges.size());
  }

  /**
   * From when to resume after the clock is set back. If old ranges may have been dropped, it is the
   * start of the oldest remaining range, but at most {@link #SILENCE_MS_MAX} ahead.
   */
  static long forgottenMs(List<Long> ranges, long nowMs) {
    return ranges.size() < 2 * RANGES_MAX
        ? nowMs
        : Math.clamp(ranges.getFirst() - 1, nowMs, nowMs + SILENCE_MS_MAX);
  }
}
