package dev.signalbox.core.state;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.dataset.DatasetSizes;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.run.RunSize;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds what uses up a namespace's memory budget. It scans the state, and needs no lock. */
public final class Holders {
  /** Something that a user can delete to free memory, such as the values a job's tasks store. */
  public record Holder(String name, long bytes, long count) {}

  private final String namespace;
  private final Map<String, Holder> byName = new TreeMap<>();

  private final Runnable checkpoint;

  private Holders(String namespace, Runnable checkpoint) {
    this.checkpoint = checkpoint;
    this.namespace = namespace;
  }

  /**
   * What uses the namespace's memory, largest first. Omits request ids, which have no names, and
   * tokens, which only admins may list.
   */
  public static List<Holder> of(
      State state, String namespace, StateKind kind, Runnable checkpoint) {
    Holders found = new Holders(namespace, checkpoint);
    long count = state.budget().count(namespace, kind);
    if (count > 0) {
      found.scan(state, kind, state.budget().bytes(namespace, kind) / count);
    }
    return found.byName.values().stream()
        .sorted(Comparator.comparingLong(Holder::bytes).reversed())
        .toList();
  }

  private void scan(State state, StateKind kind, long meanBytes) {
    switch (kind) {
      case RUNS -> state.frozenRuns().all().forEach(run -> add(run.spec().name(), RunSize.of(run)));
      case JOBS ->
          state.jobs().inNamespace(namespace).forEach(job -> add(job.name(), job.heapBytes()));
      case TASK_STATE ->
          state.taskStates().all().forEach(each -> add(each.key().job(), each.bytes()));
      case DATASETS ->
          state
              .datasets()
              .after("")
              .forEach(
                  each ->
                      add(
                          each.name(),
                          DatasetSizes.of(each) + state.datasets().parts().bytes(each.name())));
      // Several jobs can share one pending dataset update in memory, so it has no exact size per
      // job. Estimate a job's share as its number of updates times their mean size.
      case PENDING_UPDATES ->
          state
              .datasets()
              .inboxes()
              .filter(inbox -> inbox.size() > 0)
              .forEach(each -> add(each.name(), each.name(), meanBytes * each.size(), each.size()));
      case NOTES ->
          state
              .notes()
              .all()
              .forEach(note -> add(note.job(), note.run().toString(), note.heapBytes(), 1));
      case VALUES ->
          state.values().all().stream()
              .filter(value -> value.kind() != SharedValue.Kind.RETIRED_SECRET)
              .forEach(value -> add(value.name(), value.bytes()));
      case BACKFILLS ->
          state
              .backfills()
              .all()
              .forEach(each -> add(each.job(), each.id(), each.order().bytes(), 1));
      case QUEUES ->
          state.queues().stream()
              .filter(queue -> !queue.name().equals(JobSpec.QUEUE_DEFAULT))
              .forEach(queue -> add(queue.name(), meanBytes));
      case POOLS ->
          state.readyQueues().pools().sizes().names().forEach(pool -> add(pool, meanBytes));
      case TOKENS, REQUEST_IDS -> {}
    }
  }

  private void add(String fullName, long bytes) {
    add(fullName, fullName, bytes, 1);
  }

  private void add(String owner, String name, long bytes, long count) {
    checkpoint.run();
    if (FullName.namespace(owner).equals(namespace)) {
      byName.merge(
          name,
          new Holder(name, bytes, count),
          (a, b) -> new Holder(name, a.bytes() + b.bytes(), a.count() + b.count()));
    }
  }
}
