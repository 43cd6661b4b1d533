package dev.signalbox.core.state;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.queue.NamespaceLine;
import dev.signalbox.core.queue.Namespaces;
import dev.signalbox.core.queue.Pools;
import dev.signalbox.core.queue.QueueLine;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.state.Decision.Reason;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.validation.DefaultEngines;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Which queues there are, and how many of their runs may go on at a time. */
final class QueueCommands {
  /** A choice of what runs next looks at each queue in which something waits. */
  static final int QUEUES_MAX = 10_000;

  /** Of namespaces that want something or weigh more than others. */
  static final int WEIGHTS_MAX = 10_000;

  private QueueCommands() {}

  static Decision configure(Step step, String name, int concurrency) {
    Optional<QueueLine> now = step.state.queue(name);
    if (now.filter(queue -> queue.own() || queue.concurrency() == concurrency).isEmpty()) {
      step.emit(new Event.QueueConfigured(name, concurrency, false));
    }
    return step.accepted();
  }

  static Decision configure(Step step, DefaultEngines engines) {
    if (!step.state.lines().engines().equals(engines)) {
      step.emit(new Event.EnginesConfigured(engines));
    }
    return step.accepted();
  }

  static Decision weigh(Step step, String namespace, int weight) {
    Namespaces namespaces = step.state.lines().namespaces();
    if (weight != NamespaceLine.WEIGHT_DEFAULT && namespaces.all().size() >= WEIGHTS_MAX) {
      return Step.rejected(Reason.TOO_MANY_NAMESPACES, Integer.toString(WEIGHTS_MAX));
    }
    if (namespaces.weight(namespace) != weight) {
      step.emit(new Event.NamespaceWeighed(namespace, weight));
    }
    return step.accepted();
  }

  static Decision set(Step step, String name, int concurrency) {
    State state = step.state;
    Optional<QueueLine> now = state.queue(name);
    if (concurrency == 0) {
      if (!state.hasQueue(name)) {
        return Step.rejected(Reason.UNKNOWN_QUEUE, name);
      }
      if (state.runs().values().stream().anyMatch(run -> run.spec().queue().equals(name))) {
        return Step.rejected(Reason.QUEUE_USED, name);
      }
    } else if (!state.hasQueue(name) && state.queues().size() >= QUEUES_MAX) {
      return Step.rejected(Reason.TOO_MANY_QUEUES, Integer.toString(QUEUES_MAX));
    }
    boolean own = concurrency > 0;
    if (now.filter(q -> q.own() == own && q.concurrency() == concurrency).isEmpty()) {
      step.emit(new Event.QueueConfigured(name, concurrency, own));
    }
    return step.accepted();
  }

  static Decision setPool(Step step, Command.SetPool set) {
    Map<String, Integer> pools = step.state.lines().pools().sizes();
    if (set.slots() < 0 && !pools.containsKey(set.name())) {
      return Step.rejected(
          ErrorCode.POOL_NOT_FOUND, "pool " + Quoting.quote(set.name()) + " does not exist");
    }
    if (set.slots() < 0
        && step.state.runs().values().stream().anyMatch(run -> needsPool(run, set.name()))) {
      return Step.rejected(
          ErrorCode.POOL_IN_USE,
          "unfinished tasks use pool "
              + Quoting.quote(set.name())
              + "; wait for their runs, or cancel them");
    }
    if (!pools.containsKey(set.name()) && pools.size() >= Pools.COUNT_MAX) {
      return Step.rejected(
          ErrorCode.TOO_MANY_POOLS,
          "the cluster has " + Pools.COUNT_MAX + " pools; delete unused ones");
    }
    step.emit(new Event.PoolConfigured(set.name(), set.slots()));
    return step.accepted();
  }

  private static boolean needsPool(Run run, String pool) {
    return IntStream.range(0, run.tasks().size())
        .anyMatch(
            task ->
                !run.task(task).state().terminal()
                    && run.taskSpec(task).get(TaskOption.POOL).name().equals(pool));
  }
}
