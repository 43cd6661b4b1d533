package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.Coverage;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.dataset.FailureLimit;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.failure.Failure;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.retry.Work;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.warning.WarningCode;
import java.util.List;

/** Relates a job's runs outside its schedule to the jobs that name it in {@code after}. */
public final class Followers {
  private Followers() {}

  /** Warns of followers that have run for the run's window, and do not become outdated by it. */
  static Submission warned(TriggerView state, Submission run) {
    String job = run.spec().name();
    DataWindow window = DataWindow.of(run.params()).orElse(null);
    if (window == null
        || run.cause() == Cause.SCHEDULE
        || run.origin().version() == 0
        || includesFollowers(state, run)
        || !state.readinessRules().tracksFollowers()) {
      return run;
    }
    Submission warned = run;
    for (String follower : state.jobs().followersOf(job)) {
      if (FullName.sameNamespace(job).test(follower)
          && !state.lineage().readsOutputOf(follower, job)
          && state.plan(follower).filter(plan -> hasRun(state, plan, window.tick())).isPresent()) {
        warned =
            RunMetadata.warned(
                warned,
                WarningCode.RUN_LATE_INPUT.of(
                    "job %s has already run for this time; to repeat it, use signalbox backfill %1$s"
                        .formatted(follower)));
      }
    }
    return warned;
  }

  /** Whether the run is of a backfill with {@code --downstream}. */
  private static boolean includesFollowers(TriggerView state, Submission run) {
    return state
        .backfills()
        .get(run.origin().backfill())
        .filter(backfill -> backfill.order().triggers() && !backfill.order().repairs())
        .isPresent();
  }

  private static boolean hasRun(TriggerView state, Plan follower, Tick upstream) {
    if (follower.ran().isEmpty() || follower.ticks().isEmpty()) {
      return false;
    }
    Tick next = follower.ticks().getFirst();
    return state.scheduleRules().dependency(next, follower.schedule()).isAfter(upstream)
        && upstream.timeMs() > follower.ran().getFirst() - (next.toMs() - next.fromMs());
  }

  /**
   * Makes a job's first follower wait for its unresolved failures. Only the runs of a job with
   * followers leave a hold by themselves, and the job's plan knows only of the scheduled ones.
   */
  public static void added(Step<? extends TriggerView> step, String name, JobRegistry before) {
    TriggerView state = step.state();
    if (!state.readinessRules().tracksFollowers()) {
      return;
    }
    for (String job : state.jobs().needs(name)) {
      List<Failure> failures =
          before.followersOf(job).isEmpty() ? state.failures().of(job).toList() : List.of();
      for (Failure failure : failures) {
        Work.Purpose purpose = failure.work().purpose();
        if (failure.work().cause() != Cause.SCHEDULE
            && failure.status() == Failure.Status.OPEN
            && purpose.window() != null
            && purpose.key() == 0
            && purpose.params() == 0
            && state.datasets().holds().ofRun(failure.run(), "").isEmpty()) {
          DatasetsChanged.store(step, holdOf(failure));
          FailureLimit.enforce(step, job);
        }
      }
    }
  }

  private static Hold holdOf(Failure failure) {
    return new Hold(
        "",
        failure.work().purpose().window(),
        failure.run(),
        failure.job(),
        Hold.Phase.FAILED,
        false,
        -1,
        Coverage.NONE,
        "",
        0,
        failure.endedMs());
  }
}
