package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.schedule.DataWindow;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The windows for which a dataset has been updated. Consecutive windows of one length are stored as
 * one series.
 *
 * @param series sorted by their start
 * @param wholeMs the time of the last update without a window, or 0
 */
public record Coverage(List<Series> series, long wholeMs) {
  public static final Coverage NONE = new Coverage(List.of(), 0);

  /** The most series, unless {@link RecordingRules#seriesMax} applies. */
  public static final int SERIES_MAX = 1_000;

  public record Series(DataWindow first, long count) {
    public DataWindow.Range range(long unitMs) {
      return new DataWindow.Range(first.range(unitMs).from(), last().range(unitMs).to());
    }

    long startMs() {
      return first.tick().fromMs();
    }

    long endMs() {
      return startMs() + count * first.lengthMs();
    }

    boolean isFollowedBy(Series next) {
      return first.shifted(count).equals(next.first);
    }

    public DataWindow last() {
      return first.shifted(count - 1);
    }

    /** The windows of this series near the start of {@code other}. */
    Stream<DataWindow> near(DataWindow other) {
      return near(other.tick().fromMs());
    }

    Stream<DataWindow> near(long timeMs) {
      long index = Math.floorDiv(timeMs - first.tick().fromMs(), first.lengthMs());
      return (index < -1 || index > count)
          ? Stream.empty()
          : LongStream.rangeClosed(Math.max(0, index - 1), Math.min(count - 1, index + 1))
              .mapToObj(first::shifted);
    }
  }

  public Coverage {
    series = SeriesList.of(series);
  }

  private SeriesList list() {
    return SeriesList.of(series);
  }

  private Stream<Series> near(DataWindow window) {
    return near(window.range(1));
  }

  /** The series that overlap these times, and a few neighbors. */
  public Stream<Series> near(DataWindow.Range times) {
    return list().near(times.from(), times.to());
  }

  /** The series that may end with the window, or later. */
  private Stream<Series> endingFrom(DataWindow window) {
    return list().near(window.tick().toMs(), Long.MAX_VALUE);
  }

  /** The latest end of a series before this time, or 0. */
  public long endBeforeMs(long timeMs) {
    return list().endBeforeMs(timeMs);
  }

  /** The length of the longest window. */
  public long longestMs() {
    return list().longestMs();
  }

  /** Whether the dataset has all data of the window. */
  public boolean covers(DataWindow window) {
    return covers(window, List.of());
  }

  /** Whether the window is covered, ignoring times that all of these schedules skip. */
  public boolean covers(DataWindow window, List<OffTimes> schedules) {
    return (wholeMs > 0 && wholeMs >= window.completeMs())
        || coveredUntil(window, window.unitMs(), schedules) >= window.range(window.unitMs()).to()
        || (window.unitMs() > 1 && firstGapMs(window, schedules) >= window.tick().toMs());
  }

  /** Whether any covered window ends with the given one, or later. */
  boolean reaches(DataWindow window) {
    return endingFrom(window).anyMatch(each -> !each.last().endsBefore(window));
  }

  public boolean overlaps(DataWindow window) {
    return near(window).anyMatch(each -> each.first().through(each.last()).overlaps(window));
  }

  public Optional<DataWindow> first() {
    return series.stream().findFirst().map(Series::first);
  }

  public Optional<DataWindow> last() {
    long endMs = endBeforeMs(Long.MAX_VALUE);
    return list()
        .near(endMs, endMs)
        .filter(each -> each.endMs() == endMs)
        .findFirst()
        .map(Series::last);
  }

  /** The time from the first window to the last. */
  public Optional<DataWindow> span() {
    return first().flatMap(first -> last().map(first::through));
  }

  /** Whether {@code next} starts in time to cover the window's first gap. */
  public boolean isContinuedBy(DataWindow next, DataWindow window, List<OffTimes> schedules) {
    long unitMs = window.unitMsWith(next);
    return next.range(unitMs).from() <= coveredUntil(window, unitMs, schedules)
        || next.tick().fromMs() <= firstGapMs(window, schedules);
  }

  /** Whether any covered window ends after the given one. */
  public boolean hasLater(DataWindow window) {
    return endingFrom(window).anyMatch(each -> window.endsBefore(each.last()));
  }

  /** Like {@link #hasLater}, but ignores series in the future, such as from a mistyped year. */
  public boolean hasLaterBefore(DataWindow window, long nowMs) {
    return endingFrom(window)
        .anyMatch(each -> each.first().tick().fromMs() <= nowMs && window.endsBefore(each.last()));
  }

  /** Whether the covered data reaches the end of the window after the given one. */
  public boolean reachesNext(DataWindow window) {
    return endingFrom(window).anyMatch(each -> !each.last().endsBefore(window.shifted(1)));
  }

  /** Moves the window's bounds to meet the adjacent covered windows, so that no gap remains. */
  public DataWindow align(DataWindow window) {
    List<DataWindow> neighbors =
        near(window)
            .flatMap(each -> Stream.concat(each.near(window), each.near(window.tick().toMs())))
            .toList();
    Optional<DataWindow> previous =
        neighbors.stream().filter(each -> each.precedes(window)).findFirst();
    Optional<DataWindow> next = neighbors.stream().filter(window::precedes).findFirst();
    return neighbors.stream()
        .filter(window::matches)
        .findFirst()
        .orElseGet(
            () ->
                previous.isEmpty() && next.isEmpty()
                    ? nearest(_ -> true, window).map(window::inPhaseWith).orElse(window)
                    : window.between(previous.orElse(null), next.orElse(null)));
  }

