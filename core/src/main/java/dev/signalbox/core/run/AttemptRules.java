package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ExitCodes;
import dev.signalbox.core.job.OnTimeout;
import dev.signalbox.core.job.Repeat;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.text.Spans;
import java.util.List;
import java.util.Optional;

/** Decides what follows an attempt: the end of its task, or another attempt. */
record AttemptRules(Run run, int task, long nowMs, RunContext context) {
  sealed interface Next {
    record End(TaskState state, String message) implements Next {}

    record Again(long delayMs) implements Next {}
  }

  /** The outcome to record. A timeout is a success for a sleep, or with OnTimeout.SUCCEED. */
  Outcome recorded(Outcome reported) {
    TaskSpec spec = run.taskSpec(task);
    Attempt attempt = run.liveAttempt(task);
    if (reported.state() == AttemptState.CANCELLED && attempt.stop() == StopCause.DRAIN) {
      return bounded(
              reported.withMessage(
                  ErrorCode.EXEC_DRAIN_DEADLINE.message(
                      "stopped at the drain deadline of worker " + attempt.worker())))
          .withUsage(reported.usage());
    }
    if (reported.state() == AttemptState.TIMED_OUT && Requeue.waitsForStore(attempt)) {
      return reported.withMessage(attempt.message());
    }
    boolean succeeds =
        spec.action() instanceof Action.Delay
            || (spec.action() instanceof Action.Wait
                && spec.get(TaskOption.ON_TIMEOUT) == OnTimeout.SUCCEED);
    if (!succeeds || !hasTimedOut(reported)) {
      return bounded(reported).withUsage(reported.usage());
    }
    Outcome success =
        spec.action() instanceof Action.Approval approval
            ? ApprovalOutcomes.byDefault(
                approval, spec.timeoutMs(), context.rules().values().of(spec))
            : Outcome.exited(0);
    return bounded(reported.silent() ? success.silently() : success);
  }

  /**
   * Whether the attempt's own timeout expired, and not that of the whole run. The state TIMED_OUT
   * alone is ambiguous: a worker also reports it for the run's timeout if the leader's stop request
   * does not arrive.
   */
  private boolean hasTimedOut(Outcome outcome) {
    return outcome.state() == AttemptState.TIMED_OUT
        && !run.stopped(task)
        && (run.task(task).attempts().getLast().stop() == StopCause.TIMEOUT
            || run.spec().timeoutMs() == 0);
  }

  /** Limits the total size of a run's task outputs, because they are stored with the run. */
  private Outcome bounded(Outcome outcome) {
    if (outcome.values().isEmpty()) {
      return outcome;
    }
    Reuse reuse = run.submission().origin().reuse();
    long reused = reuse == null ? 0 : reuse.valuesBytes();
    long bytes = reused + run.tasks().valuesBytes() + Tasks.bytes(outcome.values());
    if (bytes <= context.rules().flow().outputBytesMax()) {
      return outcome;
    }
    return Outcome.failed(
        ErrorCode.TASK_OUTPUTS_TOO_LARGE,
        context.rules().texts().outputsTooLarge(context.rules().flow().outputBytesMax()));
  }

  /** The attempt's end must already be recorded. {@code random}, 0 to 1, jitters a retry. */
  Next after(Outcome outcome, double random) {
    TaskSpec spec = run.taskSpec(task);
    ExitCodes codes = spec.get(TaskOption.EXIT_CODES);
    int exitCode = outcome.state() == AttemptState.FAILED ? outcome.exitCode() : 0;
    if (outcome.state() == AttemptState.SUCCEEDED) {
      return spec.get(TaskOption.REPEAT).isNone()
          ? new Next.End(TaskState.SUCCEEDED, explainsSuccess(spec) ? outcome.message() : "")
          : repeat(spec.get(TaskOption.REPEAT));
    }
    if (run.stopped(task)) {
      return new Next.End(
          outcome.state() == AttemptState.CANCELLED ? TaskState.CANCELLED : TaskState.FAILED,
          outcome.message());
    }
    if (Requeue.isRequeued(outcome.message()) && hasRoom()) {
      return new Next.Again(0);
    }
    if (codes.skip().contains(exitCode)) {
      return new Next.End(TaskState.SKIPPED, "skipped by exit code " + exitCode);
    }
    int tries = Adoption.tries(run.task(task));
    boolean retries =
        tries < spec.attemptsMax()
            && hasRoom()
            && !codes.noRetry().contains(exitCode)
            && !hasFailedCheck(spec, outcome)
            && !StrictRuns.hasFailed(outcome);
    if (retries && context.rules().flow().forbidsRetry(spec, outcome)) {
      return new Next.End(TaskState.FAILED, describe(outcome) + CommittedSql.NOT_RETRIED);
    }
    // A wait task loses no work when its worker is lost, so it continues on another one.
    if (retries
        || (outcome.state() == AttemptState.LOST && spec.action().onlyWaits() && hasRoom())) {
      return new Next.Again(
          codes.retryAfterMs().getOrDefault(exitCode, spec.retry().delayMs(tries, random)));
    }
    // A rejected optional approval ends as SKIPPED, not FAILED. The failure of an optional task is
    // ignored, so downstream tasks would run without the approval.
    boolean skips =
        (spec.isApproval() && spec.get(TaskOption.OPTIONAL))
            || (hasTimedOut(outcome) && spec.get(TaskOption.ON_TIMEOUT) == OnTimeout.SKIP);
    return new Next.End(skips ? TaskState.SKIPPED : TaskState.FAILED, describe(outcome));
  }

