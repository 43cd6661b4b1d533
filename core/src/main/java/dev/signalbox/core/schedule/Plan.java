package dev.signalbox.core.schedule;

import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.Schedule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A job's schedule at work. Immutable.
 *
 * @param job its name
 * @param paused no tick of it is due
 * @param ticks those that are known and not decided yet, in order
 * @param knownMs all ticks up to here are decided, or among {@code ticks}
 * @param lastRun the number of the run that the last tick has begun; 0 if none has
 * @param ran the last ticks that began a run, as {@link TickRanges} has them: a clock that is set
 *     back may not begin them again
 * @param waiting whether the next tick was found to be run, and waits for other jobs
 * @param undone ticks whose run has not succeeded so far; other jobs may wait for them. Of more
 *     than 1,000 the oldest are forgotten
 * @param skippedMs the last tick since {@code lastRun} that was left out; 0 if none was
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

  /** With fewer, more are asked for: the next ones are known before they are due. */
  private static final int TICKS_MIN = 2;

  /** What becomes of the next tick. */
  public enum Verdict {
    /** It is not due. */
    NOT_YET,
    RUN,
    SKIP,
    /** Whether there is a newer one is not known yet. */
    ASK
  }

  /**
   * Of a tick for other jobs.
   *
   * @param deadlineMs when people are told that it is late, wall time; {@link #NEVER} once they are
   * @param held the tick is not checked again until one of its inputs changes
   */
  public record Wait(boolean begun, long deadlineMs, boolean held) {
    static final Wait NONE = new Wait(false, NEVER, false);

    Wait held(boolean now) {
      return new Wait(begun, deadlineMs, now);
    }
  }

  /** A tick and the number of its run. The window is empty if it was recorded below level 4. */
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

  /**
   * The plan of a schedule that begins now. What was before is not its own, unless it says since
   * when it counts, and that all is to be caught up.
   */
  public static Plan begin(String job, Schedule schedule, boolean paused, long nowMs) {
    boolean fromStart = schedule.catchUp() == Schedule.CatchUp.ALL && schedule.startMs() > 0;
    long from = fromStart ? schedule.startMs() - 1 : Math.max(nowMs, schedule.startMs() - 1);
    return new Plan(
        job, schedule, paused, List.of(), from, 0, List.of(), Wait.NONE, List.of(), 0, 0);
  }

  /**
   * By how much it runs later than its ticks: jobs that have the same rule do not all come at once.
   */
  public long delayMs() {
    return schedule.jitterMs() == 0 ? 0 : Math.floorMod(job.hashCode(), schedule.jitterMs());
  }

  /** When the next tick is due; it must have one. */
  long dueMs() {
    return ticks.getFirst().timeMs() + delayMs();
  }

  /** For how long the next tick has been due; 0 if it is not. */
  public long overdueMs(long clockMs) {
    return paused || ticks.isEmpty() ? 0 : Math.max(0, clockMs - Math.max(dueMs(), resumedMs));
  }

  /** Whether the next tick waits for other jobs. */
  public boolean waits() {
    return waiting.begun();
  }

  /** Whether more ticks should be found. */
  public boolean wanting() {
    return !paused && ticks.size() < TICKS_MIN && knownMs < schedule.endMs();
  }

  /** No tick up to this would run, so that none need be found. */
  public long findFromMs(long clockMs) {
    long nowMs = clockMs - delayMs();
    return switch (schedule.catchUp()) {
      case ALL, LATEST -> knownMs;
      case NONE -> Math.max(knownMs, nowMs - Schedule.LATE_MS - 1);
      case WITHIN ->
          Math.max(knownMs, nowMs - Math.max(schedule.catchUpMs(), Schedule.LATE_MS) - 1);
    };
  }

  /**
   * What becomes of the next tick, if nothing else is in its way.
   *
   * @param lastLives whether the run of the last one does
   */
  public Verdict next(long clockMs, boolean lastLives) {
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
    return lastLives && schedule.overlap() == Schedule.Overlap.SKIP ? Verdict.SKIP : Verdict.RUN;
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
   * With another schedule, which counts from where this one has got to: nothing runs twice, what
   * was due is still owed, and others go on waiting for what has failed.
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

  /** With the ticks that come next. */
  Plan knowing(List<Tick> next, long untilMs) {
    List<Tick> all = new ArrayList<>(ticks);
    all.addAll(next);
    return new Plan(
        job, schedule, paused, all, untilMs, lastRun, ran, waiting, undone, skippedMs, resumedMs);
  }

  /** Without its first tick, which has begun a run, or none if 0. */
  Plan decided(long run, FeatureLevel level) {
    List<Tick> rest = ticks.subList(1, ticks.size());
    long timeMs = ticks.getFirst().timeMs();
    if (run == 0) {
      List<Long> left = TickRanges.without(ran, timeMs);
      long skipped = TickRanges.contains(ran, timeMs) ? skippedMs : timeMs;
      return new Plan(
          job, schedule, paused, rest, knownMs, lastRun, left, Wait.NONE, undone, skipped,
          resumedMs);
    }
    Undone begun =
        level.has(Feature.WINDOW_DEPENDENCIES)
            ? new Undone(timeMs, run, ticks.getFirst().fromMs(), ticks.getFirst().toMs())
            : new Undone(timeMs, run, 0, 0);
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

  /** With one more, and without the first ones if there are too many. */
  private static <T> List<T> last(List<T> all, T next, int countMax) {
    List<T> more = new ArrayList<>(all);
    more.add(next);
    return more.subList(Math.max(0, more.size() - countMax), more.size());
  }

  /** The next tick waits for other jobs, however late it is then. */
  Plan waiting(long deadlineMs) {
    return waiting(new Wait(true, deadlineMs, waiting.held()));
  }

  Plan waiting(Wait begun) {
    return new Plan(
        job, schedule, paused, ticks, knownMs, lastRun, ran, begun, undone, skippedMs, resumedMs);
  }

  /** A run for this time has succeeded, whoever began it. */
  Plan done(long timeMs) {
    List<Undone> left = undone.stream().filter(tick -> tick.timeMs() != timeMs).toList();
    return left.size() == undone.size()
        ? this
        : new Plan(
            job, schedule, paused, ticks, knownMs, lastRun, ran, waiting, left, skippedMs,
            resumedMs);
  }

  /** Describes the previous run, if it has not succeeded. */
  public Optional<String> lacksLast(FeatureLevel level) {
    if (undone.isEmpty()) {
      return Optional.empty();
    }
    Undone last = undone.getLast();
    if (!level.has(Feature.WINDOW_DEPENDENCIES)) {
      return Optional.of("r" + last.run() + ", the run before, to succeed");
    }
    return last.run() == lastRun
        ? Optional.of(
            "r" + last.run() + ", the previous run, for " + text(last.timeMs()) + ", to succeed")
        : Optional.empty();
  }

  /** Describes the first run or time of this job that a downstream time still waits for. */
  Optional<String> lacks(Dependency downstream) {
    Optional<Undone> run =
        undone.stream().filter(each -> downstream.needs(each.tick())).findFirst();
    if (run.isPresent()) {
      return Optional.of("r" + run.get().run() + " of " + job + " for " + text(run.get().timeMs()));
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
    // The next window is known as soon as the leader has found the next time.
    return (downstream.byWindow() && !paused)
        ? !wanting()
        : knownMs >= downstream.tick().needsUntilMs();
  }

  private static String text(long ms) {
    return Instant.ofEpochMilli(ms).toString();
  }

  /**
   * The clock was set back to this time: what was skipped while it was wrong may come again, and
   * what waits goes on to do so, unless others come before it now.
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

  /** Without the ticks up to this time, including those that have not been found yet. */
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
