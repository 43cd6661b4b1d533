package dev.signalbox.core.submission;

import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.RunLimits.WhenFull;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.queue.Quotas;
import dev.signalbox.core.registry.RegistryEvent;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides what happens to a new run when its job is at its concurrency limit. Backfill runs always
 * wait, and do not count toward rejection or replacement, because they cover different times.
 */
public final class JobLimits {
  /** The most runs that one new run cancels. More exist only if they predate the job's limit. */
  private static final int REPLACED_MAX = 1_000;

  private JobLimits() {}

  public static boolean rejects(SubmissionView state, Submission next) {
    RunLimits limits = next.spec().limits();
    return limits.whenFull() == WhenFull.REFUSE
        && limits.limitsConcurrency()
        && competingRuns(state, next).limit(limits.atMost()).count() == limits.atMost();
  }

  /** The live runs that share the submission's limit, oldest first, without backfill runs. */
  private static Stream<Run> competingRuns(SubmissionView state, Submission next) {
    return state.readyQueues().group(next).stream()
        .flatMap(group -> group.all().stream())
        .map(id -> state.run(new RunId(id)).orElseThrow())
        .filter(run -> run.submission().cause() != Cause.BACKFILL);
  }

  /**
   * Describes the namespace quota that blocks the submission, if any. A run that cancels an older
   * run of its job to take its place may exceed the quota. The excess is bounded: the new run stays
   * queued until the old one has ended, and ends at once if a still newer run cancels it.
   */
  public static Optional<String> lacksQuota(SubmissionView state, Submission next) {
    Quotas quotas = state.readyQueues().quotas();
    Optional<String> lack = quotas.lacksForRun(next.spec().name());
    return lack.isPresent()
            && state.admissionRules().replacesAtQuota()
            && !replacedBy(state, next).isEmpty()
        ? quotas.lacksForReplacement(next.spec().name())
        : lack;
  }

  private static List<RunId> replacedBy(SubmissionView state, Submission next) {
    RunLimits limits = next.spec().limits();
    if (limits.whenFull() != WhenFull.REPLACE || state.jobs().isPaused(next.spec().name())) {
      return List.of();
    }
    List<RunId> others =
        competingRuns(state, next).filter(run -> !run.stop().requested()).map(Run::id).toList();
    return others.stream()
        .limit(Math.clamp(others.size() - limits.atMost() + 1L, 0, REPLACED_MAX))
        .toList();
  }

  /** Cancels older runs of the job, if its concurrency limit makes them give way to a new run. */
  public static void makeRoom(Step<? extends SubmissionView> step, Submission next) {
    List<RunId> replaced = replacedBy(step.state(), next);
    if (!replaced.isEmpty()) {
      String why = "replaced by " + new RunId(step.state().nextRun());
      replaced.forEach(run -> replace(step, run, why));
    }
  }

  /** Cancels a run for a newer one. It is not retried, so its scheduled time is skipped. */
  public static void replace(Step<? extends SubmissionView> step, RunId id, String why) {
    Submission old = step.state().run(id).orElseThrow().submission();
    if (old.cause() == Cause.SCHEDULE && step.state().admissionRules().skipsReplacedTicks()) {
      old.tickMs()
          .ifPresent(ms -> step.emit(new RegistryEvent.TickReplaced(old.spec().name(), ms)));
    }
    step.replaced(id);
    step.rulesOf(id).stop(StopCause.CANCEL, why);
  }
}
