package dev.signalbox.core.job;

import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A job's tasks in declaration order, with indexes of their names and dependencies. The indexes are
 * cached, because runs with ten thousand tasks query them at every step.
 */
public final class TaskGraph extends AbstractList<TaskSpec> implements RandomAccess {
  private final List<TaskSpec> tasks;

  /** Built lazily, because most jobs have one task. Racing threads build equal values. */
  private volatile @Nullable Lookup lookup;

  private TaskGraph(List<TaskSpec> tasks) {
    this.tasks = tasks;
  }

  /** {@code places} maps names to task indexes, by which {@code dependents} is indexed. */
  private record Lookup(
      Map<String, Integer> places,
      List<List<Integer>> dependents,
      Map<String, List<Integer>> readers,
      boolean hasTeardowns,
      boolean hasArtifacts) {}

  public static TaskGraph of(List<TaskSpec> tasks) {
    return tasks instanceof TaskGraph graph ? graph : new TaskGraph(List.copyOf(tasks));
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
    return lookup().places().getOrDefault(name, -1);
  }

  /** The indexes of the task's direct dependents, in order. */
  public List<Integer> dependents(int place) {
    return tasks.size() == 1 ? List.of() : lookup().dependents().get(place);
  }

  /** The indexes of the tasks that may read this task's outputs, possibly with duplicates. */
  public List<Integer> readers(int place) {
    List<Integer> others = tasks.size() == 1 ? null : lookup().readers().get(get(place).name());
    return others == null
        ? dependents(place)
        : Stream.concat(dependents(place).stream(), others.stream()).toList();
  }

  public List<Integer> needs(int place) {
    return get(place).needs().stream().map(this::place).filter(need -> need >= 0).toList();
  }

  /** The tasks that this one depends on, directly or not. */
  public BitSet upstream(int place) {
    return reachable(place, this::needs);
  }

  public BitSet downstream(int place) {
    return reachable(place, this::dependents);
  }

  private static BitSet reachable(int start, IntFunction<List<Integer>> next) {
    BitSet found = new BitSet();
    Deque<Integer> open = new ArrayDeque<>(next.apply(start));
    while (!open.isEmpty()) {
      int task = open.remove();
      if (!found.get(task)) {
        found.set(task);
        open.addAll(next.apply(task));
      }
    }
    return found;
  }

  public boolean hasTeardowns() {
    return tasks.size() > 1 && lookup().hasTeardowns();
  }

  /** Whether any task declares or has inherited artifacts. */
  public boolean hasArtifacts() {
    return tasks.size() == 1 ? hasArtifacts(tasks.getFirst()) : lookup().hasArtifacts();
  }

  private static boolean hasArtifacts(TaskSpec task) {
    return !task.files().artifacts().isEmpty() || !task.files().inherited().isEmpty();
  }

  private Lookup lookup() {
    Lookup cached = lookup;
    if (cached == null) {
      cached = buildLookup();
      lookup = cached;
    }
    return cached;
  }

  private Lookup buildLookup() {
    Map<String, Integer> places = LinkedHashMap.newLinkedHashMap(tasks.size());
    Map<String, List<Integer>> readers = new TreeMap<>();
    List<List<Integer>> dependents = new ArrayList<>(tasks.size());
    for (int place = 0; place < tasks.size(); place++) {
      places.putIfAbsent(tasks.get(place).name(), place);
      dependents.add(new ArrayList<>(0));
      for (String source : get(place).get(TaskOption.READS)) {
        readers.computeIfAbsent(get(place).sibling(source), _ -> new ArrayList<>()).add(place);
      }
    }
    for (int place = 0; place < tasks.size(); place++) {
      for (String need : tasks.get(place).needs()) {
        Integer needed = places.get(need);
        if (needed != null) {
          dependents.get(needed).add(place);
        }
      }
    }
    return new Lookup(
        places,
        dependents,
        readers,
        tasks.stream().anyMatch(task -> !task.get(TaskOption.TEARS_DOWN).isEmpty()),
        tasks.stream().anyMatch(TaskGraph::hasArtifacts));
  }
}
