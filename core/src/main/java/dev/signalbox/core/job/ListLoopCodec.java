package dev.signalbox.core.job;

import java.util.List;

/**
 * Stores which loop over a literal list a task belongs to. The parser expands such loops, and
 * releases up to 0.4.0 stored only the item task's name and environment variable. To keep the
 * encoding unchanged, the loop is still inferred from those. {@link TaskOption#LIST_LOOP} is stored
 * only where the inference would be wrong.
 */
final class ListLoopCodec {
  private ListLoopCodec() {}

  static String read(TaskSpec task) {
    List<String> stored = task.get(TaskOption.LIST_LOOP);
    return stored.isEmpty() ? implied(task) : stored.getFirst();
  }

  static TaskSpec write(TaskSpec task, String loop) {
    return task.with(TaskOption.LIST_LOOP, loop.equals(implied(task)) ? List.of() : List.of(loop));
  }

  private static String implied(TaskSpec task) {
    String name = task.name();
    String item = task.env().get(FanOut.VARIABLE);
    if (task.fanOut().isOfItem()) {
      return "";
    }
    if (item != null) {
      int dot =
          name.endsWith("." + item) ? name.length() - item.length() - 1 : name.lastIndexOf('.');
      return name.substring(0, Math.max(0, dot));
    }
    // Job calls and waits have no environment variable with the loop item. So assume that the name
    // is LOOP.ITEM, and cut it at the first dot after any nested job's prefix.
    return task.action() instanceof Action.JobCall || task.action() instanceof Action.Wait
        ? name.substring(0, Math.max(0, name.indexOf('.', task.parent().length() + 1)))
        : "";
  }
}
