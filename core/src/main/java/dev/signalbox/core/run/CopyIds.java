package dev.signalbox.core.run;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.TaskSpec;
import java.util.Map;
import java.util.TreeMap;

/**
 * Identifies an append across attempts and retries, so that its target can recognize a repeat. An
 * id is {@code RUN@TIME/TASK/ITEM/REPETITION}. {@link RunDetails#appends} has the first parts of
 * the ids that a run inherits.
 */
public final class CopyIds {
  private CopyIds() {}

  /** Each item of a loop, and each repetition, has its own id. */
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

  /** The append ids for a separate worker, which sees no earlier attempts or enclosing loops. */
  static Map<String, String> forWorker(Run run, int task) {
    String name = run.taskSpec(task).name();
    String id = of(run, task);
    return id.equals(stamp(run) + "/" + name + "//0") ? Map.of() : Map.of(name, id);
  }

  /** The appends that may have committed although their tasks did not succeed, by task. */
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

  /** Adapts an inherited append id for a renamed task, keeping the old name in it. */
  public static String moved(String inherited, String oldName) {
    return inherited.contains("/") ? inherited : inherited + "/" + oldName;
  }

  /** Includes the creation time to distinguish the runs of different clusters. */
  private static String stamp(Run run) {
    return run.id() + "@" + run.createdMs();
  }
}
