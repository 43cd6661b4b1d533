package dev.signalbox.core.schedule;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.TreeMap;

/**
 * One time of a schedule, and the interval of data that it is about.
 *
 * @param timeMs when it is due, milliseconds since 1970
 * @param fromMs the beginning of its interval
 * @param toMs the end of its interval, which is not a part of it
 * @param offsetSeconds of local time from UTC when it is due, as people of its zone see it
 * @param fromOffset the same at the beginning of its interval
 * @param toOffset the same at the end of its interval
 */
public record Tick(
    long timeMs, long fromMs, long toMs, int offsetSeconds, int fromOffset, int toOffset) {
  public Tick(long timeMs, long fromMs, long toMs, int offsetSeconds) {
    this(timeMs, fromMs, toMs, offsetSeconds, offsetSeconds, offsetSeconds);
  }

  /** One whose interval ends when it is due. */
  public Tick(long timeMs, long fromMs, int offsetSeconds) {
    this(timeMs, fromMs, timeMs, offsetSeconds);
  }

  /**
   * Up to which tick it needs the runs of other jobs. The data of a day is made by runs that are
   * due after that day has ended.
   */
  public long needsUntilMs() {
    return Math.max(toMs, timeMs);
  }

  /** As parameters of its run. */
  public TreeMap<String, String> params() {
    TreeMap<String, String> params = new TreeMap<>();
    params.put("tick", text());
    params.put("window_start", text(fromMs, fromOffset));
    params.put("window_end", text(toMs, toOffset));
    params.put("window_date", local(fromMs, fromOffset).toLocalDate().toString());
    return params;
  }

  /** When it is due, as its run's parameter {@code tick} has it. */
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
