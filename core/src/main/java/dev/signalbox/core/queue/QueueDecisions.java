package dev.signalbox.core.queue;

import dev.signalbox.core.budget.StateBudget.Purpose;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Decision.Reason;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.validation.DefaultEngines;
import java.util.Optional;
import java.util.stream.IntStream;

/** Decides changes to queues, workers, pools and namespace weights. */
public final class QueueDecisions {
  /** Limits the number of queues, because placement scans every queue with waiting work. */
  public static final int QUEUES_MAX = 10_000;

  /** No custom weight can be set once this many namespaces have live runs or a custom weight. */
  static final int WEIGHTS_MAX = 10_000;

  /** The size charged to the state budget for a queue or pool. */
  static final long ENTRY_BYTES = 500;

  private QueueDecisions() {}

  public static Decision decide(Step<? extends QueueView> step, QueueCommand command) {
    return switch (command) {
      case QueueCommand.RegisterWorker c -> register(step, c);
      case QueueCommand.ReportCapabilities c -> capabilities(step, c);
      case QueueCommand.ForgetServer c -> forget(step, c.server());
      case QueueCommand.DrainWorker c -> Drains.drain(step, c);
      case QueueCommand.DeregisterWorker c -> Drains.deregister(step, c.worker());
      case QueueCommand.SetLease c -> setLease(step, c.leaseMs());
      case QueueCommand.ExpireOutput c -> expireOutput(step, c.expiry());
      case QueueCommand.ConfigureQueue c -> configure(step, c.name(), c.concurrency());
      case QueueCommand.SetQueue c -> set(step, c.name(), c.concurrency());
      case QueueCommand.ConfigureEngines c -> configure(step, c.engines());
      case QueueCommand.WeighNamespace c -> weigh(step, c.name(), c.weight());
      case QueueCommand.SetPool c -> setPool(step, c);
    };
  }

  static Decision configure(Step<? extends QueueView> step, String name, int concurrency) {
    Optional<RunQueue> now = step.state().queue(name);
    if (now.filter(queue -> queue.own() || queue.concurrency() == concurrency).isEmpty()) {
      step.emit(new QueueEvent.QueueConfigured(name, concurrency, false));
    }
    return step.accepted();
  }

  static Decision configure(Step<? extends QueueView> step, DefaultEngines engines) {
    if (!step.state().readyQueues().engines().equals(engines)) {
      step.emit(new QueueEvent.EnginesConfigured(engines));
    }
    return step.accepted();
  }

  static Decision weigh(Step<? extends QueueView> step, String namespace, int weight) {
    Namespaces namespaces = step.state().readyQueues().namespaces();
    if (weight != NamespaceLoad.WEIGHT_DEFAULT && namespaces.all().size() >= WEIGHTS_MAX) {
      return Step.rejected(Reason.TOO_MANY_NAMESPACES, Integer.toString(WEIGHTS_MAX));
    }
    if (namespaces.weight(namespace) != weight) {
      step.emit(new QueueEvent.NamespaceWeighed(namespace, weight));
    }
    return step.accepted();
  }

  static Decision set(Step<? extends QueueView> step, String name, int concurrency) {
    QueueView state = step.state();
    Optional<RunQueue> now = state.queue(name);
    if (concurrency == 0) {
      if (!state.hasQueue(name)) {
        return Step.rejected(Reason.UNKNOWN_QUEUE, name);
      }
      if (state.hasRunsIn(name)) {
        return Step.rejected(Reason.QUEUE_USED, name);
      }
      if (state.admissionRules().guardsNamedQueues()
          && (state.jobs().inQueue(name).findAny().isPresent() || state.hasBackfillIn(name))) {
        // The caller may not be allowed to see the job, so the message does not name it.
        return Step.rejected(
            ErrorCode.QUEUE_IN_USE,
            "a job or an unfinished backfill runs in queue "
                + name
                + "; give the job another queue, or cancel the backfill");
      }
    } else if (!state.hasQueue(name)) {
      if (!hasRoom(state, name, StateKind.QUEUES, state.queues().size(), QUEUES_MAX)) {
        return Step.rejected(Reason.TOO_MANY_QUEUES, Integer.toString(QUEUES_MAX));
      }
      Optional<String> full = state.budget().rejection(name, ENTRY_BYTES, Purpose.REQUEST);
      if (full.isPresent()) {
        return Step.rejected(Reason.CODED, full.get());
      }
    }
    boolean own = concurrency > 0;
    if (now.filter(q -> q.own() == own && q.concurrency() == concurrency).isEmpty()) {
      step.emit(new QueueEvent.QueueConfigured(name, concurrency, own));
    }
    return step.accepted();
  }

