package dev.signalbox.core.registry;

import dev.signalbox.core.text.Spans;
import java.util.List;

/**
 * When a job runs by itself. What its rules mean in times is known to the library that reads them,
 * not here.
 *
 * @param cron the rules, in cron's syntax; empty if there is {@code everyMs}
 * @param everyMs a fixed span between ticks, or 0
 * @param timezone in which the rules are meant, as in {@code Europe/Berlin}
 * @param startMs no tick is before; 0 if there is no such time
 * @param endMs no tick is after; {@link Long#MAX_VALUE} if there is no such time
 * @param catchUp what becomes of ticks that were missed
 * @param catchUpMs how far back, if {@link CatchUp#WITHIN}
 * @param overlap what becomes of a tick while the run of the last one lives
 * @param window which interval of data each run is about
 * @param after whose data it needs
 * @param except days without a tick in the schedule's time zone, each as 2026-12-25
 * @param jitterMs so much later than its ticks the job runs at most, always by the same; 0 is never
 * @param on an event that starts it as well, or instead
 * @param dst what rules mean on days when clocks are changed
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
  /** Of {@code except}. */
  public static final int EXCEPT_MAX = 1_000;

  /** A tick that is less late has not been missed. */
  public static final long LATE_MS = 60_000;

  /** Of a job that runs only when it is told to. */
  public static final Schedule NONE =
      new Schedule(List.of(), 0, "UTC", 0, Long.MAX_VALUE, CatchUp.LATEST, 0, Overlap.QUEUE);

  /** Missed ticks: no server was there, or the job was paused. Ordinals are part of the format. */
  public enum CatchUp {
    /** The newest of them runs. */
    LATEST,
    ALL,
    NONE,
    /** Those that are not older than a span. */
    WITHIN
  }

  /** Ordinals are part of the format. */
  public enum Overlap {
    /** The next run begins when the last one has ended. */
    QUEUE,
    /** There is none for this tick. */
    SKIP,
    /** The last one is cancelled. */
    CANCEL,
    /** They run side by side. */
    ALLOW
  }

  /** Daylight saving, for rules that name hours. Ordinals are part of the format. */
  public enum Dst {
    /**
     * A time that the day skips runs right after the gap; one that comes twice runs the first time.
     */
    ONCE,
    /** Whenever the clock shows the time: not at all, or twice. */
    EXACT,
    /** As Apache Airflow does from version 2.8 on. */
    AIRFLOW
  }

  public Schedule {
    cron = List.copyOf(cron);
    except = List.copyOf(except);
  }

  /** Each run is about the time since the one before, and needs no other job's data. */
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
    return new Schedule(
        cron,
        everyMs,
        timezone,
        startMs,
        endMs,
        catchUp,
        catchUpMs,
        overlap,
        otherWindow,
        otherAfter,
        except,
        jitterMs,
        on,
        dst,
        calendar,
        datasets,
        backfillStartMs);
  }

  /** The same but for these days, and with this jitter. */
  public Schedule but(List<String> exceptDays, long otherJitterMs) {
    return new Schedule(
        cron,
        everyMs,
        timezone,
        startMs,
        endMs,
        catchUp,
        catchUpMs,
        overlap,
        window,
        after,
        exceptDays,
        otherJitterMs,
        on,
        dst,
        calendar,
        datasets,
        backfillStartMs);
  }

  /** The same with an event that starts the job. */
  public Schedule startedBy(OnEvent event) {
    return new Schedule(
        cron,
        everyMs,
        timezone,
        startMs,
        endMs,
        catchUp,
        catchUpMs,
        overlap,
        window,
        after,
        except,
        jitterMs,
        event,
        dst,
        calendar,
        datasets,
        backfillStartMs);
  }

  /** As if it had always been there. A fixed span keeps its start, from which it counts. */
  public Schedule withoutStart() {
    return everyMs > 0
        ? this
        : new Schedule(
            cron,
            everyMs,
            timezone,
            0,
            endMs,
            catchUp,
            catchUpMs,
            overlap,
            window,
            after,
            except,
            jitterMs,
            on,
            dst,
            calendar,
            datasets,
            backfillStartMs);
  }

  public Schedule withBackfillStart(long timeMs) {
    return new Schedule(
        cron, everyMs, timezone, startMs, endMs, catchUp, catchUpMs, overlap, window, after, except,
        jitterMs, on, dst, calendar, datasets, timeMs);
  }

  /** The same with the times that only backfills and manual runs have. */
  public Schedule withPast() {
    if (backfillStartMs < 0 || backfillStartMs >= startMs) {
      return this;
    }
    // A fixed span counts from its start, so that moves by whole spans.
    long firstMs =
        everyMs > 0 ? backfillStartMs + (startMs - backfillStartMs) % everyMs : backfillStartMs;
    return new Schedule(
        cron,
        everyMs,
        timezone,
        firstMs,
        endMs,
        catchUp,
        catchUpMs,
        overlap,
        window,
        after,
        except,
        jitterMs,
        on,
        dst,
        calendar,
        datasets,
        backfillStartMs);
  }

  public boolean hasRulesOf(Schedule other) {
    return cron.equals(other.cron) && everyMs == other.everyMs && timezone.equals(other.timezone);
  }

  public Schedule withDst(Dst other) {
    return new Schedule(
        cron,
        everyMs,
        timezone,
        startMs,
        endMs,
        catchUp,
        catchUpMs,
        overlap,
        window,
        after,
        except,
        jitterMs,
        on,
        other,
        calendar,
        datasets,
        backfillStartMs);
  }

  public Schedule withCalendar(BusinessCalendar other) {
    return new Schedule(
        cron,
        everyMs,
        timezone,
        startMs,
        endMs,
        catchUp,
        catchUpMs,
        overlap,
        window,
        after,
        except,
        jitterMs,
        on,
        dst,
        other,
        datasets,
        backfillStartMs);
  }

  public Schedule withDatasets(JobDatasets other) {
    return new Schedule(
        cron,
        everyMs,
        timezone,
        startMs,
        endMs,
        catchUp,
        catchUpMs,
        overlap,
        window,
        after,
        except,
        jitterMs,
        on,
        dst,
        calendar,
        other,
        backfillStartMs);
  }

  /** For people: {@code 0 3 * * * Europe/Berlin} or {@code every 10m}. */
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

  /** Whether it has no times. */
  public boolean isNone() {
    return cron.isEmpty() && everyMs == 0;
  }
}
