package dev.signalbox.server.raft.replica;

import dev.signalbox.core.alert.AlertCommand;
import dev.signalbox.core.alert.Alerts;
import dev.signalbox.core.alert.Incident;
import dev.signalbox.core.job.Bounds;

/** Sends an alert when a cluster component, such as backups, fails or recovers. */
public record ComponentAlert(Replica replica, String component) {
  /** Call after every health check. Only the leader alerts, and only on a change. Never blocks. */
  public void report(boolean failing, String detail) {
    String id = Incident.COMPONENT + component;
    Alerts alerts = replica.alerts();
    if (replica.leads()
        && !alerts.outboxes().isEmpty()
        && alerts.serversDown().contains(id) != failing) {
      var _ =
          replica
              .commands()
              .report(new AlertCommand.ReportServer(id, failing, Bounds.message(detail)));
    }
  }
}
