package dev.signalbox.core.dataset.query;

import dev.signalbox.core.dataset.Coverage;
import dev.signalbox.core.schedule.DataWindow.Range;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A set of instants, as sorted ranges of milliseconds that do not touch. */
record TimeSet(List<Range> ranges) {
  static final TimeSet NONE = new TimeSet(List.of());
  static final TimeSet ALL = new TimeSet(List.of(Range.ALL));

  static TimeSet of(Stream<Range> any) {
    List<Range> merged = new ArrayList<>();
    for (Range next : any.sorted(Comparator.comparingLong(Range::from)).toList()) {
      if (!merged.isEmpty() && next.from() <= merged.getLast().to()) {
        Range last = merged.removeLast();
        merged.add(new Range(last.from(), Math.max(last.to(), next.to())));
      } else if (next.from() < next.to()) {
        merged.add(next);
      }
    }
    return new TimeSet(merged);
  }

  /** It is exact within the range, and may lack times outside it. */
  static TimeSet of(Coverage coverage, Range range) {
    return of(coverage.near(range).map(series -> series.range(1)));
  }

  static TimeSet of(long fromMs, long toMs) {
    return fromMs < toMs ? new TimeSet(List.of(new Range(fromMs, toMs))) : NONE;
  }

  TimeSet plus(TimeSet other) {
    return ranges.isEmpty()
        ? other
        : other.ranges.isEmpty() ? this : of(Stream.concat(ranges.stream(), other.ranges.stream()));
  }

  TimeSet minus(TimeSet other) {
    List<Range> gaps = new ArrayList<>();
    long fromMs = Range.ALL.from();
    for (Range each : other.ranges) {
      gaps.add(new Range(fromMs, each.from()));
      fromMs = each.to();
    }
    gaps.add(new Range(fromMs, Range.ALL.to()));
    return within(new TimeSet(gaps));
  }

  TimeSet within(TimeSet other) {
    List<Range> common = new ArrayList<>();
    for (int own = 0, its = 0; own < ranges.size() && its < other.ranges.size(); ) {
      Range left = ranges.get(own);
      Range right = other.ranges.get(its);
      var both = new Range(Math.max(left.from(), right.from()), Math.min(left.to(), right.to()));
      if (both.from() < both.to()) {
        common.add(both);
      }
      if (left.to() < right.to()) {
        own++;
      } else {
        its++;
      }
    }
    return new TimeSet(common);
  }
}
