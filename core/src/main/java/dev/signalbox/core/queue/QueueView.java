package dev.signalbox.core.queue;

import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.registry.RegistryView;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.WorkerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The part of the state that this package reads. */
public interface QueueView extends RegistryView {
  ReadyQueues readyQueues();

  PlacementRules placementRules();

  /** Whether a live run is in the queue. Unlike the queue's counts, this includes held runs. */
  boolean hasRunsIn(String queue);

  /** The live runs with a task that names the pool, also if that task has ended. */
  Stream<Run> runsUsing(String pool);

  /** Whether an unfinished backfill names the queue. */
  boolean hasBackfillIn(String queue);

  /** The queues as they are now, by name. Later changes leave the collection alone. */
  default Collection<RunQueue> queues() {
    return readyQueues().queues();
  }

  default Optional<RunQueue> queue(String name) {
    return readyQueues().queue(name);
  }

  default Collection<WorkerSlots> workers() {
    return readyQueues().workers();
  }

  default Optional<WorkerSlots> worker(WorkerId id) {
    return readyQueues().worker(id);
  }

  /** Whether the worker is registered with these slots, labels and capacity. */
  default boolean registered(QueueCommand.RegisterWorker worker) {
    return worker(worker.worker())
        .filter(known -> known.offers(worker.slots(), worker.labels()))
        .filter(known -> known.capacity().equals(worker.capacity()))
        .isPresent();
  }

  /** Whether runs may wait in this queue. May be called by any thread. */
  @Override
  default boolean hasQueue(String name) {
    return queue(name).filter(queue -> queue.concurrency() > 0).isPresent();
  }

  /** The outstanding start and stop instructions for one worker's live attempts. */
  default List<Effect> dueEffects(WorkerId id) {
    List<Effect> effects = new ArrayList<>();
    worker(id).stream()
        .flatMap(worker -> worker.held().stream())
        .forEach(ref -> effects.addAll(Effect.due(run(ref), ref.task())));
    return effects;
  }
}
