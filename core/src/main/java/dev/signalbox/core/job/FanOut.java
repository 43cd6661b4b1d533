package dev.signalbox.core.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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

  /** The text around an item could complete a word at its end. */
  private static final Pattern REFERENCE_START =
      Pattern.compile(
          "\\$\\{\\s*+(?:[\\w-]*+\\z|each\\b"
              + "|(?:params|vars|tasks|run|self|state|secrets|(?:secret|identity)-files|identity)\\.)");

  public FanOut {
    items = Bounds.copy(items);
  }

  public static FanOut over(String reference, int atMost) {
    return new FanOut(reference, List.of(), atMost, "");
  }

  public static FanOut of(List<String> items, int atMost) {
    return new FanOut("", items, atMost, "");
  }

  /** Items are inserted before references are replaced, so such an item must be opaque. */
  public static boolean mayStartReference(String item) {
    return REFERENCE_START.matcher(item).find();
  }

  public FanOut withAtMost(int other) {
    return new FanOut(over, items, other, of);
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

  /** Creates one task per item. {@code take} reserves a name, unless another task has it. */
  public static List<TaskSpec> tasks(TaskSpec task, List<String> items, Predicate<String> take) {
    List<TaskSpec> expanded = new ArrayList<>(items.size());
    TaskSpec later = TaskDisplay.withoutDescriptions(task);
    for (String item : items) {
      String name = task.name() + "." + item;
      for (int number = expanded.size() + 1; !Bounds.isName(name) || !take.test(name); number++) {
        name = task.name() + "." + number;
      }
      expanded.add(withItem((expanded.isEmpty() ? task : later).withName(name), item));
    }
    return expanded;
  }

  public static TaskSpec withItem(TaskSpec task, String item) {
    String inserted = task.get(TaskOption.OPAQUE_ITEM) ? ITEM : item;
    TaskSpec copy = task.mapTexts(text -> text.replace(ITEM, inserted));
    copy = task.get(TaskOption.EXPRESSIONS) ? copy.with(TaskOption.ITEM, List.of(item)) : copy;
    if (task.get(TaskOption.DATASET_KEY).equals(ITEM)) {
      copy = copy.with(TaskOption.DATASET_KEY, item);
    }
    if (task.action() instanceof Action.JobCall || task.action() instanceof Action.Wait) {
      return copy;
    }
    Map<String, String> env = new TreeMap<>(copy.env());
    env.putIfAbsent(VARIABLE, inserted);
    return copy.withEnv(env);
  }

  /** The item that the task gets in {@link #VARIABLE}, or null. */
  public static @Nullable String variableOf(TaskSpec task) {
    String text = task.env().get(VARIABLE);
    return text != null && task.get(TaskOption.OPAQUE_ITEM)
        ? task.get(TaskOption.ITEM).getFirst()
        : text;
  }
}
