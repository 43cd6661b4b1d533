package dev.signalbox.core.queue;

import dev.signalbox.core.job.Resources;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.run.WorkerId;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeSet;

/** A registered worker with its labels, slots and live attempts. */
public final class WorkerSlots {
  private final WorkerId id;
  private final TreeSet<TaskRef> held = new TreeSet<>();
  private final TreeSet<TaskRef> inSlots = new TreeSet<>();
  private volatile Resources used = Resources.NONE;
  private long gpusHeld;
  private volatile int slots;
  private volatile SortedSet<String> labels = Collections.emptySortedSet();
  private volatile Capabilities capabilities = Capabilities.NONE;
  private volatile Capacity capacity = Capacity.NONE;

  WorkerSlots(WorkerId id) {
    this.id = id;
  }

  public WorkerId id() {
    return id;
  }

  public int slots() {
    return slots;
  }

  /** The worker's configured and implicit labels. */
  public SortedSet<String> labels() {
    return labels;
  }

  /** The capabilities that the worker last reported. */
  public Capabilities capabilities() {
    return capabilities;
  }

  void capabilities(Capabilities reported) {
    capabilities = reported;
  }

  public Capacity capacity() {
    return capacity;
  }

  void capacity(Capacity offered) {
    capacity = offered;
  }

  /** The total resources that the worker's live attempts request. */
  public Resources used() {
    return used;
  }

  public long free(String resource) {
    return capacity.resources().get(resource) - used.get(resource);
  }

  /** Whether the requested resources are free now. */
  public boolean fits(Resources asked) {
    return asked.isEmpty()
        || asked.amounts().keySet().stream().allMatch(name -> asked.get(name) <= free(name));
  }

  /** Whether the request would fit if the worker were idle. Thread-safe. */
  boolean isLargeEnough(Resources asked) {
    Resources all = capacity.resources();
    return asked.amounts().keySet().stream().allMatch(name -> asked.get(name) <= all.get(name));
  }

  /** A bit mask of the first {@code count} free GPUs. */
  public long freeGpus(long count) {
    long chosen = 0;
    for (int i = 0; i < Math.min(count, Resources.GPUS_MAX); i++) {
      chosen |= Long.lowestOneBit(~(gpusHeld | chosen));
    }
    return chosen;
  }

  /** Whether the worker is registered with exactly these slots and labels. */
  public boolean offers(int count, List<String> given) {
    return slots == count && labels.equals(labelsOf(id, given));
  }

  public int free() {
    return Math.max(0, slots - taken());
  }

  /** The number of slots in use. */
  public int taken() {
    return inSlots.size();
  }

  /** The tasks whose attempts hold a slot. */
  public NavigableSet<TaskRef> inSlots() {
    return Collections.unmodifiableNavigableSet(inSlots);
  }

  /** The tasks with a live attempt on this worker. */
  public NavigableSet<TaskRef> held() {
    return Collections.unmodifiableNavigableSet(held);
  }

  void offer(int count, List<String> given) {
    slots = count;
    labels = labelsOf(id, given);
  }

  /** The given labels and the implicit ones. */
  public static SortedSet<String> labelsOf(WorkerId id, List<String> given) {
    TreeSet<String> all = new TreeSet<>(given);
    all.addAll(Labels.of(id));
    return Collections.unmodifiableSortedSet(all);
  }

  void hold(TaskRef ref, Requirements asked, long gpus) {
    if (held.add(ref) && asked.slot()) {
      inSlots.add(ref);
      used = used.plus(asked.onWorker(), 1);
      gpusHeld |= gpus;
    }
  }

  void release(TaskRef ref, Requirements asked, long gpus) {
    if (held.remove(ref) && asked.slot()) {
      inSlots.remove(ref);
      used = used.plus(asked.onWorker(), -1);
      gpusHeld &= ~gpus;
    }
  }
}
