package dev.signalbox.server.raft.replica;

import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.State;
import dev.signalbox.server.raft.leader.ServerClocks;
import dev.signalbox.worker.session.WorkerPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The workers that this server sends instructions to: its own, and connected worker processes. It
 * shares the applier's lock, so instructions arrive in log order.
 */
public final class AttachedWorkers {
  private final Object lock;
  private final Supplier<State> state;
  private final ServerClocks clock;
  private final Map<WorkerId, AttachedWorker> attached = new ConcurrentHashMap<>();
  private final AttachedWorker own;
  private volatile BiConsumer<WorkerId, WorkerPort.Held> observer = (_, _) -> {};
  private volatile AttachedWorker.Links links = new AttachedWorker.Links(() -> "", false);

  /** The state is read only while the lock is held. */
  AttachedWorkers(Object lock, Supplier<State> state, StateApplier.Ports ports) {
    this.lock = lock;
    this.state = state;
    this.clock = ports.clock();
    this.own = attach(ports.settings().workerId(), ports.worker());
  }

  /** Registers a worker. It receives instructions only after its first lease. */
  public AttachedWorker attach(WorkerId id, WorkerPort port) {
    AttachedWorker worker =
        new AttachedWorker(
            id, port, clock::leaseNanos, attempt -> observer.accept(id, attempt), () -> links);
    attached.put(id, worker);
    return worker;
  }

  /** Observes each attempt handed to a worker. It runs under the lock, and must not block. */
  public void observe(BiConsumer<WorkerId, WorkerPort.Held> handedOver) {
    observer = handedOver;
  }

  public void linkTo(AttachedWorker.Links others) {
    links = others;
  }

  public void detach(AttachedWorker worker) {
    attached.remove(worker.id(), worker);
  }

  public Optional<AttachedWorker> find(WorkerId worker) {
    return Optional.ofNullable(attached.get(worker));
  }

  public AttachedWorker own() {
    return own;
  }

  /** Extends the lease of a worker that is still attached; see {@link AttachedWorker#mayWork}. */
  public void extendLease(AttachedWorker worker, long untilNs) {
    synchronized (lock) {
      if (worker.equals(attached.get(worker.id()))) {
        worker.mayWork(untilNs, state.get());
      }
    }
  }

  void forgetLeases() {
    attached.values().forEach(AttachedWorker::forgetLease);
  }

  /** The caller must hold the lock. */
  void send(List<Effect> effects) {
    for (Effect effect : effects) {
      AttachedWorker worker = attached.get(effect.worker());
      if (worker != null) {
        worker.deliver(effect, state.get());
      }
    }
  }

  /** Stops a run's attempts on these workers before the cancellation is in the log. */
  void stopUnwritten(RunId run, StopCause cause) {
    synchronized (lock) {
      State now = state.get();
      for (AttachedWorker worker : attached.values()) {
        now.worker(worker.id()).stream()
            .flatMap(known -> known.held().stream())
            .filter(ref -> ref.run() == run.value())
            .map(ref -> worker.held(ref, now))
            .filter(held -> cause == StopCause.AT_ONCE || !isCleanup(held))
            .map(held -> stop(held, worker.id(), cause))
            .forEach(stop -> worker.deliver(stop, now));
      }
    }
  }

  private static boolean isCleanup(WorkerPort.Held held) {
    return held.run().taskSpec(held.task()).when().rule() == TriggerRule.ALWAYS;
  }

  private static Effect stop(WorkerPort.Held held, WorkerId worker, StopCause cause) {
    long graceMs = held.run().taskSpec(held.task()).graceMs();
    return new Effect.StopAttempt(held.key(), worker, cause, graceMs);
  }
}
