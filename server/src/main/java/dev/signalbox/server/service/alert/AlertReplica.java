package dev.signalbox.server.service.alert;

import dev.signalbox.core.alert.Alerts;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.server.raft.replica.Replica;
import java.util.concurrent.CompletionStage;

/** Connects the alert sender to this server's replica. */
public record AlertReplica(Replica replica) implements AlertSender.Port {
  @Override
  public boolean leads() {
    return replica.leads();
  }

  @Override
  public FeatureLevel level() {
    return replica.level();
  }

  @Override
  public Alerts alerts() {
    return replica.alerts();
  }

  @Override
  public CompletionStage<Decision> report(Command command) {
    return replica.commands().report(command);
  }

  @Override
  public boolean alone() {
    return replica.alone();
  }
}
