package dev.signalbox.core.run;

import dev.signalbox.core.job.Blob;
import dev.signalbox.core.value.Values;
import org.jspecify.annotations.Nullable;

/**
 * One try of one task on one worker. Times are the leader's wall time in epoch milliseconds; 0
 * means not yet. See {@link Outcome} for the components that describe its end.
 *
 * @param number from 1 within its task
 * @param ordinal from 0 within its run, in the order of assignment
 * @param fence the fencing token that its reports must carry
 * @param endedMs when its end was recorded
 * @param message for users: how it ended, or why it does not run yet
 * @param gpus a bit for each of the worker's GPUs that it holds while it is live
 */
public record Attempt(
    int number,
    int ordinal,
    WorkerId worker,
    long fence,
    AttemptState state,
    StopCause stop,
    long assignedMs,
    long startedMs,
    long endedMs,
    int exitCode,
    int signal,
    String message,
    boolean silent,
    Values values,
    @Nullable Blob artifacts,
    long outputBytes,
    long gpus,
    Usage usage) {

  public static Attempt assigned(int number, int ordinal, WorkerId worker, long fence, long nowMs) {
    return assigned(number, ordinal, worker, fence, nowMs, 0);
  }

  static Attempt assigned(
      int number, int ordinal, WorkerId worker, long fence, long nowMs, long gpus) {
    return new Attempt(
        number,
        ordinal,
        worker,
        fence,
        AttemptState.ASSIGNED,
        StopCause.NONE,
        nowMs,
        0,
        0,
        -1,
        0,
        "",
        false,
        Values.NONE,
        null,
        0,
        gpus,
        Usage.NONE);
  }

  public Attempt started(long ms) {
    return live(AttemptState.RUNNING, stop, assignedMs, ms, "");
  }

  public Attempt waiting(String why) {
    return live(state, stop, assignedMs, startedMs, why);
  }

  public Attempt stopping(StopCause cause) {
    return live(state, cause, assignedMs, startedMs, message);
  }

  private Attempt live(
      AttemptState now, StopCause cause, long assigned, long started, String text) {
    return new Attempt(
        number,
        ordinal,
        worker,
        fence,
        now,
        cause,
        assigned,
        started,
        0,
        -1,
        0,
        text,
        false,
        Values.NONE,
        null,
        0,
        gpus,
        Usage.NONE);
  }

  /** Returns a copy with its times shifted by {@code byMs}, after a step of the wall clock. */
  public Attempt moved(long byMs) {
    long started = startedMs == 0 ? 0 : Math.max(1, startedMs + byMs);
    return live(state, stop, Math.max(1, assignedMs + byMs), started, message);
  }

  public Attempt ended(Outcome outcome, long ms) {
    return new Attempt(
        number,
        ordinal,
        worker,
        fence,
        outcome.state(),
        stop,
        assignedMs,
        startedMs,
        Math.max(ms, Math.max(assignedMs, startedMs)), // The clock may have been set back.
        outcome.exitCode(),
        outcome.signal(),
        outcome.message(),
        outcome.silent(),
        outcome.values(),
        outcome.artifacts(),
        outcome.outputBytes(),
        0,
        outcome.usage());
  }
}
