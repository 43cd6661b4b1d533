package dev.signalbox.core.schedule;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.TreeMap;

/**
 * One scheduled time, and the data interval that its run processes, in epoch milliseconds. The
 * interval's end is exclusive. Each of the three times has its UTC offset, in seconds.
 */
public record Tick(
    long timeMs, long fromMs, long toMs, int offsetSeconds, int fromOffset, int toOffset) {
  public Tick(long timeMs, long fromMs, long toMs, int offsetSeconds) {
    this(timeMs, fromMs, toMs, offsetSeconds, offsetSeconds, offsetSeconds);
  }

  /** Creates a tick whose interval ends at its scheduled time. */
  public Tick(long timeMs, long fromMs, int offsetSeconds) {
    this(timeMs, fromMs, timeMs, offsetSeconds);
  }

  /**
   * The latest upstream scheduled time that this run depends on. It is at least {@code timeMs},
   * because a day's data is produced by runs that are due after that day ends.
   */
  public long needsUntilMs() {
    return Math.max(toMs, timeMs);
  }

  public TreeMap<String, String> params() {
    TreeMap<String, String> params = new TreeMap<>();
    params.put("tick", text());
    params.put("window_start", text(fromMs, fromOffset));
    params.put("window_end", text(toMs, toOffset));
    params.put("window_date", local(fromMs, fromOffset).toLocalDate().toString());
    return params;
  }

  /** The scheduled time, formatted as in the run parameter {@code tick}. */
  public String text() {
    return text(timeMs, offsetSeconds);
  }

  private static String text(long ms, int offsetSeconds) {
    return local(ms, offsetSeconds).format(DateTimeFormatter.ISO_OFFSET_DATE_TIME);
  }

  private static OffsetDateTime local(long ms, int offsetSeconds) {
    return Instant.ofEpochMilli(ms).atOffset(ZoneOffset.ofTotalSeconds(offsetSeconds));
  }
}
