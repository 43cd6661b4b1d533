package dev.signalbox.core.alert;

import dev.signalbox.core.error.FrozenText;
import dev.signalbox.core.run.Run;

/** How failures are grouped, and when a delivery is given up. */
public class AlertRules {
  /** The failure record of this run alone. */
  public Failing failureOf(Run run) {
    String tick = run.submission().params().getOrDefault("tick", "");
    return new Failing(run.spec().name(), Alerts.group(run), run.endedMs(), 1, run.endedMs(), tick);
  }

  /** Whether the delivery error means that the message is dropped instead of sent again. */
  public boolean isRejection(String error) {
    return error.startsWith(FrozenText.DROPPED_ALERT);
  }
}
