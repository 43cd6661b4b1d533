package dev.signalbox.core.schedule;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.registry.Rollup;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.text.Times;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The non-empty time interval of the data that an update or a run covers.
 *
 * <p>Two windows of a day or longer are compared by local date, so daily jobs match even if they
 * run at different times. Two windows between an hour and a day long are compared by hour. Other
 * pairs are compared exactly.
 */
public record DataWindow(Tick tick) {
  private static final long HOUR_MS = 3_600_000;
  public static final long DAY_MS = 24 * HOUR_MS;
  private static final int YEAR_MAX = 9_999;

  /** Orders by start and then by all other fields, with null first. */
  public static final Comparator<@Nullable DataWindow> ORDER =
      Comparator.nullsFirst(
          Comparator.comparing(
              DataWindow::tick,
              Comparator.comparingLong(Tick::fromMs)
                  .thenComparingLong(Tick::toMs)
                  .thenComparingLong(Tick::timeMs)
                  .thenComparingInt(Tick::offsetSeconds)
                  .thenComparingInt(Tick::fromOffset)
                  .thenComparingInt(Tick::toOffset)));

  /**
   * Orders the windows of a job's input datasets, to choose one as the run's window: longest first,
   * then the earliest end within the day or hour. Once every input has its data, only the first in
   * this order is certain to be covered by all of them.
   */
  public static final Comparator<DataWindow> PREFERRED =
      Comparator.comparingLong(
              (DataWindow each) -> -each.range(each.unitMs()).length() * each.unitMs())
          .thenComparingLong(DataWindow::phaseMs)
          .thenComparing(ORDER);

  /** A half-open interval in the unit of a comparison: days, hours or milliseconds. */
  public record Range(long from, long to) {
    /** Includes every window, with bounds small enough that adding a margin cannot overflow. */
    public static final Range ALL = new Range(Long.MIN_VALUE / 4, Long.MAX_VALUE / 4);

    public long length() {
      return to - from;
    }
  }

  public DataWindow {
    if (tick.fromMs() >= tick.toMs()) {
      throw new IllegalArgumentException("an empty window");
    }
  }

  public static Optional<DataWindow> of(Tick tick) {
    return tick.fromMs() < tick.toMs() ? Optional.of(new DataWindow(tick)) : Optional.empty();
  }

  /** The window in a run's parameters, if they are valid. {@code tick} is optional. */
  public static Optional<DataWindow> of(Map<String, String> params) {
    OffsetDateTime from = time(params.get("window_start"));
    OffsetDateTime to = time(params.get("window_end"));
    if (from == null || to == null) {
      return Optional.empty();
    }
    OffsetDateTime at = Objects.requireNonNullElse(time(params.get("tick")), to);
    return of(
        new Tick(
            at.toInstant().toEpochMilli(),
            from.toInstant().toEpochMilli(),
            to.toInstant().toEpochMilli(),
            at.getOffset().getTotalSeconds(),
            from.getOffset().getTotalSeconds(),
            to.getOffset().getTotalSeconds()));
  }

  /** The window of a run with these parameters. A {@code window_date} alone means that day. */
  public static Optional<DataWindow> ofRun(Map<String, String> params) {
    return of(params)
        .or(
            () ->
                Optional.ofNullable(params.get("window_date"))
                    .filter(Times::isDay)
                    .map(DataWindow::time)
                    .map(start -> ofDay(start.toLocalDate(), 0)));
  }

  /** A calendar day at a fixed offset from UTC. */
  public static DataWindow ofDay(LocalDate day, int offsetSeconds) {
    long fromMs = day.toEpochDay() * DAY_MS - 1_000L * offsetSeconds;
    return new DataWindow(new Tick(fromMs + DAY_MS, fromMs, offsetSeconds));
  }

  /**
   * Parses a user's window. Returns empty if both arguments are empty.
   *
   * @throws IllegalArgumentException with a message for users
   */
  public static Optional<DataWindow> parse(String start, String end) {
    Map<String, String> params = new TreeMap<>();
    params.put("window_start", start);
    params.put("window_end", end);
    Optional<DataWindow> window = of(params);
    if (window.isEmpty() && !(start + end).isEmpty()) {
      throw new IllegalArgumentException(
          Quoting.quote(start)
              + " to "
              + Quoting.quote(end)
              + " is not a window; give a start and a later end, such as 2026-01-31 or 2026-01-31T03:00:00Z");
    }
    return window;
  }

  private static @Nullable OffsetDateTime time(@Nullable String text) {
    if (text == null) {
      return null;
    }
    try {
      OffsetDateTime time = OffsetDateTime.parse(Times.isDay(text) ? text + "T00:00Z" : text);
      return Math.abs(time.getYear()) <= YEAR_MAX ? time : null;
    } catch (DateTimeException e) {
      return null;
    }
  }

  /** The start, formatted as in the parameter {@code window_start}. */
  public String start() {
    return tick.params().getOrDefault("window_start", "");
  }

  public String end() {
    return tick.params().getOrDefault("window_end", "");
  }

