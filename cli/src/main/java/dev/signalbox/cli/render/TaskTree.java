package dev.signalbox.cli.render;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Lays out tasks as a tree, with each task below its deepest dependency. */
final class TaskTree {
  /**
   * A task's line.
   *
   * @param label the task's name, prefixed with the tree's branches
   * @param also the task's other dependencies, without transitive ones
   */
  record Line(String task, String label, List<String> also) {}

  /** A task that would be indented further begins a new tree, so that lines stay short. */
  private static final int LEVELS_MAX = 16;

  private final Map<String, Set<String>> needs = new LinkedHashMap<>();
  private final Map<String, Integer> depths = new HashMap<>();
  private final Map<String, List<String>> children = new LinkedHashMap<>();
  private final Deque<String> roots = new ArrayDeque<>();
  private final List<Line> lines = new ArrayList<>();

  private TaskTree(Map<String, List<String>> needs) {
    needs.forEach((task, names) -> this.needs.put(task, new LinkedHashSet<>(names)));
  }

  /** Returns the lines in display order. The dependencies must have no cycle. */
  static List<Line> of(Map<String, List<String>> needs) {
    TaskTree tree = new TaskTree(needs);
    needs.keySet().forEach(tree::measure);
    for (String task : needs.keySet()) {
      tree.children.computeIfAbsent(tree.parent(task), parent -> new ArrayList<>()).add(task);
    }
    for (String first : tree.children.getOrDefault("", List.of())) {
      tree.roots.add(first);
      while (!tree.roots.isEmpty()) {
        tree.add(tree.roots.remove(), "", "", 0);
      }
    }
    return tree.lines;
  }

  /** Computes the task's depth iteratively, because a long chain would overflow the stack. */
  private void measure(String start) {
    Deque<String> stack = new ArrayDeque<>(List.of(start));
    while (!stack.isEmpty()) {
      String task = stack.element();
      if (depths.containsKey(task)) {
        stack.pop();
      } else if (depths.keySet().containsAll(needs(task))) {
        depths.put(task, needs(task).stream().mapToInt(this::depth).max().orElse(-1) + 1);
      } else {
        needs(task).forEach(stack::push);
      }
    }
  }

  private int depth(String task) {
    return depths.getOrDefault(task, 0);
  }

  /** Returns the task's deepest dependency, or an empty string if it has none. */
  private String parent(String task) {
    String parent = "";
    int deepest = -1;
    for (String need : needs(task)) {
      if (depth(need) >= deepest) {
        parent = need;
        deepest = depth(need);
      }
    }
    return parent;
  }

  private Set<String> needs(String task) {
    return needs.getOrDefault(task, Set.of());
  }

  private void add(String task, String branch, String below, int level) {
    Set<String> also = new LinkedHashSet<>(needs(task));
    needs(task).forEach(need -> also.removeAll(needs(need)));
    if (level > 0) {
      also.remove(parent(task));
    }
    lines.add(new Line(task, branch + task, List.copyOf(also)));
    List<String> next = children.getOrDefault(task, List.of());
    if (level + 1 == LEVELS_MAX) {
      roots.addAll(next);
      return;
    }
    for (int i = 0; i < next.size(); i++) {
      boolean last = i == next.size() - 1;
      add(next.get(i), below + (last ? "└─ " : "├─ "), below + (last ? "   " : "│  "), level + 1);
    }
  }
}
