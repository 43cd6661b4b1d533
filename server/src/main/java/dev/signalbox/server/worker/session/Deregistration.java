package dev.signalbox.server.worker.session;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.Drains;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.server.raft.replica.Replica;
import java.util.List;

/** Takes a worker out of the cluster once it has finished its tasks. */
record Deregistration(Replica replica) {
  /** Returns whether the worker may exit. It must have stopped taking tasks. Blocks. */
  boolean tryFor(WorkerId worker) {
    if (isBusy(worker)) {
      return false;
    }
    if (replica.state().level().has(Feature.ELASTIC_WORKERS)) {
      return commits(new QueueCommand.DeregisterWorker(worker));
    }
    // The worker stays registered until its lease expires. This empty entry follows any that
    // assigns it a task.
    return commits(new AttemptCommand.FillSlots(List.of()))
        && replica.barrier().await()
        && !isBusy(worker);
  }

  private boolean isBusy(WorkerId worker) {
    return replica.read(state -> Drains.isBusy(state, worker));
  }

  private boolean commits(Command command) {
    return replica
        .commands()
        .report(command)
        .handle((decision, _) -> decision instanceof Decision.Accepted)
        .toCompletableFuture()
        .join();
  }
}
