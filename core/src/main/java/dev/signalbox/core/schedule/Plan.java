package dev.signalbox.core.schedule;

import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Window;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The progress of a job's schedule through its scheduled times (ticks). Immutable.
 *
 * @param paused if true, no tick is due
 * @param ticks the computed ticks that are not yet run or skipped, in order
 * @param knownMs all ticks up to this time are decided or in {@code ticks}
 * @param lastRun the number of the last run that a tick started, or 0
 * @param ran the recent ticks that started a run, as {@link TickRanges}; prevents repeats after the
 *     clock is set back
 * @param waiting whether the next tick should run, but waits for other jobs
 * @param undone the newest 1,000 ticks whose run has not succeeded; other jobs may wait for them
 * @param skippedMs the last tick skipped since {@code lastRun}, or 0
 * @param resumedMs when the job was last resumed, or 0. Ticks that were due by then are missed
 */
public record Plan(
    String job,
    Schedule schedule,
    boolean paused,
    List<Tick> ticks,
    long knownMs,
    long lastRun,
    List<Long> ran,
    Wait waiting,
    List<Undone> undone,
    long skippedMs,
    long resumedMs) {
  public static final long NEVER = Long.MAX_VALUE;

  private static final int UNDONE_MAX = 1_000;

  /** With fewer upcoming scheduled times than this, the leader computes more in advance. */
  private static final int TICKS_MIN = 2;

  /** What to do about the next scheduled time. */
  public enum Verdict {
    NOT_YET,
    RUN,
    SKIP,
    /** Undecided until it is known whether a later scheduled time is also due. */
    ASK
  }

  /**
   * How the next scheduled run waits for other jobs.
   *
   * @param deadlineMs the wall time at which it is reported as late; {@link #NEVER} after that
   * @param held if true, it is not checked again until one of its inputs changes
   */
  public record Wait(boolean begun, long deadlineMs, boolean held) {
    static final Wait NONE = new Wait(false, NEVER, false);

    Wait held(boolean now) {
      return new Wait(begun, deadlineMs, now);
    }
  }

  /** A scheduled run that has not succeeded. Its interval is empty below feature level 4. */
  public record Undone(long timeMs, long run, long fromMs, long toMs) {
    Tick tick() {
      return new Tick(timeMs, fromMs, toMs, 0);
    }
  }

  public Plan {
    ticks = List.copyOf(ticks);
    ran = List.copyOf(ran);
    undone = List.copyOf(undone);
  }

  /** A new plan has past times only if the schedule has a start time and catches up on all. */
  public static Plan begin(String job, Schedule schedule, boolean paused, long nowMs) {
    long from =
        schedule.runsFromStart() ? schedule.startMs() - 1 : Math.max(nowMs, schedule.startMs() - 1);
    return new Plan(
        job, schedule, paused, List.of(), from, 0, List.of(), Wait.NONE, List.of(), 0, 0);
  }

  /** The job's fixed jitter, which keeps jobs with the same schedule from starting at once. */
  public long delayMs() {
    return schedule.jitterMs() == 0 ? 0 : Math.floorMod(job.hashCode(), schedule.jitterMs());
  }

  /** The next scheduled time plus jitter. {@code ticks} must not be empty. */
  long dueMs() {
    return ticks.getFirst().timeMs() + delayMs();
  }

  /** The first undecided scheduled time: {@link #NEVER} without one, and 0 if not yet computed. */
  public long firstTickMs() {
    if (paused) {
      return NEVER;
    }
    return ticks.isEmpty() ? (needsTicks() ? 0 : NEVER) : ticks.getFirst().timeMs();
  }

  /** For how long the next scheduled run has been due; 0 if it is not due. */
  public long overdueMs(long clockMs) {
    return paused || ticks.isEmpty() ? 0 : Math.max(0, clockMs - Math.max(dueMs(), resumedMs));
  }

  /** The last scheduled time that has passed, whether or not it has had a run; 0 if unknown. */
  public long lastPassedMs(long clockMs) {
    // By default, a window starts at the previous scheduled time, even if that was never computed.
    Stream<Long> previous =
        ticks.stream().limit(schedule.window().equals(Window.OF_TICKS) ? 1 : 0).map(Tick::fromMs);
    return Stream.of(previous, ran.stream(), Stream.of(skippedMs))
        .flatMap(each -> each)
        .filter(timeMs -> timeMs <= clockMs)
        .reduce(0L, Math::max);
  }

  /** The latest scheduled time that has started a run, or 0. */
  public long lastRanMs() {
    return TickRanges.last(ran);
  }

  /** Says that future times will not run, because they did before the clock was set back. */
  public Optional<String> ranEarly(long clockMs) {
    return lastRanMs() <= clockMs + Schedule.LATE_MS
        ? Optional.empty()
        : Optional.of(
            "the clock was set back, and its times until %s have already run; they do not run again, so backfill the early ones after that time"
                .formatted(text(lastRanMs())));
  }

  /** The command that repeats the times that have run, but are still to come. */
  public String backfillOfEarly(long clockMs) {
    return "signalbox backfill %s --from %s --to %s"
        .formatted(job, text(clockMs - clockMs % 1_000), text(lastRanMs()));
  }

  /** Whether the next scheduled run waits for other jobs. */
  public boolean waits() {
    return waiting.begun();
  }

  /** Whether the leader should compute more scheduled times. */
  public boolean needsTicks() {
    return !paused && ticks.size() < TICKS_MIN && knownMs < schedule.endMs();
  }

  /** From when to compute scheduled times. Earlier ones are known, or too old to catch up on. */
  public long findFromMs(long clockMs) {
    long nowMs = clockMs - delayMs();
    return switch (schedule.catchUp()) {
      case ALL, LATEST -> knownMs;
      case NONE -> Math.max(knownMs, nowMs - Schedule.LATE_MS - 1);
      case WITHIN ->
          Math.max(knownMs, nowMs - Math.max(schedule.catchUpMs(), Schedule.LATE_MS) - 1);
    };
  }

  /** Decides whether the next scheduled time runs, assuming that nothing else blocks it. */
  public Verdict next(long clockMs, boolean isLastRunLive) {
    long nowMs = clockMs - delayMs();
    if (paused || ticks.isEmpty() || ticks.getFirst().timeMs() > nowMs) {
      return Verdict.NOT_YET;
    }
    if (TickRanges.contains(ran, ticks.getFirst().timeMs())) {
      return Verdict.SKIP;
    }
    long lateMs = nowMs - ticks.getFirst().timeMs();
    if ((lateMs > Schedule.LATE_MS || dueMs() < resumedMs) && !waits()) {
      Verdict missed = missed(nowMs, lateMs);
      if (missed != Verdict.RUN) {
        return missed;
      }
    }
    return isLastRunLive && schedule.overlap() == Schedule.Overlap.SKIP
        ? Verdict.SKIP
        : Verdict.RUN;
  }

  private Verdict missed(long nowMs, long lateMs) {
    return switch (schedule.catchUp()) {
      case ALL -> Verdict.RUN;
      case NONE -> Verdict.SKIP;
      case WITHIN -> lateMs > schedule.catchUpMs() ? Verdict.SKIP : Verdict.RUN;
      case LATEST -> {
        if (ticks.size() > 1) {
          yield ticks.get(1).timeMs() <= nowMs ? Verdict.SKIP : Verdict.RUN;
        }
        yield knownMs < Math.min(nowMs, schedule.endMs()) ? Verdict.ASK : Verdict.RUN;
      }
    };
  }

  /**
   * Switches to another schedule, continuing from the current position. No scheduled time runs
   * twice, due runs are not lost, and downstream jobs keep waiting for failed runs.
   */
  Plan changed(Schedule other, long nowMs) {
    long decidedMs = ticks.isEmpty() ? knownMs : ticks.getFirst().timeMs() - 1;
    long fromMs = Math.max(Math.min(nowMs, decidedMs), other.startMs() - 1);
    return new Plan(
        job,
        other,
        paused,
        List.of(),
        fromMs,
        lastRun,
        ran,
        other.hasRulesOf(schedule) ? waiting.held(false) : Wait.NONE,
        undone,
        skippedMs,
        resumedMs);
  }

  Plan withNextTicks(List<Tick> next, long untilMs) {
    List<Tick> all = new ArrayList<>(ticks);
    all.addAll(next);
    return new Plan(
        job, schedule, paused, all, untilMs, lastRun, ran, waiting, undone, skippedMs, resumedMs);
  }

  /** Removes the first scheduled time, which started {@code run}, or was skipped if that is 0. */
  Plan decided(long run, ScheduleRules rules) {
    List<Tick> rest = ticks.subList(1, ticks.size());
    long timeMs = ticks.getFirst().timeMs();
    if (run == 0) {
      List<Long> left = TickRanges.without(ran, timeMs);
      long skipped = TickRanges.contains(ran, timeMs) ? skippedMs : timeMs;
      return new Plan(
          job, schedule, paused, rest, knownMs, lastRun, left, Wait.NONE, undone, skipped,
          resumedMs);
    }
    Undone begun = rules.undone(ticks.getFirst(), run);
    return new Plan(
        job,
        schedule,
        paused,
        rest,
        knownMs,
        run,
        TickRanges.with(ran, timeMs),
        Wait.NONE,
        last(undone, begun, UNDONE_MAX),
        0,
        resumedMs);
  }

  /** Hands over a scheduled time. Downstream jobs wait for it, as for one that has a run. */
  Plan queued(Tick tick, ScheduleRules rules) {
    boolean isNext = !ticks.isEmpty() && ticks.getFirst().equals(tick);
    return new Plan(
        job,
        schedule,
        paused,
        isNext ? ticks.subList(1, ticks.size()) : ticks,
        knownMs,
        lastRun,
        isNext ? TickRanges.with(ran, tick.timeMs()) : ran,
        isNext ? Wait.NONE : waiting,
        last(undone, rules.undone(tick, 0), UNDONE_MAX),
        0,
        resumedMs);
  }

  /** When the scheduled time after the next one is due. */
  long secondDueMs() {
    return ticks.size() > 1 ? ticks.get(1).timeMs() + delayMs() : NEVER;
  }

  private static <T> List<T> last(List<T> all, T next, int countMax) {
    List<T> more = new ArrayList<>(all);
    more.add(next);
    return more.subList(Math.max(0, more.size() - countMax), more.size());
  }

  /** Marks the next scheduled run as waiting for other jobs. It then starts however late it is. */
  Plan waiting(long deadlineMs) {
    return waiting(new Wait(true, deadlineMs, waiting.held()));
  }

  Plan waiting(Wait begun) {
    return new Plan(
        job, schedule, paused, ticks, knownMs, lastRun, ran, begun, undone, skippedMs, resumedMs);
  }

  /** Records that a run for this time has succeeded, however it was started. */
  Plan done(long timeMs) {
    List<Undone> left = undone.stream().filter(tick -> tick.timeMs() != timeMs).toList();
    return left.size() == undone.size()
        ? this
        : new Plan(
            job, schedule, paused, ticks, knownMs, lastRun, ran, waiting, left, skippedMs,
            resumedMs);
  }

  /** Describes the previous run, if it has not succeeded. */
  Optional<String> lacksLast() {
    if (undone.isEmpty()) {
      return Optional.empty();
    }
    Undone last = undone.getLast();
    return last.run() == lastRun
        ? Optional.of(
            "r" + last.run() + ", the previous run, for " + text(last.timeMs()) + ", to succeed")
        : Optional.empty();
  }

  /** Describes this job's first run or scheduled time that the downstream job still waits for. */
  Optional<String> lacks(Dependency downstream) {
    Optional<Undone> run =
        undone.stream().filter(each -> downstream.needs(each.tick())).findFirst();
    if (run.isPresent()) {
      String which = run.get().run() == 0 ? "the run" : "r" + run.get().run();
      return Optional.of(which + " of " + job + " for " + text(run.get().timeMs()));
    }
    if (hasBegunAll(downstream)) {
      return Optional.empty();
    }
    String what =
        downstream.byWindow() && !ticks.isEmpty()
            ? "the run of " + job + " for " + text(ticks.getFirst().timeMs())
            : job + " up to " + text(downstream.tick().needsUntilMs());
    return Optional.of(what + (paused ? ", but it is paused" : ""));
  }

  private boolean hasBegunAll(Dependency downstream) {
    if (!ticks.isEmpty()) {
      return downstream.isBefore(ticks.getFirst());
    }
    // No upcoming time is known. When data intervals are compared, the next one could still overlap
    // the downstream run's, so return false while the leader has more times to compute.
    return (downstream.byWindow() && !paused)
        ? !needsTicks()
        : knownMs >= downstream.tick().needsUntilMs();
  }

  private static String text(long ms) {
    return Instant.ofEpochMilli(ms).toString();
  }

  /**
   * Handles the clock being set back. Scheduled times skipped while it was wrong may be due again.
   * A waiting run keeps waiting, unless other scheduled times now precede it.
   */
  Plan setBack(long clockMs) {
    long nowMs = clockMs - delayMs();
    long fromMs = TickRanges.forgottenMs(ran, nowMs);
    if (fromMs >= knownMs) {
      return resumedMs > clockMs ? resumed(clockMs) : this;
    }
    List<Tick> due = ticks.stream().filter(tick -> tick.timeMs() <= fromMs).toList();
    boolean sameNext = skippedMs <= fromMs && ran.stream().allMatch(timeMs -> timeMs <= fromMs);
    Wait goesOn = !due.isEmpty() || sameNext ? waiting.held(false) : Wait.NONE;
    return new Plan(
        job,
        schedule,
        paused,
        due,
        fromMs,
        lastRun,
        ran,
        goesOn,
        undone,
        skippedMs,
        Math.min(resumedMs, clockMs));
  }

  /** Drops the scheduled times up to {@code nowMs}, including those not computed yet. */
  Plan skippedUntil(long nowMs) {
    List<Tick> later = ticks.stream().filter(tick -> tick.timeMs() > nowMs).toList();
    return new Plan(
        job,
        schedule,
        paused,
        later,
        Math.max(knownMs, nowMs),
        lastRun,
        ran,
        Wait.NONE,
        undone,
        skippedMs,
        resumedMs);
  }

  Plan startingAfter(long timeMs) {
    long from = Math.max(timeMs, schedule.startMs() - 1);
    return new Plan(job, schedule, paused, List.of(), from, 0, List.of(), Wait.NONE, undone, 0, 0);
  }

  Plan resumed(long clockMs) {
    return new Plan(
        job, schedule, paused, ticks, knownMs, lastRun, ran, waiting, undone, skippedMs, clockMs);
  }

  Plan named(String other) {
    return new Plan(
        other, schedule, paused, ticks, knownMs, lastRun, ran, waiting, undone, skippedMs,
        resumedMs);
  }

  Plan paused(boolean now) {
    return new Plan(
        job, schedule, now, ticks, knownMs, lastRun, ran, waiting, undone, skippedMs, resumedMs);
  }
}