  public long lengthMs() {
    return tick.toMs() - tick.fromMs();
  }

  /** The precision for comparing this window: a day, an hour or a millisecond. */
  public long unitMs() {
    // Count 23 hours as a day too, which is a day's length when daylight saving time begins.
    if (lengthMs() >= DAY_MS - HOUR_MS && range(DAY_MS).length() > 0) {
      return DAY_MS;
    }
    return lengthMs() >= HOUR_MS ? HOUR_MS : 1;
  }

  public long unitMsWith(DataWindow other) {
    return unitMs() == other.unitMs() ? unitMs() : 1;
  }

  public Range range(long unitMs) {
    long local = unitMs == DAY_MS ? 1_000 : 0;
    return new Range(
        Math.floorDiv(tick.fromMs() + local * tick.fromOffset(), unitMs),
        Math.floorDiv(tick.toMs() + local * tick.toOffset(), unitMs));
  }

  /** The earliest time at which an update without a window counts as covering this window. */
  public long completeMs() {
    return Math.min(
        tick.timeMs(),
        range(unitMs()).to() * unitMs() - (unitMs() == DAY_MS ? 1_000L * tick.toOffset() : 0));
  }

  /** Whether the other window is the same, or is shorter and starts in this one. */
  public boolean includes(DataWindow other) {
    Range own = range(unitMsWith(other));
    Range part = other.range(unitMsWith(other));
    return own.equals(part)
        || (part.length() < own.length() && own.from() <= part.from() && part.from() < own.to());
  }

  /** Whether both windows are equal at their common precision: days, hours or milliseconds. */
  public boolean matches(DataWindow other) {
    return range(unitMsWith(other)).equals(other.range(unitMsWith(other)));
  }

  public boolean endsBefore(DataWindow other) {
    return range(unitMsWith(other)).to() < other.range(unitMsWith(other)).to();
  }

  /** Whether the other window starts on the date, or in the hour, in which this one ends. */
  public boolean precedes(DataWindow other) {
    return range(unitMsWith(other)).to() == other.range(unitMsWith(other)).from();
  }

  /**
   * Fits this window between the end of {@code previous} and the start of {@code next}. The result
   * stays long enough to count as the same number of days or hours.
   */
  public DataWindow between(@Nullable DataWindow previous, @Nullable DataWindow next) {
    // Without a previous window, start at the same time of day as next, so that a full-length
    // window can later be added before this one.
    Tick own = (previous == null && next != null) ? inPhaseWith(next.startingDay()).tick : tick;
    long fromMs = previous == null ? own.fromMs() : previous.tick.toMs();
    int fromOffset = previous == null ? own.fromOffset() : previous.tick.toOffset();
    long toMs = next == null ? tick.toMs() : next.tick.fromMs();
    int toOffset = next == null ? tick.toOffset() : next.tick.fromOffset();
    long wholeMs = range(unitMs()).length() * unitMs();
    // The minimum length of the result. A daily window with no successor may be an hour short, so
    // that windows which were shifted earlier can line up with the input datasets' windows again.
    long leastMs = wholeMs - (unitMs() == DAY_MS && next == null ? HOUR_MS : 0);
    long timeMs = tick.timeMs();
    int offset = tick.offsetSeconds();
    return Stream.of(
            new Tick(timeMs, fromMs, toMs, offset, fromOffset, toOffset),
            new Tick(
                timeMs,
                fromMs,
                previous == null ? toMs : fromMs + leastMs,
                offset,
                fromOffset,
                toOffset),
            previous != null
                ? new Tick(timeMs, fromMs, fromMs + wholeMs, offset, fromOffset, fromOffset)
                : new Tick(timeMs, toMs - wholeMs, toMs, offset, toOffset, toOffset))
        .flatMap(each -> of(each).stream())
        .filter(this::matches)
        .findFirst()
        .orElse(this);
  }

  /**
   * Shifts this window to the time of day of {@code other}, if they differ by more than a daylight
   * saving change. The windows between the two then fit without gaps.
   */
  public DataWindow inPhaseWith(DataWindow other) {
    long byMs = other.phaseMs() - phaseMs();
    int offset = other.tick.toOffset();
    return unitMs() != DAY_MS || other.unitMs() != DAY_MS || Math.abs(byMs) <= HOUR_MS
        ? this
        : of(new Tick(
                tick.timeMs(),
                tick.fromMs() + byMs,
                tick.toMs() + byMs,
                tick.offsetSeconds(),
                offset,
                offset))
            .filter(this::matches)
            .orElse(this);
  }

  /** The first 24 hours of this window, if its unit is days. */
  private DataWindow startingDay() {
    int offset = tick.fromOffset();
    long toMs = tick.fromMs() + DAY_MS;
    return unitMs() == DAY_MS
        ? new DataWindow(new Tick(toMs, tick.fromMs(), toMs, offset, offset, offset))
        : this;
  }

  /** The offset of the window's end from UTC midnight of its end date, or from the full hour. */
  private long phaseMs() {
    return tick.toMs() - range(unitMs()).to() * unitMs();
  }

