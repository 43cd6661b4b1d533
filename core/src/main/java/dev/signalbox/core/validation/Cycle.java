package dev.signalbox.core.validation;

import dev.signalbox.core.job.TaskSpec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds dependency cycles among tasks or jobs. */
public final class Cycle {
  private Cycle() {}

  public static Optional<List<String>> find(List<TaskSpec> tasks) {
    Map<String, List<String>> needs = new LinkedHashMap<>();
    tasks.forEach(task -> needs.put(task.name(), task.needs()));
    return find(needs);
  }

  /**
   * Returns a cycle in which each name depends on the next, and the first is repeated at the end.
   *
   * @param needs the dependencies by name; a dependency without an entry counts as satisfied
   */
  public static Optional<List<String>> find(Map<String, List<String>> needs) {
    Set<String> stuck = stuck(needs);
    if (stuck.isEmpty()) {
      return Optional.empty();
    }
    // Every stuck name depends on another stuck name, so this walk must reach a cycle.
    Set<String> path = new LinkedHashSet<>();
    String name = stuck.iterator().next();
    while (path.add(name)) {
      name =
          needs.getOrDefault(name, List.of()).stream()
              .filter(stuck::contains)
              .findFirst()
              .orElseThrow();
    }
    List<String> cycle = new ArrayList<>(path);
    cycle = new ArrayList<>(cycle.subList(cycle.indexOf(name), cycle.size()));
    cycle.add(name);
    return Optional.of(cycle);
  }

  /** The names that a topological sort cannot remove. */
  private static Set<String> stuck(Map<String, List<String>> needs) {
    Map<String, Integer> open = new LinkedHashMap<>();
    Map<String, List<String>> followers = new LinkedHashMap<>();
    ArrayDeque<String> free = new ArrayDeque<>();
    needs.forEach(
        (name, all) -> {
          int count = 0;
          for (String need : all) {
            if (needs.containsKey(need)) {
              followers.computeIfAbsent(need, any -> new ArrayList<>()).add(name);
              count++;
            }
          }
          open.put(name, count);
          if (count == 0) {
            free.add(name);
          }
        });
    while (!free.isEmpty()) {
      String name = free.remove();
      open.remove(name);
      for (String follower : followers.getOrDefault(name, List.of())) {
        if (open.merge(follower, -1, Integer::sum) == 0) {
          free.add(follower);
        }
      }
    }
    return open.keySet();
  }
}