  /** Among the first and last windows of the series, the one that starts closest to this one. */
  private Optional<DataWindow> nearest(Predicate<Series> among, DataWindow window) {
    long startMs = window.tick().fromMs();
    ToLongFunction<DataWindow> distanceMs = each -> Math.abs(each.tick().fromMs() - startMs);
    return LongStream.of(DataWindow.DAY_MS, 400 * DataWindow.DAY_MS, DataWindow.Range.ALL.to())
        .mapToObj(
            radiusMs ->
                list()
                    .near(startMs - radiusMs, startMs + radiusMs)
                    .filter(among)
                    .flatMap(each -> Stream.of(each.first(), each.last()))
                    .filter(each -> distanceMs.applyAsLong(each) <= radiusMs)
                    .min(Comparator.comparingLong(distanceMs)))
        .flatMap(Optional::stream)
        .findFirst();
  }

  /**
   * The first covered window, if the data begins too late to cover {@code window} and already
   * extends past its end. No further update is then expected for {@code window}.
   */
  public Optional<DataWindow> startsAfter(DataWindow window) {
    return series.stream()
        .findFirst()
        .map(Series::first)
        .filter(
            first ->
                first.tick().fromMs() > window.tick().fromMs()
                    && !covers(window)
                    && endingFrom(window)
                        .anyMatch(each -> each.range(1).to() >= window.tick().toMs()));
  }

  /** The earliest uncovered time at or after the window's start. */
  long firstGapMs(DataWindow window, List<OffTimes> schedules) {
    return coveredUntil(window, 1, schedules);
  }

  private long coveredUntil(DataWindow window, long unitMs, List<OffTimes> schedules) {
    return OffTimes.skip(schedules, list().coveredUntil(window, unitMs, schedules), unitMs);
  }

  /** The shortest covered window that equals or includes the given one. */
  public Optional<DataWindow> enclosing(DataWindow window) {
    return shortest(window, 0);
  }

  /**
   * Predicts the dataset's window that would contain the given one, by continuing the nearest
   * series of recorded windows. Only series whose window length divides a day are used.
   */
  public Optional<DataWindow> projected(DataWindow window) {
    long startMs = window.tick().fromMs();
    return nearest(each -> DataWindow.DAY_MS % each.first().lengthMs() == 0, window)
        .map(near -> near.shifted(Math.floorDiv(startMs - near.tick().fromMs(), near.lengthMs())))
        .filter(each -> each.includes(window));
  }

  /** The shortest covered window that strictly includes {@code window}, or else the argument. */
  public DataWindow widen(DataWindow window) {
    return shortest(window, window.lengthMs())
        .filter(each -> !window.includes(each))
        .orElse(window);
  }

  /** The covered windows that share the window's first or last date but exceed its bounds. */
  public Stream<DataWindow> daysAtEndsOf(DataWindow window) {
    return near(window)
        .flatMap(each -> Stream.concat(each.near(window), each.near(window.tick().toMs())))
        .filter(each -> each.unitMsWith(window) == DataWindow.DAY_MS && window.includes(each))
        .filter(
            each ->
                each.tick().fromMs() < window.tick().fromMs()
                    || each.tick().toMs() > window.tick().toMs());
  }

  private Optional<DataWindow> shortest(DataWindow window, long lengthMsMin) {
    return near(window)
        .filter(each -> each.first().lengthMs() >= lengthMsMin)
        .flatMap(each -> each.near(window))
        .filter(each -> each.includes(window))
        .min(Comparator.comparingLong(DataWindow::lengthMs));
  }

  public Coverage with(@Nullable DataWindow window, long timeMs) {
    return with(window, timeMs, SERIES_MAX);
  }

  /** Above the limit, drops the earliest or the latest series, whichever is farther away. */
  Coverage with(@Nullable DataWindow window, long timeMs, int seriesMax) {
    if (window == null) {
      return new Coverage(series, timeMs);
    }
    List<Series> near = near(window).toList();
    if (near.stream().flatMap(each -> each.near(window)).anyMatch(window::equals)) {
      return this;
    }
    SeriesList all = list();
    Series joined = new Series(window, 1);
    for (Series each : near) {
      if (each.isFollowedBy(joined)) {
        joined = new Series(each.first(), each.count() + joined.count());
        all = all.without(each);
      } else if (joined.isFollowedBy(each)) {
        joined = new Series(joined.first(), joined.count() + each.count());
        all = all.without(each);
      }
    }
    all = all.with(joined);
    if (all.size() > seriesMax) {
      boolean isEarly = all.stream().limit(seriesMax / 2).anyMatch(joined::equals);
      all = all.without(isEarly ? all.getLast() : all.getFirst());
    }
    return new Coverage(all, wholeMs);
  }

  void write(ByteWriter out) {
    out.list(
            series,
            (each, to) -> {
              DataWindow.write(each.first(), to);
              to.varint(each.count());
            })
        .varint(wholeMs);
  }

  static Coverage read(ByteReader in) {
    return new Coverage(
        in.list(from -> new Series(DataWindow.readPresent(from), from.varint())), in.varint());
  }
}
