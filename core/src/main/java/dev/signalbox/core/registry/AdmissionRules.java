package dev.signalbox.core.registry;

import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.run.Submission;

/** Rules for accepting runs and changes of jobs. */
public class AdmissionRules {
  /** The submission as the state reads it from the log. */
  public Submission asRead(Submission submission) {
    return submission;
  }

  /** The runs of a registered job obey its current limit, whichever version they have. */
  public RunLimits limitsOf(Submission run, JobRegistry jobs) {
    return run.origin().version() > 0
        ? jobs.get(run.spec().name()).map(RegisteredJob::limits).orElse(run.spec().limits())
        : run.spec().limits();
  }

  /** Whether a run may replace another one although the quota of live runs is full. */
  public boolean replacesAtQuota() {
    return true;
  }

  /** Whether downstream jobs stop waiting for the tick of a replaced run. */
  public boolean skipsReplacedTicks() {
    return true;
  }

  /** Whether a webhook's body stops identifying a repeat when its run ends. */
  public boolean forgetsWebhookBodies() {
    return true;
  }

  /** Whether renaming a task is rejected while a live run uses its state. */
  public boolean guardsRenamedState() {
    return true;
  }

  /** Whether a rollback of a synced job keeps its git source. */
  public boolean syncsRollbacks() {
    return true;
  }
}
