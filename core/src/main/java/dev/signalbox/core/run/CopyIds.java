package dev.signalbox.core.run;

import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.util.Map;
import java.util.TreeMap;

/** Identifies an append across attempts and retries, so that its target can recognize a repeat. */
public final class CopyIds {
  /** Marks the checkpoints that name the first run of an append. No task's name has a colon. */
  private static final String CHECKPOINT = "copy:";

  private CopyIds() {}

  /** Each item of a loop, and each repetition, has its own id. */
  public static String of(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    long repetition =
        run.task(task).attempts().stream()
            .filter(each -> each.state() == AttemptState.SUCCEEDED)
            .count();
    return String.join(
        "/",
        checkpoints(run).getOrDefault(CHECKPOINT + spec.name(), stamp(run)),
        spec.name(),
        EarlierResults.item(run, task),
        Long.toString(repetition));
  }

  /** The checkpoints for a retry: the appends that may have committed without succeeding. */
  static Map<String, String> inDoubt(Run run) {
    Map<String, String> open = new TreeMap<>(checkpoints(run));
    open.keySet().removeIf(key -> !key.startsWith(CHECKPOINT));
    for (int task = 0; task < run.tasks().size(); task++) {
      TaskSpec spec = run.taskSpec(task);
      if (run.task(task).state() == TaskState.SUCCEEDED) {
        open.remove(CHECKPOINT + spec.name());
      } else if (spec.get(TaskOption.COPY).mode() == CopySpec.Mode.APPEND
          && !run.task(task).attempts().isEmpty()) {
        open.putIfAbsent(CHECKPOINT + spec.name(), stamp(run));
      }
    }
    return open;
  }

  /** The time tells apart the runs of different clusters. */
  private static String stamp(Run run) {
    return run.id() + "@" + run.createdMs();
  }

  private static Map<String, String> checkpoints(Run run) {
    Reuse reuse = run.submission().origin().reuse();
    return reuse == null ? Map.of() : reuse.checkpoints();
  }
}
