package dev.signalbox.core.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A for-each loop. The task is expanded into one task per item, and then represents them all.
 *
 * @param over the source of the items: {@code params.NAME}, or {@code tasks.TASK.NAME} for a task
 *     output; empty if {@code items} lists them
 * @param items the literal items
 * @param atMost the maximum number of concurrent item tasks; 0 is unlimited
 * @param of after expansion, the loop task's name; set on the item tasks and on the loop task
 */
public record FanOut(String over, List<String> items, int atMost, String of) {
  /** No loop: the task runs once. */
  public static final FanOut NONE = new FanOut("", List.of(), 0, "");

  /** The environment variable with a task's item. */
  public static final String VARIABLE = "SIGNALBOX_EACH";

  /** The placeholder that is replaced with the task's item. */
  public static final String ITEM = "${each}";

  public FanOut {
    items = Bounds.copy(items);
  }

  public static FanOut over(String reference, int atMost) {
    return new FanOut(reference, List.of(), atMost, "");
  }

  public static FanOut of(List<String> items, int atMost) {
    return new FanOut("", items, atMost, "");
  }

  public boolean isNone() {
    return equals(NONE);
  }

  /** Whether this is a loop that has not been expanded yet. */
  public boolean isDue() {
    return of.isEmpty() && !isNone();
  }

  /** Whether the task is an item of an expanded loop, or that loop's own task. */
  public boolean isOfItem() {
    return !of.isEmpty();
  }

  /** Whether the named task is the expanded loop's own task, and not one of its items. */
  public boolean standsForOthers(String task) {
    return of.equals(task);
  }

  /** Creates one task per item, and adds the new names to those that are {@code taken}. */
  public static List<TaskSpec> tasks(TaskSpec task, List<String> items, Set<String> taken) {
    List<TaskSpec> expanded = new ArrayList<>(items.size());
    for (String item : items) {
      String name = task.name() + "." + item;
      for (int number = expanded.size() + 1; !Bounds.isName(name) || !taken.add(name); number++) {
        name = task.name() + "." + number;
      }
      TaskSpec copy = task(task, name, item);
      expanded.add(
          task.get(TaskOption.EXPRESSIONS) ? copy.with(TaskOption.ITEM, List.of(item)) : copy);
    }
    return expanded;
  }

  private static TaskSpec task(TaskSpec task, String name, String item) {
    TaskSpec copy = task.withName(name).mapTexts(text -> text.replace(ITEM, item));
    if (task.action() instanceof Action.JobCall || task.action() instanceof Action.Wait) {
      return copy;
    }
    Map<String, String> env = new TreeMap<>(copy.env());
    env.putIfAbsent(VARIABLE, item);
    return copy.withEnv(env);
  }
}
