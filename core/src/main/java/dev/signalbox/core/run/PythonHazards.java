package dev.signalbox.core.run;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The warnings for a task of a job that was compiled from Python and differs from it. */
final class PythonHazards {
  /** The compiler sets this variable on a task, with a line for each warning. */
  private static final String VARIABLE = "SIGNALBOX_COMPILER_WARNING";

  /** The compiler passes a loop's item in a parameter whose name starts with this. */
  private static final String ITEM = "loop_item";

  private PythonHazards() {}

  /** Makes any task raise a warning that is known before it starts, as the compiler does. */
  static TaskSpec with(TaskSpec task, Warning warning) {
    Map<String, String> env = new TreeMap<>(task.env());
    env.merge(VARIABLE, warning.code() + ": " + warning.text(), (old, own) -> old + "\n" + own);
    return task.withEnv(env);
  }

  static List<Warning> of(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    String lines = spec.env().getOrDefault(VARIABLE, "");
    if (lines.isEmpty() && spec.parent().isEmpty()) {
      return List.of();
    }
    List<Warning> found = new ArrayList<>(lines.lines().map(Warning::ofOutput).toList());
    while (!spec.parent().isEmpty()) {
      int item = run.spec().indexOf(spec.parent());
      spec = run.taskSpec(item);
      if (followsFailedItem(run, item)) {
        found.add(
            WarningCode.PYTHON_LOOP_CONTINUED.of(
                "the loop continues although its item %s has failed"
                    .formatted(run.taskSpec(item - 1).name())));
      }
    }
    return found;
  }

  /** A loop's items have consecutive indexes. */
  private static boolean followsFailedItem(Run run, int item) {
    TaskSpec spec = run.taskSpec(item);
    return spec.fanOut().isOfItem()
        && spec.fanOut().atMost() == 1
        && run.task(item - 1).state() == TaskState.FAILED
        && run.taskSpec(item - 1).fanOut().equals(spec.fanOut())
        && spec.action() instanceof Action.NestedJob call
        && call.params().keySet().stream().anyMatch(name -> name.startsWith(ITEM));
  }
}
