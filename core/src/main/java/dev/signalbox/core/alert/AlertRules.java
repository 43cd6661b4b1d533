package dev.signalbox.core.alert;

import dev.signalbox.core.error.FrozenText;
import dev.signalbox.core.run.Run;

/** Rules for grouping a job's failures, and for abandoning an alert's delivery. */
public class AlertRules {
  /** Whether the state records unresolved failures, which alerts then follow. */
  public boolean tracksFailures() {
    return true;
  }

  /** Creates a failure streak that contains only this run. */
  public Failing failureOf(Run run) {
    String tick = run.submission().params().getOrDefault("tick", "");
    return new Failing(run.spec().name(), Alerts.group(run), run.endedMs(), 1, run.endedMs(), tick);
  }

  /** Whether the delivery error means that the message is dropped instead of sent again. */
  public boolean isRejection(String error) {
    return error.startsWith(FrozenText.DROPPED_ALERT);
  }
}
