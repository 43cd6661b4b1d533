package dev.signalbox.core.queue;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.TaskResources;
import dev.signalbox.core.run.WorkerId;
import java.util.List;
import java.util.TreeMap;

/** Tracks the active namespaces and their fair shares of queues and workers. */
public final class Namespaces {
  /** A pseudo queue name for the fair share of all worker slots. */
  private static final String SLOTS = "";

  private ByName<NamespaceLoad> loads = ByName.empty();

  /** The fair-share usage of each queue. */
  private final TreeMap<String, Shares> shares = new TreeMap<>();

  /** The namespaces with live runs or a custom weight. Later changes leave the result alone. */
  public ByName<NamespaceLoad> all() {
    return loads;
  }

  public int weight(String name) {
    return load(name).weight();
  }

  public void weigh(String name, int weight) {
    NamespaceLoad load = load(name);
    put(new NamespaceLoad(name, weight, load.running(), load.waiting()));
  }

  void count(Run run, int change) {
    put(
        load(FullName.namespace(run.spec().name()))
            .counted(run.state() == RunState.QUEUED, change));
  }

  private NamespaceLoad load(String name) {
    return loads.getOrDefault(name, NamespaceLoad.idle(name));
  }

  private void put(NamespaceLoad load) {
    loads = loads.with(load.name(), load.isUsual() ? null : load);
  }

  long aheadAtSlots(String namespace) {
    return ahead(SLOTS, namespace);
  }

  /**
   * The namespace's fair-share usage of the worker's resources, scaled by its weight. The namespace
   * with the lowest usage gets the worker first.
   */
  long aheadAt(WorkerId worker, String namespace) {
    return ahead(keyOf(worker), namespace);
  }

  /** A worker's key in {@code shares}. It cannot collide, because queue names have no spaces. */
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

  /** Charges the namespace's fair share if the pending event starts a run or takes a slot. */
  public void chargeFairShare(RunEvent event, Run run) {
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

  /** A copy for a snapshot. Like a round of placement, it copies the fair-share usage. */
  public Namespaces frozen() {
    Namespaces copy = new Namespaces();
    copy.loads = loads;
    shares.forEach((queue, usage) -> copy.shares.put(queue, usage.copy()));
    return copy;
  }

  /** Returns an action that restores the current fair-share usage. */
  public Runnable saveShares() {
    TreeMap<String, Shares> saved = new TreeMap<>(shares);
    saved.replaceAll((_, usage) -> usage.copy());
    return () -> {
      shares.clear();
      shares.putAll(saved);
    };
  }

  private void taken(String queue, Run run) {
    if (loads.size() < 2) {
      // No other namespace competes, so there is nothing to track.
      shares.clear();
      return;
    }
    String name = FullName.namespace(run.spec().name());
    shares.computeIfAbsent(queue, any -> new Shares()).taken(name, weight(name));
  }

  /** Drops the fair-share usage of a deleted queue. */
  void forget(String queue) {
    shares.remove(queue);
  }

  /** Whether all of this state can be derived from the live runs. */
  public boolean isPlain() {
    return shares.isEmpty() && weighted().isEmpty();
  }

  private List<NamespaceLoad> weighted() {
    return loads.values().filter(load -> load.weight() != NamespaceLoad.WEIGHT_DEFAULT).toList();
  }

  public void write(ByteWriter out) {
    List<NamespaceLoad> weighted = weighted();
    out.varint(weighted.size());
    weighted.forEach(load -> out.string(load.name()).varint(load.weight()));
    out.varint(shares.size());
    shares.forEach(
        (queue, of) -> {
          out.string(queue).varint(of.all().size());
          of.all().forEach((name, far) -> out.string(name).varint(far));
        });
  }

  public void read(ByteReader in) {
    for (int count = in.count(in.remaining()); count > 0; count--) {
      weigh(in.string(), in.count(NamespaceLoad.WEIGHT_MAX));
    }
    for (int count = in.count(in.remaining()); count > 0; count--) {
      Shares of = shares.computeIfAbsent(in.string(), any -> new Shares());
      for (int names = in.count(in.remaining()); names > 0; names--) {
        of.restore(in.string(), in.varint());
      }
    }
  }
}
