package dev.signalbox.core.queue;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.TaskResources;
import dev.signalbox.core.run.WorkerId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

/** Namespaces that want something, and whose turn it is. */
public final class Namespaces {
  /** In place of a queue's name: the slots of all workers. */
  private static final String SLOTS = "";

  private final TreeMap<String, NamespaceLine> lines = new TreeMap<>();

  /** By queue, who has had how much of it. */
  private final TreeMap<String, Shares> shares = new TreeMap<>();

  /** Those whose runs are live, or which have a weight of their own, by name. */
  public Collection<NamespaceLine> all() {
    return Collections.unmodifiableCollection(lines.values());
  }

  public int weight(String name) {
    NamespaceLine line = lines.get(name);
    return line == null ? NamespaceLine.WEIGHT_DEFAULT : line.weight();
  }

  public void weigh(String name, int weight) {
    NamespaceLine line = lines.computeIfAbsent(name, NamespaceLine::new);
    line.weight(weight);
    dropIfUsual(line);
  }

  /** One more live run in its state, or one less. */
  void count(Run run, int change) {
    String name = FullName.namespace(run.spec().name());
    NamespaceLine line = lines.computeIfAbsent(name, NamespaceLine::new);
    line.count(run.state() == RunState.QUEUED, change);
    dropIfUsual(line);
  }

  private void dropIfUsual(NamespaceLine line) {
    if (line.isUsual()) {
      lines.remove(line.name());
    }
  }

  // ---- turns ---------------------------------------------------------------------------------

  long aheadAtSlots(String namespace) {
    return ahead(SLOTS, namespace);
  }

  /** The order in which namespaces get the resources of one worker. */
  long aheadAt(WorkerId worker, String namespace) {
    return ahead(keyOf(worker), namespace);
  }

  /** No queue has a space in its name. */
  private static String keyOf(WorkerId worker) {
    return "worker " + worker.value();
  }

  void forget(WorkerId worker) {
    forget(keyOf(worker));
  }

  long ahead(String queue, String namespace) {
    Shares of = shares.get(queue);
    return of == null ? 0 : of.ahead(namespace);
  }

  /** Something is about to happen to a run: whoever begins one, or takes a slot, has a turn. */
  public void happens(RunEvent event, Run run) {
    if (event instanceof RunEvent.RunStarted) {
      taken(run.spec().queue(), run);
    } else if (event instanceof RunEvent.AttemptAssigned assigned
        && Requirements.of(run.taskSpec(assigned.task())).slot()) {
      taken(SLOTS, run);
      if (!TaskResources.of(run, assigned.task()).isEmpty()
          && !Requirements.of(run, assigned.task()).onWorker().isEmpty()) {
        taken(keyOf(assigned.worker()), run);
      }
    }
  }

  private void taken(String queue, Run run) {
    if (lines.size() < 2) {
      // Nobody else is there who could be before it.
      shares.clear();
      return;
    }
    String name = FullName.namespace(run.spec().name());
    shares.computeIfAbsent(queue, any -> new Shares()).taken(name, weight(name));
  }

  /** The queue is gone. */
  void forget(String queue) {
    shares.remove(queue);
  }

  // ---- snapshots -----------------------------------------------------------------------------

  /** Whether there is nothing that does not follow from the runs. */
  public boolean isPlain() {
    return shares.isEmpty() && weighted().isEmpty();
  }

  private List<NamespaceLine> weighted() {
    return lines.values().stream()
        .filter(line -> line.weight() != NamespaceLine.WEIGHT_DEFAULT)
        .toList();
  }

  public void write(ByteWriter out) {
    List<NamespaceLine> weighted = weighted();
    out.varint(weighted.size());
    weighted.forEach(line -> out.string(line.name()).varint(line.weight()));
    out.varint(shares.size());
    shares.forEach(
        (queue, of) -> {
          out.string(queue).varint(of.all().size());
          of.all().forEach((name, far) -> out.string(name).varint(far));
        });
  }

  public void read(ByteReader in) {
    for (int count = in.count(in.remaining()); count > 0; count--) {
      weigh(in.string(), in.count(NamespaceLine.WEIGHT_MAX));
    }
    for (int count = in.count(in.remaining()); count > 0; count--) {
      Shares of = shares.computeIfAbsent(in.string(), any -> new Shares());
      for (int names = in.count(in.remaining()); names > 0; names--) {
        of.restore(in.string(), in.varint());
      }
    }
  }
}