  public boolean overlaps(DataWindow other) {
    Range own = range(unitMsWith(other));
    Range part = other.range(unitMsWith(other));
    return own.from() < part.to() && part.from() < own.to();
  }

  /** This window shifted forward by {@code count} times its length. */
  public DataWindow shifted(long count) {
    return later(count * lengthMs());
  }

  /** Like {@link #shifted}, but by whole days or hours, ignoring daylight saving changes. */
  public DataWindow neighbor(long count) {
    return later(count * range(unitMs()).length() * unitMs());
  }

  public DataWindow later(long byMs) {
    return new DataWindow(
        new Tick(
            tick.timeMs() + byMs,
            tick.fromMs() + byMs,
            tick.toMs() + byMs,
            tick.offsetSeconds(),
            tick.fromOffset(),
            tick.toOffset()));
  }

  public static void write(@Nullable DataWindow window, ByteWriter out) {
    out.bool(window != null);
    if (window != null) {
      Tick tick = window.tick;
      out.zigzag(tick.timeMs())
          .zigzag(tick.fromMs())
          .zigzag(tick.toMs())
          .zigzag(tick.offsetSeconds())
          .zigzag(tick.fromOffset())
          .zigzag(tick.toOffset());
    }
  }

  public static DataWindow readPresent(ByteReader in) {
    return read(in).orElseThrow(() -> new ByteReader.MalformedException("a missing window"));
  }

  public static Optional<DataWindow> read(ByteReader in) {
    return in.bool()
        ? of(
            new Tick(
                in.zigzag(),
                in.zigzag(),
                in.zigzag(),
                in.zigzagInt(),
                in.zigzagInt(),
                in.zigzagInt()))
        : Optional.empty();
  }

  @Override
  public String toString() {
    return start() + " to " + end();
  }

  /** The window from the start of this one to the end of {@code last}, if that is later. */
  public DataWindow through(DataWindow last) {
    Tick end = last.tick.toMs() > tick.toMs() ? last.tick : tick;
    return new DataWindow(
        new Tick(
            end.timeMs(),
            tick.fromMs(),
            end.toMs(),
            end.offsetSeconds(),
            tick.fromOffset(),
            end.toOffset()));
  }

  /** The part of this window that lies in the other. */
  public Optional<DataWindow> within(DataWindow other) {
    Tick start = tick.fromMs() > other.tick.fromMs() ? tick : other.tick;
    Tick end = tick.toMs() < other.tick.toMs() ? tick : other.tick;
    return of(
        new Tick(
            end.timeMs(),
            start.fromMs(),
            end.toMs(),
            end.offsetSeconds(),
            start.fromOffset(),
            end.toOffset()));
  }

  /** The calendar window that contains this time. Its scheduled time is its earliest start. */
  public static DataWindow at(Rollup rollup, long timeMs) {
    OffsetDateTime start = rollup.startOf(timeMs);
    OffsetDateTime end = rollup.endOf(start);
    OffsetDateTime earliest = rollup.earliestAfter(end);
    return new DataWindow(
        new Tick(
            earliest.toInstant().toEpochMilli(),
            start.toInstant().toEpochMilli(),
            end.toInstant().toEpochMilli(),
            earliest.getOffset().getTotalSeconds(),
            start.getOffset().getTotalSeconds(),
            end.getOffset().getTotalSeconds()));
  }

  /** Empty unless this window consists of two to {@code max} whole windows like the sample. */
  public List<DataWindow> splitLike(DataWindow sample, int max) {
    Range all = range(sample.unitMs());
    Range one = sample.range(sample.unitMs());
    long count = all.length() / one.length();
    long offset = all.from() - one.from();
    if (count < 2
        || count > max
        || all.length() % one.length() != 0
        || offset % one.length() != 0) {
      return List.of();
    }
    long first = offset / one.length();
    return LongStream.range(first, first + count).mapToObj(sample::neighbor).toList();
  }

  /** The calendar windows that this one overlaps, earliest first. */
  public Stream<DataWindow> split(Rollup rollup) {
    long slackMs = Math.min(DAY_MS, lengthMs());
    return Stream.iterate(
            at(rollup, tick.fromMs() - slackMs),
            each -> each.tick.fromMs() < tick.toMs() + slackMs,
            each -> at(rollup, each.tick.toMs()))
        .filter(this::overlaps)
        .limit(BackfillOrder.TICKS_MAX);
  }

  /** Whether this window overlaps a user's range of times, by date if both are days. */
  public boolean overlaps(long fromMs, long toMs) {
    int offset = tick.fromOffset();
    return (fromMs <= 0 || toMs == Long.MAX_VALUE)
        ? (range(unitMs()).to() * unitMs() - (unitMs() == DAY_MS ? 1_000L * offset : 0) > fromMs
            && tick.fromMs() < toMs)
        : of(new Tick(toMs, fromMs, offset)).filter(this::overlaps).isPresent();
  }
}
