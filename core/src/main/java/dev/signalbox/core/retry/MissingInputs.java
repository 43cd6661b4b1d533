package dev.signalbox.core.retry;

import dev.signalbox.core.expression.References;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.validation.Engines;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the task outputs and artifacts that a planned retry would be missing. */
final class MissingInputs {
  /** By task index, the task (itself or upstream) whose artifacts will be missing. */
  private final Map<Integer, String> lacking = new TreeMap<>();

  void lacksArtifacts(Run trial, int task) {
    lacking.put(task, trial.taskSpec(task).name());
  }

  /** Propagates missing artifacts from the dependencies. Call this when the task has ended. */
  void inherit(Run trial, int task) {
    lackingBefore(trial, task)
        .findFirst()
        .ifPresent(producer -> lacking.putIfAbsent(task, producer));
  }

  private Stream<String> lackingBefore(Run trial, int task) {
    return trial.spec().tasks().needs(task).stream()
        .flatMap(need -> Stream.ofNullable(lacking.get(need)));
  }

  /** Describes the outputs and artifacts that the task needs from tasks that do not run. */
  List<String> of(Run trial, int task, BitSet running) {
    List<String> problems = new ArrayList<>();
    TaskSpec spec = trial.taskSpec(task);
    String nested = spec.parent().isEmpty() ? "" : spec.parent() + ".";
    TaskSpec unconditional = spec.withWhen(Trigger.SUCCESS);
    for (String name : Artifacts.outputsReadBy(unconditional)) {
      int source = trial.spec().indexOf(nested + ValueNames.taskOf(name));
      // An output is required if a reference without a default reads it. Other reads tolerate a
      // missing output (SQL sees NULL), but are an error too if the retry omits the producing task.
      boolean required =
          source >= 0
              && (References.required(unconditional).contains(name)
                  || Reuse.isLeftOut(trial, source));
      if (required && !running.get(source) && !trial.inputs(task).has(name)) {
        problems.add(
            "task %s reads %s, but %s does not run and has no such output"
                .formatted(spec.name(), name, trial.taskSpec(source).name()));
      }
    }
    List<String> sources = spec.files().sources();
    lackingBefore(trial, task)
        .filter(
            producer -> Engines.isProgram(spec) && (sources == null || sources.contains(producer)))
        .findFirst()
        .ifPresent(
            producer ->
                problems.add(
                    "task %s receives the artifacts of %s, which does not run and has not stored them"
                        .formatted(spec.name(), producer)));
    return problems;
  }
}
