package dev.signalbox.core.compat;

import dev.signalbox.core.alert.AlertRules;
import dev.signalbox.core.alert.Failing;
import dev.signalbox.core.run.Run;

/** The rules for alerts at older levels. */
final class OldAlerts {
  private OldAlerts() {}

  static class Level6 extends AlertRules {
    @Override
    public boolean tracksFailures() {
      return false;
    }
  }

  static class Level3 extends Level6 {
    /** All runs of a job share one failure state, backfills included. */
    @Override
    public Failing failureOf(Run run) {
      return new Failing(run.spec().name(), "", run.endedMs(), 1, run.endedMs(), "");
    }
  }

  static final class Level2 extends Level3 {
    @Override
    public boolean isRejection(String error) {
      return false;
    }
  }
}
