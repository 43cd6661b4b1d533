package dev.signalbox.core.dataset;

import dev.signalbox.core.schedule.Tick;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Says for each day whether a dataset has its data. Callers need the state's lock. */
public final class DatasetCalendar {
  /** The most days that the calendar shows: 53 weeks. */
  private static final int DAYS_MAX = 371;

  public enum Status {
    COMPLETE,
    /** Some of the day's windows are missing. */
    PARTIAL,
    MISSING,
    /** The producer's schedule has no window for the day. */
    OFF,
    /** A live run will still change the day. */
    ACTIVE,
    /** A run has failed before the day was complete, or while it was changing it. */
    FAILED
  }

  private DatasetCalendar() {}

  /**
   * The dataset's status for each recent day, up to the newest window that has data or has failed.
   * Empty if the dataset has no windows.
   */
  public static SortedMap<LocalDate, Status> of(DatasetView state, String dataset) {
    Coverage coverage = state.datasets().coverage(dataset);
    List<DataWindow> ends =
        Stream.concat(
                coverage.series().stream()
                    .flatMap(series -> Stream.of(series.first(), series.last())),
                state
                    .datasets()
                    .holds()
                    .begunOn(dataset, null)
                    .flatMap(hold -> Stream.ofNullable(hold.window())))
            .sorted(Comparator.comparingLong(window -> window.tick().toMs()))
            .toList();
    SortedMap<LocalDate, Status> days = new TreeMap<>();
    if (ends.isEmpty()) {
      return days;
    }
    Tick newest = ends.getLast().tick();
    long firstMs = ends.stream().mapToLong(window -> window.tick().fromMs()).min().orElseThrow();
    int offset = newest.toOffset();
    // End the calendar before the date on which the newest window ends. That day has only just
    // begun, and must not be shown as missing data.
    LocalDate last = date(newest.toMs(), offset).minusDays(1);
    List<OffTimes> schedules = Readiness.offTimes(state, dataset);
    for (LocalDate day =
            last.isBefore(date(newest.fromMs(), offset)) ? date(newest.fromMs(), offset) : last;
        days.size() < DAYS_MAX && !day.isBefore(date(firstMs, offset));
        day = day.minusDays(1)) {
      days.put(day, status(state, dataset, DataWindow.ofDay(day, offset), schedules));
    }
    return days;
  }

  private static LocalDate date(long timeMs, int offsetSeconds) {
    return LocalDate.ofInstant(
        Instant.ofEpochMilli(timeMs), ZoneOffset.ofTotalSeconds(offsetSeconds));
  }

  private static Status status(
      DatasetView state, String dataset, DataWindow day, List<OffTimes> schedules) {
    Coverage coverage = state.datasets().coverage(dataset);
    boolean covered = coverage.covers(day, schedules);
    List<Hold> holds =
        state
            .datasets()
            .holds()
            .on(dataset, day)
            .filter(hold -> hold.window() != null && !hold.repaired().covers(day))
            .filter(hold -> !covered || hold.phase() != Hold.Phase.FAILED_EARLY)
            .toList();
    if (!holds.isEmpty()) {
      return holds.stream().allMatch(Hold::hasFailed) ? Status.FAILED : Status.ACTIVE;
    }
    boolean some =
        coverage.covers(day)
            || coverage.series().stream()
                .anyMatch(
                    series ->
                        series.first().unitMs() != day.unitMs()
                            && series.range(1).from() < day.tick().toMs()
                            && series.range(1).to() > day.tick().fromMs());
    if (covered) {
      return some ? Status.COMPLETE : Status.OFF;
    }
    return some ? Status.PARTIAL : Status.MISSING;
  }
}
