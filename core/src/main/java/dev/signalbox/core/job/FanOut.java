package dev.signalbox.core.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Says that a task is to run for each of several items: many tasks are made of it, and it stands
 * for them all.
 *
 * @param over whose items they are: {@code params.NAME}, or {@code tasks.TASK.NAME} for what an
 *     earlier task has handed on; empty if they are {@code items}
 * @param items as they were written
 * @param atMost so many of its tasks are under way at a time; 0 is any number
 * @param of once it is carried out, the name of the task that all of them were made of: that one
 *     has it, too
 */
public record FanOut(String over, List<String> items, int atMost, String of) {
  /** Of a task that runs once. */
  public static final FanOut NONE = new FanOut("", List.of(), 0, "");

  /** The environment variable with a task's item. */
  public static final String VARIABLE = "SIGNALBOX_EACH";

  /** In the place of this a task finds its item. */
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

  /** Whether the task's tasks are still to be made. */
  public boolean isDue() {
    return of.isEmpty() && !isNone();
  }

  /** Whether the task is one of those that were made, or stands for them. */
  public boolean isOfItem() {
    return !of.isEmpty();
  }

  /** Whether a task of this name stands for those that were made of it. */
  public boolean standsForOthers(String task) {
    return of.equals(task);
  }

  /**
   * The tasks for the items.
   *
   * @param taken the names that there are; those that are made are added
   */
  public static List<TaskSpec> tasks(TaskSpec task, List<String> items, Set<String> taken) {
    List<TaskSpec> made = new ArrayList<>(items.size());
    for (String item : items) {
      String name = task.name() + "." + item;
      for (int number = made.size() + 1; !Bounds.isName(name) || !taken.add(name); number++) {
        name = task.name() + "." + number;
      }
      TaskSpec copy = task(task, name, item);
      made.add(task.get(TaskOption.EXPRESSIONS) ? copy.with(TaskOption.ITEM, List.of(item)) : copy);
    }
    return made;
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
