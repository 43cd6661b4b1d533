package dev.signalbox.core.run;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.TaskSpec;
import java.util.Map;
import java.util.TreeMap;

/**
 * Idempotency keys for appending rows to a table, stable across attempts and retries. An id is
 * {@code RUN@TIME/TASK/ITEM/REPETITION}. {@link RunDetails#appends} has the id prefixes that a
 * retry inherits.
 */
public final class CopyIds {
  private CopyIds() {}

  /** Each loop item, and each repetition of a repeating task, gets its own key. */
  public static String of(Run run, int task) {
    String name = run.taskSpec(task).name();
    String[] parts = {
      stamp(run), name, ItemHash.of(run, task), Integer.toString(run.task(task).successes().size())
    };
    String inherited = RunMetadata.of(run).appends().get(name);
    if (inherited != null) {
      String[] given = inherited.split("/", parts.length);
      System.arraycopy(given, 0, parts, 0, given.length);
    }
    return String.join("/", parts);
  }

  /** The task's idempotency key, if a remote worker cannot derive it from the task alone. */
  static Map<String, String> forWorker(Run run, int task) {
    String name = run.taskSpec(task).name();
    String id = of(run, task);
    return id.equals(stamp(run) + "/" + name + "//0") ? Map.of() : Map.of(name, id);
  }

  /** The ids of table appends that may have committed although their tasks did not succeed. */
  public static Map<String, String> inDoubt(Run run) {
    Map<String, String> open = new TreeMap<>(RunMetadata.of(run).appends());
    for (int task = 0; task < run.tasks().size(); task++) {
      TaskSpec spec = run.taskSpec(task);
      if (run.task(task).state() == TaskState.SUCCEEDED) {
        open.remove(spec.name());
      } else if (spec.action() instanceof Action.Copy copy
          && copy.target().mode() == CopySpec.Mode.APPEND
          && !run.task(task).attempts().isEmpty()) {
        open.putIfAbsent(spec.name(), stamp(run));
      }
    }
    return open;
  }

  /** Keeps a renamed task's old name in its idempotency key, so that the key does not change. */
  public static String moved(String inherited, String oldName) {
    return inherited.contains("/") ? inherited : inherited + "/" + oldName;
  }

  /** Includes the creation time, because runs of different clusters can have the same id. */
  private static String stamp(Run run) {
    return run.id() + "@" + run.createdMs();
  }
}