  private static boolean explainsSuccess(TaskSpec spec) {
    return spec.isApproval()
        || spec.action() instanceof Action.Checks
        || spec.action() instanceof Action.DatasetWait;
  }

  /** Whether a data check failed although its queries ran. A retry would find the same rows. */
  private static boolean hasFailedCheck(TaskSpec spec, Outcome outcome) {
    boolean checks =
        spec.action() instanceof Action.Checks
            || (!spec.get(TaskOption.EARLY_CHECKS).isEmpty()
                && ErrorCode.TASK_CHECK_FAILED.isCodeOf(outcome.message()));
    return checks && outcome.exitCode() == 0;
  }

  private boolean hasRoom() {
    return run.taskSpec(task).hasRoomAfter(run.task(task).attempts().size());
  }

  private Next repeat(Repeat repeat) {
    List<Attempt> attempts = run.task(task).attempts();
    long count = attempts.stream().filter(each -> each.state() == AttemptState.SUCCEEDED).count();
    long elapsedMs = nowMs - attempts.getFirst().assignedMs();
    Optional<Next.End> end = endByCondition(repeat);
    if (end.isPresent()) {
      return end.get();
    }
    if (repeat.timeoutMs() > 0 && elapsedMs >= repeat.timeoutMs()) {
      return exhausted("timed out after " + Spans.text(repeat.timeoutMs()));
    }
    return count < repeat.atMost() && hasRoom()
        ? new Next.Again(repeat.delayMs(elapsedMs))
        : exhausted("the condition is still false after " + count + " attempts");
  }

  /** The outcome of a repeating nested job once all its repetitions have ended without failure. */
  Next.End afterRounds() {
    Repeat repeat = run.taskSpec(task).get(TaskOption.REPEAT);
    return endByCondition(repeat)
        .orElseGet(
            () -> exhausted("the condition is still false after " + repeat.atMost() + " rounds"));
  }

  private Optional<Next.End> endByCondition(Repeat repeat) {
    try {
      if (context.resolver(run, task).holds(repeat.until())) {
        return Optional.of(new Next.End(TaskState.SUCCEEDED, ""));
      }
    } catch (ExpressionException e) {
      return Optional.of(
          new Next.End(
              TaskState.FAILED,
              ErrorCode.TASK_CONDITION_FAILED.message(
                  "its until condition cannot be evaluated: " + e.getMessage())));
    }
    return run.stopped(task)
        ? Optional.of(new Next.End(TaskState.CANCELLED, ""))
        : Optional.empty();
  }

  private Next.End exhausted(String why) {
    return new Next.End(
        switch (run.taskSpec(task).get(TaskOption.ON_TIMEOUT)) {
          case FAIL -> TaskState.FAILED;
          case SKIP -> TaskState.SKIPPED;
          case SUCCEED -> TaskState.SUCCEEDED;
        },
        why);
  }

  private String describe(Outcome outcome) {
    String what = outcome.message().isEmpty() ? outcome.state().name() : outcome.message();
    if (outcome.state() == AttemptState.TIMED_OUT) {
      what =
          "timed out after "
              + Spans.text(run.taskSpec(task).timeoutMs())
              + (Requeue.isStoreWait(what) ? ": " + what : "");
    }
    int attempts = run.task(task).attempts().size();
    return attempts == 1 ? what : what + " (attempt " + attempts + ")";
  }
}
