package dev.signalbox.core.registry;

import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.run.Submission;

/** Rules for accepting runs and changes of jobs. */
public class AdmissionRules {
  /** A hook for older feature levels to adjust a submission that is read from the log. */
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

  /** Whether downstream jobs stop waiting for a scheduled run that a newer one has replaced. */
  public boolean skipsReplacedTicks() {
    return true;
  }

  /** Whether webhooks with an identical body count as duplicates only until the run ends. */
  public boolean forgetsWebhookBodies() {
    return true;
  }

  /** Whether renaming a task is rejected while a live run uses its stored values. */
  public boolean guardsRenamedState() {
    return true;
  }

  /** Whether a rollback of a synced job keeps its git source. */
  public boolean syncsRollbacks() {
    return true;
  }
}