  static Decision setPool(Step<? extends QueueView> step, QueueCommand.SetPool set) {
    ByName<Integer> pools = step.state().readyQueues().pools().sizes();
    if (set.slots() < 0 && !pools.has(set.name())) {
      return Step.rejected(
          ErrorCode.POOL_NOT_FOUND, "pool " + Quoting.quote(set.name()) + " does not exist");
    }
    if (set.slots() < 0
        && step.state().runsUsing(set.name()).anyMatch(run -> needsPool(run, set.name()))) {
      return Step.rejected(
          ErrorCode.POOL_IN_USE,
          "unfinished tasks use pool "
              + Quoting.quote(set.name())
              + "; wait for their runs, or cancel them");
    }
    boolean adds = !pools.has(set.name());
    if (adds
        && !hasRoom(step.state(), set.name(), StateKind.POOLS, pools.size(), Pools.COUNT_MAX)) {
      return Step.rejected(
          ErrorCode.TOO_MANY_POOLS,
          "the cluster has " + Pools.COUNT_MAX + " pools; delete unused ones");
    }
    Optional<String> full =
        step.state().budget().rejection(set.name(), adds ? ENTRY_BYTES : 0, Purpose.REQUEST);
    if (full.isPresent()) {
      return Step.rejected(Reason.CODED, full.get());
    }
    step.emit(new QueueEvent.PoolConfigured(set.name(), set.slots()));
    return step.accepted();
  }

  private static boolean hasRoom(QueueView state, String name, StateKind kind, int count, int max) {
    return !state.rules().limits().isFull(state.budget(), name, kind, count, max);
  }

  private static boolean needsPool(Run run, String pool) {
    return IntStream.range(0, run.tasks().size())
        .anyMatch(
            task ->
                !run.task(task).state().terminal()
                    && run.taskSpec(task).get(TaskOption.POOL).name().equals(pool));
  }

  static Decision expireOutput(Step<? extends QueueView> step, StoredOutput.Expiry expiry) {
    step.emit(new QueueEvent.OutputExpired(expiry));
    return step.accepted();
  }

  static Decision register(Step<? extends QueueView> step, QueueCommand.RegisterWorker worker) {
    if (!step.state().registered(worker)) {
      step.emit(new QueueEvent.WorkerRegistered(worker.worker(), worker.slots(), worker.labels()));
      if (!step.state().registered(worker)) {
        step.emit(new QueueEvent.CapacityChanged(worker.worker(), worker.capacity()));
      }
    }
    return step.accepted();
  }

  static Decision capabilities(
      Step<? extends QueueView> step, QueueCommand.ReportCapabilities report) {
    if (step.state().worker(report.worker()).isEmpty()) {
      return Step.rejected(Reason.UNKNOWN_WORKER, report.worker().value());
    }
    step.emit(new QueueEvent.CapabilitiesChanged(report.worker(), report.capabilities()));
    return step.accepted();
  }

  static Decision forget(Step<? extends QueueView> step, WorkerId server) {
    // Keep the heap size of a registered worker, because it is reported only on registration.
    if (step.state().worker(server).isEmpty()) {
      step.emit(new QueueEvent.ServerForgotten(server.value()));
    }
    return step.accepted();
  }

  static Decision setLease(Step<? extends QueueView> step, long leaseMs) {
    return change(step, step.state().readyQueues().policy().withLeaseMs(leaseMs));
  }

  static Decision change(Step<? extends QueueView> step, WorkerPolicy policy) {
    if (!policy.equals(step.state().readyQueues().policy())) {
      step.emit(new QueueEvent.PolicyChanged(policy));
    }
    return step.accepted();
  }
}
