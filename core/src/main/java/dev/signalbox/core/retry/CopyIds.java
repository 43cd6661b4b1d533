package dev.signalbox.core.retry;

import dev.signalbox.core.expression.EarlyVariables;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import java.util.Map;
import java.util.TreeMap;

/** Identifies an append across attempts and retries, so that its target can recognize a repeat. */
public final class CopyIds {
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
        RunMetadata.of(run).appends().getOrDefault(spec.name(), stamp(run)),
        spec.name(),
        EarlierResults.item(run, task),
        Long.toString(repetition));
  }

  /**
   * Gives a retry the ids of the appends that may have committed although their tasks did not
   * succeed. A retry with different parameters gets none, because its rows may differ.
   */
  public static Submission inherit(Run earlier, Submission retry) {
    Map<String, String> appends = inDoubt(earlier);
    Map<String, String> params = ValueNames.withoutVariables(retry.effectiveValues()).texts();
    Map<String, String> before = earlier.submission().effectiveParams();
    // A retry's variables are not filled in yet.
    if (appends.isEmpty()
        || params.entrySet().stream()
            .anyMatch(
                param ->
                    !EarlyVariables.areIn(param.getValue())
                        && !param
                            .getValue()
                            .equals(before.getOrDefault(param.getKey(), param.getValue())))) {
      return retry;
    }
    return RunMetadata.withAppends(retry, appends);
  }

  private static Map<String, String> inDoubt(Run run) {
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

  /** Includes the creation time to distinguish the runs of different clusters. */
  private static String stamp(Run run) {
    return run.id() + "@" + run.createdMs();
  }
}
