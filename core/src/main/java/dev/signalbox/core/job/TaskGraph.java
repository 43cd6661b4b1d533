package dev.signalbox.core.job;

import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A job's tasks in declaration order, with indexes of their names and dependencies. The indexes are
 * cached, because runs with ten thousand tasks query them at every step.
 */
public final class TaskGraph extends AbstractList<TaskSpec> implements RandomAccess {
  private final List<TaskSpec> tasks;

  /** Built lazily, because most jobs have one task. Racing threads build equal values. */
  private volatile @Nullable TaskIndex lookup;

  /** Built lazily, like {@link #lookup}. */
  private volatile @Nullable Map<String, List<Integer>> byDatasetKey;

  private volatile @Nullable List<Integer> datasetWaits;

  private TaskGraph(List<TaskSpec> tasks) {
    this.tasks = tasks;
  }

  public static TaskGraph of(List<TaskSpec> tasks) {
    return tasks instanceof TaskGraph graph ? graph : new TaskGraph(List.copyOf(tasks));
  }

  /** A graph of other tasks, which reuses this one's index if few tasks differ. */
  TaskGraph changedTo(List<TaskSpec> others) {
    TaskGraph graph = of(others);
    TaskIndex index = lookup;
    if (index != null && graph.lookup == null) {
      graph.lookup = index.updated(this, graph).orElse(null);
    }
    return graph;
  }

  /** The indexes of the tasks that are not the same objects in the earlier graph. */
  @SuppressWarnings("ReferenceEquality") // Avoids a deep comparison of each task.
  public List<Integer> differencesFrom(TaskGraph earlier) {
    Object[] before = earlier.toArray();
    Object[] after = toArray();
    List<Integer> changed = new ArrayList<>();
    for (int place = 0; place < after.length; place++) {
      if (place >= before.length || before[place] != after[place]) {
        changed.add(place);
      }
    }
    return changed;
  }

  @Override
  public Object[] toArray() {
    return tasks.toArray();
  }

  @Override
  public TaskSpec get(int place) {
    return tasks.get(place);
  }

  @Override
  public int size() {
    return tasks.size();
  }

  /** The index of the named task, or -1. */
  public int place(String name) {
    if (tasks.size() == 1) {
      return tasks.getFirst().name().equals(name) ? 0 : -1;
    }
    return lookup().place(name);
  }

  /** The indexes of the task's direct dependents, in order. */
  public List<Integer> dependents(int place) {
    return tasks.size() == 1 ? List.of() : lookup().dependents(place);
  }

  /** The indexes of the tasks that may read this task's outputs, possibly with duplicates. */
  public List<Integer> readers(int place) {
    List<Integer> others = tasks.size() == 1 ? List.of() : lookup().readers(get(place).name());
    return others.isEmpty()
        ? dependents(place)
        : Stream.concat(dependents(place).stream(), others.stream()).toList();
  }

  public List<Integer> needs(int place) {
    return get(place).needs().stream().map(this::place).filter(need -> need >= 0).toList();
  }

  /** The tasks that this one depends on, directly or not. */
  public BitSet upstream(int place) {
    return reachable(IntStream.of(place), this::needs);
  }

  /** The tasks that are upstream of any of these. */
  public BitSet upstream(BitSet places) {
    return reachable(places.stream(), this::needs);
  }

  public BitSet downstream(int place) {
    return reachable(IntStream.of(place), this::dependents);
  }

  private static BitSet reachable(IntStream starts, IntFunction<List<Integer>> next) {
    BitSet found = new BitSet();
    Deque<Integer> open = new ArrayDeque<>();
    starts.forEach(start -> open.addAll(next.apply(start)));
    while (!open.isEmpty()) {
      int task = open.remove();
      if (!found.get(task)) {
        found.set(task);
        open.addAll(next.apply(task));
      }
    }
    return found;
  }

  /** The task's own dataset key, or that of the nested job that it is in. Empty for none. */
  public String datasetKey(int place) {
    TaskSpec task = get(place);
    String key = task.get(TaskOption.DATASET_KEY);
    if (!key.isEmpty() && !key.equals(FanOut.ITEM)) {
      return Bounds.cut(key, Bounds.NAME_CHARS_MAX);
    }
    return task.parent().isEmpty() ? "" : datasetKey(place(task.parent()));
  }

  /** The indexes of the tasks with this {@link #datasetKey}. */
  public List<Integer> withDatasetKey(String key) {
    Map<String, List<Integer>> index = byDatasetKey;
    if (index == null) {
      index = new TreeMap<>();
      for (int place = 0; place < size(); place++) {
        index.computeIfAbsent(datasetKey(place), _ -> new ArrayList<>(1)).add(place);
      }
      byDatasetKey = index;
    }
    return index.getOrDefault(key, List.of());
  }

  /** The indexes of the tasks that wait for a dataset. */
  public List<Integer> datasetWaits() {
    List<Integer> waits = datasetWaits;
    if (waits == null) {
      waits =
          IntStream.range(0, size())
              .filter(place -> DatasetUse.awaitedBy(get(place)).isPresent())
              .boxed()
              .toList();
      datasetWaits = waits;
    }
    return waits;
  }

  public boolean hasSecretOutputs() {
    return tasks.size() == 1
        ? !tasks.getFirst().get(TaskOption.SECRET_OUTPUTS).isEmpty()
        : lookup().hasSecretOutputs();
  }

  public boolean hasTeardowns() {
    return tasks.size() > 1 && lookup().hasTeardowns();
  }

  /** Whether any task declares or has inherited artifacts. */
  public boolean hasArtifacts() {
    return tasks.size() == 1 ? hasArtifacts(tasks.getFirst()) : lookup().hasArtifacts();
  }

  static boolean hasArtifacts(TaskSpec task) {
    return !task.files().artifacts().isEmpty() || !task.files().inherited().isEmpty();
  }

  /** A lower bound for the size of all tasks, without their options. */
  public long bytes() {
    return lookup().bytes();
  }

  private TaskIndex lookup() {
    TaskIndex cached = lookup;
    if (cached == null) {
      cached = TaskIndex.of(tasks);
      lookup = cached;
    }
    return cached;
  }
}
