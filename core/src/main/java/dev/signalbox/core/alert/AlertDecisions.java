package dev.signalbox.core.alert;

import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Step;
import java.util.List;

/** Decides which alerts to send, and records the results of their delivery. */
public final class AlertDecisions {
  private AlertDecisions() {}

  public static Decision decide(Step<? extends AlertView> step, AlertCommand command) {
    return switch (command) {
      case AlertCommand.ConfigureAlerts c -> configure(step, c.channels());
      case AlertCommand.AlertTried c -> tried(step, c);
      case AlertCommand.ReportServer c -> server(step, c);
    };
  }

  static Decision configure(Step<? extends AlertView> step, List<AlertChannel> channels) {
    if (!step.state().alerts().channels().equals(channels)) {
      step.emit(new AlertsChanged(step.state().alerts().configured(channels)));
    }
    return step.accepted();
  }

  /** Finalizes the alert messages that are due, so that the leader can send them. */
  public static void close(Step<? extends AlertView> step) {
    Alerts alerts = step.state().alerts();
    if (alerts.nextDueMs() <= step.state().timeMs()) {
      step.emit(new AlertsChanged(alerts.closed(step.state().timeMs())));
    }
  }

  static Decision tried(Step<? extends AlertView> step, AlertCommand.AlertTried tried) {
    Alerts after =
        step.state()
            .alerts()
            .tried(
                tried.channel(),
                tried.number(),
                tried.error(),
                step.state().clockMs(),
                step.state().alertRules());
    step.emit(new AlertsChanged(after));
    return step.accepted();
  }

  static Decision server(Step<? extends AlertView> step, AlertCommand.ReportServer report) {
    AlertView state = step.state();
    Incident incident =
        Incident.ofServer(report.server(), report.down(), state.clockMs(), report.detail());
    Alerts after = state.alerts().server(incident, state.timeMs());
    if (!after.equals(state.alerts())) {
      step.emit(new AlertsChanged(after));
    }
    return step.accepted();
  }
}
