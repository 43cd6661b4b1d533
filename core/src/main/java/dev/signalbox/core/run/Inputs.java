package dev.signalbox.core.run;

import dev.signalbox.core.expression.Parameters;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.TaskSpec;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What a task of a run may read. A task of a job within the run reads the parameters of that job,
 * and names other tasks as that job does.
 */
final class Inputs {
  private static final String OF_TASKS = "tasks.";

  private Inputs() {}

  static Map<String, String> of(Run run, int task) {
    TaskSpec reader = run.taskSpec(task);
    String item = reader.env().get(FanOut.VARIABLE);
    if (item == null || !(reader.action() instanceof Action.Sql)) {
      return withoutItem(run, task);
    }
    // SQL has no environment.
    Map<String, String> all = new TreeMap<>(withoutItem(run, task));
    all.put("each", item);
    return all;
  }

  private static Map<String, String> withoutItem(Run run, int task) {
    TaskSpec reader = run.taskSpec(task);
    if (!reader.parent().isEmpty()) {
      return ofSubJob(run, task, reader.parent());
    }
    Map<String, String> params = run.submission().effectiveParams();
    if (reader.needs().isEmpty()) {
      return params;
    }
    Map<String, String> all = new TreeMap<>(params);
    all.putAll(handedOn(run, reader));
    return all;
  }

  private static Map<String, String> ofSubJob(Run run, int task, String parent) {
    Map<String, String> all = new TreeMap<>();
    if (run.taskSpec(run.spec().indexOf(parent)).action() instanceof Action.SubJob job) {
      all.putAll(job.params());
    }
    String own = OF_TASKS + parent + ".";
    handedOn(run, run.taskSpec(task))
        .forEach(
            (name, value) -> {
              if (name.startsWith(own)) {
                all.put(OF_TASKS + name.substring(own.length()), value);
              }
            });
    return all;
  }

  /** What a task finds of those before it, by the names that they have in the run. */
  static Map<String, String> handedOn(Run run, TaskSpec reader) {
    Map<String, String> all = new TreeMap<>(run.submission().effectiveParams());
    all.keySet().removeIf(name -> !Parameters.isOfTask(name));
    Set<String> asked = Parameters.references(reader);
    for (String need : reader.needs()) {
      int needed = run.spec().indexOf(need);
      String prefix = OF_TASKS + need + ".";
      values(run, needed).forEach((name, value) -> all.put(prefix + name, value));
      String known = reader.parent().isEmpty() ? need : need.substring(shared(reader, need));
      if (asked.contains(OF_TASKS + known + ".state")) {
        all.put(prefix + "state", run.task(needed).state().name().toLowerCase(Locale.ROOT));
      }
    }
    return all;
  }

  /** How much of a need's name the task's own job does not know. */
  private static int shared(TaskSpec reader, String need) {
    return need.startsWith(reader.parent() + ".") ? reader.parent().length() + 1 : 0;
  }

  /** A job within the run hands on what its tasks do; of the same name, the last one's. */
  private static Map<String, String> values(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    if (!(spec.action() instanceof Action.SubJob) || Reuse.resultOf(run, task).isPresent()) {
      return run.values(task);
    }
    Map<String, String> all = new TreeMap<>();
    String own = OF_TASKS + spec.name() + ".";
    run.submission()
        .effectiveParams()
        .forEach(
            (name, value) -> {
              // An earlier run has done a part of it.
              if (name.startsWith(own)) {
                all.put(name.substring(name.lastIndexOf('.') + 1), value);
              }
            });
    spec.needs().forEach(need -> all.putAll(values(run, run.spec().indexOf(need))));
    return all;
  }
}
