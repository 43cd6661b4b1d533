package dev.signalbox.cli.pipeline;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.TaskFiles;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.jobfile.template.RunAssets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * What a test can observe of a run, with stubbed or real tasks.
 *
 * @param tasks the task states by name
 * @param order the tasks in the order in which their attempts started
 * @param values the task outputs by task
 */
public record ObservedRun(
    String state,
    Map<String, String> tasks,
    List<String> order,
    Map<String, Map<String, String>> values,
    List<Warning> warnings,
    Supplier<TaskFiles> assets) {
  static ObservedRun of(Run run, List<String> order) {
    Map<String, String> tasks = new LinkedHashMap<>();
    Map<String, Map<String, String>> values = new LinkedHashMap<>();
    for (int task = 0; task < run.tasks().size(); task++) {
      String name = run.taskSpec(task).name();
      tasks.put(name, run.task(task).state().name());
      run.task(task).last().ifPresent(attempt -> values.put(name, attempt.values().texts()));
      if (run.taskSpec(task).action() instanceof Action.NestedJob job && job.begun()) {
        values.put(name, run.outputs(task).texts());
      }
    }
    return new ObservedRun(
            run.state().name(),
            tasks,
            order,
            values,
            RunMetadata.warnings(run),
            () -> RunAssets.of(run))
        .withLoops(run.spec());
  }

  /** Gives each loop over a fixed list, which has no task of its own, its items' worst state. */
  ObservedRun withLoops(JobSpec job) {
    Map<String, String> states = new LinkedHashMap<>(tasks);
    TaskGroups groups = new TaskGroups(job);
    List<String> worstLast =
        List.of("SUCCEEDED", "SKIPPED", "CANCELLED", "FAILED", "WAITING", "READY", "RUNNING");
    for (TaskSpec item : job.tasks()) {
      groups.lineage(item).stream()
          .filter(name -> job.indexOf(name) < 0)
          .forEach(
              loop ->
                  states.merge(
                      loop,
                      tasks.getOrDefault(item.name(), ""),
                      (a, b) -> worstLast.indexOf(a) > worstLast.indexOf(b) ? a : b));
    }
    return new ObservedRun(state, states, order, values, warnings, assets);
  }
}
