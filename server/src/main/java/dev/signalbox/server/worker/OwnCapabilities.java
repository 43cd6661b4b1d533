package dev.signalbox.server.worker;

import dev.signalbox.core.queue.Capabilities;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.queue.WorkerSlots;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.State;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.worker.session.CapabilityChecks;
import dev.signalbox.worker.background.Uncaught;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Reports this server's capabilities (usable OS users and container engines) to the cluster. */
public final class OwnCapabilities {
  private final Replica replica;
  private final WorkerId id;
  private final CapabilityChecks checks;
  private final AtomicBoolean reporting = new AtomicBoolean();

  public OwnCapabilities(Replica replica, WorkerId id, ServerConfig config, LocalWorker worker) {
    this.replica = replica;
    this.id = id;
    this.checks = MachineCapabilities.checks(config, () -> Optional.of(worker.supervisors()));
  }

  /** Runs one periodic update without blocking. The next one resends a lost report. */
  public void round() {
    State state = replica.state();
    WorkerSlots worker = state.worker(id).orElse(null);
    if (worker == null) {
      return;
    }
    checks.want(state.readyQueues().quotas().access().wanted(worker));
    Capabilities found = checks.poll();
    if (!found.equals(worker.capabilities()) && reporting.compareAndSet(false, true)) {
      Uncaught.watch(
          replica
              .commands()
              .report(new QueueCommand.ReportCapabilities(id, found))
              .whenComplete((_, _) -> reporting.set(false)));
    }
  }
}
