package dev.signalbox.core.report;

import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Tick;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The times of the rows that a copy has added, changed or removed, as an update's field has them:
 * {@code 2026-01-03,2026-01-05/2026-01-08} for dates, and {@code 2026-01-03T10Z} for hours.
 *
 * @param undated whether a row without a time has changed
 * @param all whether it is unknown what has changed
 * @param columns whether a column has also come or gone in the rows of other times
 */
public record ChangedTimes(List<Span> spans, boolean undated, boolean all, boolean columns) {
  private static final Comparator<Span> ORDER =
      Comparator.comparing(Span::kind).thenComparingLong(Span::fromMs);

  public static final ChangedTimes NONE = new ChangedTimes(List.of(), false, false);
  public static final ChangedTimes ALL = new ChangedTimes(List.of(), false, true);

  /** Keeps the text within the size of an update's fields. Beyond it, the closest spans merge. */
  private static final int SPANS_MAX = 120;

  private static final long HOUR_MS = 3_600_000;
  private static final Pattern POINT = Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)(?:T(\\d\\d)(Z?))?");

  /** The type of the date column. */
  public enum Kind {
    DATE,
    LOCAL_TIME,
    INSTANT;

    public long unitMs() {
      return this == DATE ? DataWindow.DAY_MS : HOUR_MS;
    }
  }

  /** Whole days or hours. Dates and local times are counted as if they were in UTC. */
  public record Span(Kind kind, long fromMs, long toMs) {
    /**
     * Whether a run for the window may have read these rows. It can select them by its bounds or by
     * its date, and a local time may be in UTC or in the window's zone.
     */
    public boolean touches(DataWindow window) {
      Tick tick = window.tick();
      long startMs = 1_000L * tick.fromOffset();
      long endMs = 1_000L * tick.toOffset();
      boolean daily = window.unitMs() == DataWindow.DAY_MS;
      DataWindow.Range days = window.range(DataWindow.DAY_MS);
      long firstMs = daily ? days.from() * DataWindow.DAY_MS : tick.fromMs() + startMs;
      long lastMs = daily ? days.to() * DataWindow.DAY_MS : tick.toMs() + endMs;
      boolean exact = overlaps(tick.fromMs(), tick.toMs());
      return switch (kind) {
        case DATE -> overlaps(firstMs, lastMs);
        case LOCAL_TIME ->
            exact
                || overlaps(firstMs, lastMs)
                || overlaps(tick.fromMs() + startMs, tick.toMs() + endMs);
        case INSTANT -> exact || overlaps(firstMs - startMs, lastMs - endMs);
      };
    }

    private boolean overlaps(long startMs, long endMs) {
      return fromMs < endMs && startMs < toMs;
    }

    /** A window that overlaps all that this span touches. */
    public DataWindow surroundings() {
      long slackMs = 2 * DataWindow.DAY_MS;
      return new DataWindow(new Tick(toMs + slackMs, fromMs - slackMs, 0));
    }

    private String text() {
      return point(fromMs) + (toMs - fromMs > kind.unitMs() ? "/" + point(toMs) : "");
    }

    private String point(long timeMs) {
      String text = Instant.ofEpochMilli(timeMs).toString();
      return text.substring(0, kind == Kind.DATE ? 10 : 13) + (kind == Kind.INSTANT ? "Z" : "");
    }
  }

  public ChangedTimes {
    spans = all ? List.of() : merged(spans);
    undated = undated && !all;
    columns = columns && !all;
  }

  public ChangedTimes(List<Span> spans, boolean undated, boolean all) {
    this(spans, undated, all, false);
  }

  /** The changes that start runs. The others only outdate all windows. */
  public ChangedTimes listed() {
    return new ChangedTimes(spans, undated, false);
  }

  private static List<Span> merged(List<Span> given) {
    List<Span> spans = merged(given.stream().sorted(ORDER).toList(), 0);
    if (spans.size() <= SPANS_MAX) {
      return spans;
    }
    long[] gaps =
        IntStream.range(1, spans.size())
            .mapToLong(
                i ->
                    spans.get(i).kind() == spans.get(i - 1).kind()
                        ? spans.get(i).fromMs() - spans.get(i - 1).toMs()
                        : Long.MAX_VALUE)
            .sorted()
            .toArray();
    return merged(spans, gaps[gaps.length - SPANS_MAX]);
  }

  private static List<Span> merged(List<Span> sorted, long gapMs) {
    List<Span> spans = new ArrayList<>();
    for (Span next : sorted) {
      boolean joins =
          !spans.isEmpty()
              && spans.getLast().kind() == next.kind()
              && next.fromMs() - spans.getLast().toMs() <= gapMs;
      Span last = joins ? spans.removeLast() : next;
      spans.add(new Span(next.kind(), last.fromMs(), Math.max(last.toMs(), next.toMs())));
    }
    return List.copyOf(spans);
  }

  public ChangedTimes and(ChangedTimes other) {
    return new ChangedTimes(
        Stream.concat(spans.stream(), other.spans.stream()).toList(),
        undated || other.undated,
        all || other.all,
        columns || other.columns);
  }

  public boolean touches(DataWindow window) {
    return all || columns || spans.stream().anyMatch(span -> span.touches(window));
  }

  /** Whether a run that has read all rows up to the window's end may have read a changed one. */
  public boolean precedes(DataWindow window) {
    return undated
        || touches(window)
        || spans.stream().anyMatch(span -> span.fromMs() < window.tick().fromMs());
  }

  public String text() {
    return all
        ? "all"
        : Stream.concat(
                spans.stream().map(Span::text),
                Stream.of(undated ? "undated" : "", columns ? "columns" : ""))
            .filter(item -> !item.isEmpty())
            .collect(Collectors.joining(","));
  }

  /** Any other text than that of {@link #text} counts as {@link #ALL}. */
  public static ChangedTimes parse(String text) {
    List<String> items = text.isEmpty() ? List.of() : List.of(text.split(",", -1));
    List<Span> spans = new ArrayList<>();
    try {
      for (String item : items.stream().filter(each -> !each.matches("undated|columns")).toList()) {
        String[] ends = item.split("/", 2);
        Span first = unit(ends[0]);
        spans.add(
            new Span(
                first.kind(),
                first.fromMs(),
                Math.max(first.toMs(), unit(ends[ends.length - 1]).fromMs())));
      }
    } catch (DateTimeException e) {
      return ALL;
    }
    return new ChangedTimes(spans, items.contains("undated"), false, items.contains("columns"));
  }

  private static Span unit(String text) {
    Matcher point = POINT.matcher(text);
    if (!point.matches()) {
      throw new DateTimeException(text);
    }
    long dayMs = LocalDate.parse(point.group(1)).toEpochDay() * DataWindow.DAY_MS;
    if (point.group(2) == null) {
      return new Span(Kind.DATE, dayMs, dayMs + DataWindow.DAY_MS);
    }
    long fromMs = dayMs + Integer.parseInt(point.group(2)) * HOUR_MS;
    return new Span(
        point.group(3).isEmpty() ? Kind.LOCAL_TIME : Kind.INSTANT, fromMs, fromMs + HOUR_MS);
  }
}
