package dev.signalbox.core.registry;

import dev.signalbox.core.text.Spans;
import java.util.List;
import java.util.function.Consumer;

/**
 * When a job starts automatically. A tick is a scheduled time; a library outside {@code core}
 * computes them.
 *
 * @param cron cron expressions; empty if {@code everyMs} is set
 * @param everyMs a fixed interval between ticks, or 0
 * @param timezone the zone of the cron expressions, such as {@code Europe/Berlin}
 * @param startMs the lower bound for ticks; 0 for none
 * @param endMs the upper bound for ticks; {@link Long#MAX_VALUE} for none
 * @param catchUp the policy for missed ticks
 * @param catchUpMs the maximum age of a missed tick, for {@link CatchUp#WITHIN}
 * @param overlap the policy for a tick while the previous run is still live
 * @param window the interval of data that each run processes
 * @param after the upstream jobs
 * @param except days without a tick in the schedule's time zone, each as 2026-12-25
 * @param jitterMs the upper bound of a constant delay after each tick; 0 for none
 * @param on an event that starts the job as well, or instead
 * @param dst how cron expressions handle daylight saving changes
 * @param calendar limits the ticks to business days
 * @param backfillStartMs from when backfills may run, if that is before the start; otherwise -1
 */
public record Schedule(
    List<String> cron,
    long everyMs,
    String timezone,
    long startMs,
    long endMs,
    CatchUp catchUp,
    long catchUpMs,
    Overlap overlap,
    Window window,
    After after,
    List<String> except,
    long jitterMs,
    OnEvent on,
    Dst dst,
    BusinessCalendar calendar,
    JobDatasets datasets,
    long backfillStartMs) {
  public static final int EXCEPT_MAX = 1_000;

  /** A scheduled time counts as missed only once it is this late. */
  public static final long LATE_MS = 60_000;

  /** No schedule: the job runs only on request. */
  public static final Schedule NONE =
      new Schedule(List.of(), 0, "UTC", 0, Long.MAX_VALUE, CatchUp.LATEST, 0, Overlap.QUEUE);

  /** Which missed runs to start after an outage or pause. Ordinals are part of the disk format. */
  public enum CatchUp {
    /** Starts only the newest missed run. */
    LATEST,
    ALL,
    NONE,
    /** Starts the missed runs that are at most {@code catchUpMs} old. */
    WITHIN
  }

  /** What to do if the previous run is still live. Ordinals are part of the disk format. */
  public enum Overlap {
    /** The next run begins when the last one has ended. */
    QUEUE,
    /** The new run is skipped. */
    SKIP,
    /** The previous run is cancelled. */
    CANCEL,
    /** The runs execute concurrently. */
    ALLOW
  }

  /** How cron expressions with fixed hours handle daylight saving. Ordinals are stored. */
  public enum Dst {
    /** A skipped local time runs right after the gap. A repeated one runs only the first time. */
    ONCE,
    /** A skipped local time does not run, and a repeated one runs twice. */
    EXACT,
    /** Treats skipped and repeated local times as Apache Airflow does from version 2.8 on. */
    AIRFLOW
  }

  public Schedule {
    cron = List.copyOf(cron);
    except = List.copyOf(except);
  }

  public Schedule(
      List<String> cron,
      long everyMs,
      String timezone,
      long startMs,
      long endMs,
      CatchUp catchUp,
      long catchUpMs,
      Overlap overlap) {
    this(
        cron,
        everyMs,
        timezone,
        startMs,
        endMs,
        catchUp,
        catchUpMs,
        overlap,
        Window.OF_TICKS,
        After.NOTHING,
        List.of(),
        0,
        OnEvent.NONE,
        Dst.ONCE,
        BusinessCalendar.NONE,
        JobDatasets.NONE,
        -1);
  }

  public Schedule about(Window otherWindow, After otherAfter) {
    return with(
        copy -> {
          copy.window = otherWindow;
          copy.after = otherAfter;
        });
  }

  public Schedule withExceptAndJitter(List<String> exceptDays, long otherJitterMs) {
    return with(
        copy -> {
          copy.except = exceptDays;
          copy.jitterMs = otherJitterMs;
        });
  }

  public Schedule startedBy(OnEvent event) {
    return with(copy -> copy.on = event);
  }

  /** Removes the start time, unless the schedule is a fixed interval that counts from it. */
  public Schedule withoutStart() {
    return everyMs > 0 ? this : withStart(0);
  }

  public Schedule withBackfillStart(long timeMs) {
    return with(copy -> copy.backfillStartMs = timeMs);
  }

  /** Extends the schedule back to {@code backfillStartMs}, for backfills and manual runs. */
  public Schedule withPast() {
    if (backfillStartMs < 0 || backfillStartMs >= startMs) {
      return this;
    }
    // Move the start by whole intervals, so that the scheduled times stay the same.
    long firstMs =
        everyMs > 0 ? backfillStartMs + (startMs - backfillStartMs) % everyMs : backfillStartMs;
    return withStart(firstMs);
  }

  private Schedule withStart(long firstMs) {
    return with(copy -> copy.startMs = firstMs);
  }

  public boolean hasRulesOf(Schedule other) {
    return cron.equals(other.cron) && everyMs == other.everyMs && timezone.equals(other.timezone);
  }

  /** Whether both have the same scheduled times, whatever their windows and dependencies. */
  public boolean hasTimesOf(Schedule other) {
    return hasRulesOf(other)
        && startMs == other.startMs
        && endMs == other.endMs
        && dst == other.dst
        && except.equals(other.except)
        && calendar.equals(other.calendar);
  }

  public Schedule withDst(Dst other) {
    return with(copy -> copy.dst = other);
  }

  public Schedule withCalendar(BusinessCalendar other) {
    return with(copy -> copy.calendar = other);
  }

  public Schedule withDatasets(JobDatasets other) {
    return with(copy -> copy.datasets = other);
  }

  /** A readable form, such as {@code 0 3 * * * Europe/Berlin} or {@code every 10m}. */
  @Override
  public String toString() {
    String own = calendar.isNone() ? rules() : rules() + " " + calendar;
    if (on.webhook() != null) {
      own += own.isEmpty() ? "on a webhook" : ", or on a webhook";
    }
    return datasets.trigger().isNone()
        ? own
        : own + (own.isEmpty() ? "on " : ", or on ") + datasets.trigger();
  }

  private String rules() {
    return isNone()
        ? on.isNone() ? "" : "on " + on.event()
        : everyMs > 0
            ? "every " + Spans.text(everyMs)
            : String.join("; ", cron) + (timezone.equals("UTC") ? "" : " " + timezone);
  }

  public boolean isNone() {
    return cron.isEmpty() && everyMs == 0;
  }

  /** Whether a newly registered job also runs the past times since the schedule's start. */
  public boolean runsFromStart() {
    return !isNone() && catchUp == CatchUp.ALL && startMs > 0;
  }

  /** The fields that a copy can change. */
  private final class Copy {
    long startMs = Schedule.this.startMs;
    Window window = Schedule.this.window;
    After after = Schedule.this.after;
    List<String> except = Schedule.this.except;
    long jitterMs = Schedule.this.jitterMs;
    OnEvent on = Schedule.this.on;
    Dst dst = Schedule.this.dst;
    BusinessCalendar calendar = Schedule.this.calendar;
    JobDatasets datasets = Schedule.this.datasets;
    long backfillStartMs = Schedule.this.backfillStartMs;
  }

  private Schedule with(Consumer<Copy> change) {
    Copy copy = new Copy();
    change.accept(copy);
    return new Schedule(
        cron,
        everyMs,
        timezone,
        copy.startMs,
        endMs,
        catchUp,
        catchUpMs,
        overlap,
        copy.window,
        copy.after,
        copy.except,
        copy.jitterMs,
        copy.on,
        copy.dst,
        copy.calendar,
        copy.datasets,
        copy.backfillStartMs);
  }
}
