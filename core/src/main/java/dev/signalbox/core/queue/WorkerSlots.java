package dev.signalbox.core.queue;

import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.run.WorkerId;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeSet;

/** A worker, its labels, as many attempts as it takes, and those that it holds. */
public final class WorkerSlots {
  private final WorkerId id;
  private final TreeSet<TaskRef> held = new TreeSet<>();
  private int taken;
  // Readers on other threads look at these three.
  private volatile int slots;
  private volatile SortedSet<String> labels = Collections.emptySortedSet();
  private volatile Capabilities capabilities = Capabilities.NONE;

  WorkerSlots(WorkerId id) {
    this.id = id;
  }

  public WorkerId id() {
    return id;
  }

  public int slots() {
    return slots;
  }

  /** Those that it was given, and its own name's. */
  public SortedSet<String> labels() {
    return labels;
  }

  /** What it has last reported. */
  public Capabilities capabilities() {
    return capabilities;
  }

  void capabilities(Capabilities reported) {
    capabilities = reported;
  }

  /** Whether it was registered just so. */
  public boolean offers(int count, List<String> given) {
    return slots == count && labels.equals(all(given));
  }

  public int free() {
    return Math.max(0, slots - taken);
  }

  /** How many of the attempts that it holds take a slot. */
  public int taken() {
    return taken;
  }

  /** The tasks whose live attempts it holds. */
  public NavigableSet<TaskRef> held() {
    return Collections.unmodifiableNavigableSet(held);
  }

  void offer(int count, List<String> given) {
    slots = count;
    labels = all(given);
  }

  private SortedSet<String> all(List<String> given) {
    TreeSet<String> all = new TreeSet<>(given);
    all.addAll(Labels.of(id));
    return Collections.unmodifiableSortedSet(all);
  }

  void hold(TaskRef ref, boolean slot) {
    if (held.add(ref) && slot) {
      taken++;
    }
  }

  void release(TaskRef ref, boolean slot) {
    if (held.remove(ref) && slot) {
      taken--;
    }
  }
}
