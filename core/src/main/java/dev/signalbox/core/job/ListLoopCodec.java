package dev.signalbox.core.job;

import java.util.List;

/**
 * Stores which loop over a plain list a task is an item of. The parser expands such a loop, and
 * releases up to 0.4.0 stored only the item's name and its environment variable. Those still imply
 * the loop, so that the bytes stay the same; {@link TaskOption#LIST_LOOP} is stored where they
 * would imply a wrong one.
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
    // These kinds have no environment, so the loop's name ends at the first dot of their own name.
    return task.action() instanceof Action.JobCall || task.action() instanceof Action.Wait
        ? name.substring(0, Math.max(0, name.indexOf('.', task.parent().length() + 1)))
        : "";
  }
}
