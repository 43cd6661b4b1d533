package dev.signalbox.core.run;

import dev.signalbox.core.expression.Parameters;
import dev.signalbox.core.expression.TypedValue;
import dev.signalbox.core.expression.ValueType;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What a task of a run may read. A task of a job within the run reads the parameters of that job,
 * and names other tasks as that job does.
 */
public final class Inputs {
  private static final String OF_TASKS = "tasks.";

  private Inputs() {}

  static Map<String, String> of(Run run, int task) {
    TaskSpec reader = run.taskSpec(task);
    // SQL has no environment.
    String item = reader.action() instanceof Action.Sql ? reader.env().get(FanOut.VARIABLE) : null;
    if (item == null && !RunFacts.areReadBy(reader)) {
      return withoutItem(run, task);
    }
    Map<String, String> all = new TreeMap<>(withoutItem(run, task));
    if (item != null) {
      TypedValue text = new TypedValue(item, ValueType.UNKNOWN);
      (reader.get(TaskOption.TYPED_ITEMS) ? text.structured() : text).putInto(all, "each");
    }
    // A separate worker gets these among the run's parameters.
    if (RunFacts.areReadBy(reader) && !all.containsKey("run.id")) {
      all.putAll(RunFacts.of(run));
      reader.get(TaskOption.ITEM).forEach(own -> all.put("each", own));
      copy(reader.get(TaskOption.STATE), "state.", all);
      copy(run.task(task).stored(), "state.", all);
      for (String name : reader.get(TaskOption.STATE).keySet()) {
        TypedValue.find(all, "state." + name)
            .ifPresent(value -> value.structured().putInto(all, "state." + name));
      }
      run.task(task).attempts().forEach(attempt -> copy(attempt.values(), "self.", all));
      if (reader.isRound() && reader.fanOut().isOfItem()) {
        run.spec().tasks().needs(task).stream()
            .filter(need -> run.taskSpec(need).fanOut().of().equals(reader.fanOut().of()))
            .forEach(round -> copyOutputs(run, round, "self.", all));
      }
      reader.get(TaskOption.READS).forEach(source -> read(run, reader, source, all));
    }
    return all;
  }

  private static void copy(Map<String, String> values, String prefix, Map<String, String> into) {
    ValueType.visible(values)
        .forEach(
            (name, text) ->
                new TypedValue(text, ValueType.of(values, name)).putInto(into, prefix + name));
  }

  /** Adds the state and the outputs of any upstream task. */
  private static void read(Run run, TaskSpec reader, String name, Map<String, String> into) {
    int source = run.spec().indexOf(reader.sibling(name));
    if (source < 0) {
      return;
    }
    String prefix = OF_TASKS + name + ".";
    TaskState state = run.task(source).state();
    into.put(prefix + "state", state.name().toLowerCase(Locale.ROOT));
    copyOutputs(run, source, prefix, into);
    if (Upstream.isLoop(run.taskSpec(source)) && state.terminal()) {
      for (String reference : Artifacts.outputsReadBy(reader)) {
        if (Parameters.taskOf(reference).equals(name) && !into.containsKey(reference)) {
          LoopOutputs.array(
                  run.spec().tasks().needs(source).stream().map(item -> values(run, item)).toList(),
                  reference.substring(prefix.length()))
              .ifPresent(array -> array.putInto(into, reference));
        }
      }
    }
  }

  private static void copyOutputs(Run run, int source, String prefix, Map<String, String> into) {
    copy(LoopOutputs.ofNestedJob(run, source), prefix, into);
    copy(values(run, source), prefix, into);
  }

  private static Map<String, String> withoutItem(Run run, int task) {
    TaskSpec reader = run.taskSpec(task);
    if (!reader.parent().isEmpty()) {
      return ofSubJob(run, task, reader.parent());
    }
    Map<String, String> params =
        ValueType.withDeclared(run.submission().effectiveParams(), run.spec().parameters());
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
  public static Map<String, String> handedOn(Run run, TaskSpec reader) {
    Map<String, String> all = new TreeMap<>(run.submission().effectiveParams());
    all.keySet().removeIf(name -> !Parameters.isOfTask(name));
    Set<String> asked = Parameters.references(reader);
    for (String need : reader.needs()) {
      int needed = run.spec().indexOf(need);
      String prefix = OF_TASKS + need + ".";
      values(run, needed).forEach((name, value) -> all.put(prefix + name, value));
      String known = reader.parent().isEmpty() ? need : need.substring(shared(reader, need));
      // The state also explains why an output is missing.
      boolean explains =
          run.task(needed).state() != TaskState.SUCCEEDED
              && asked.stream().anyMatch(name -> name.startsWith(OF_TASKS + known + "."));
      if (explains || asked.contains(OF_TASKS + known + ".state")) {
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
  static Map<String, String> values(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    if (spec.get(TaskOption.EXPRESSIONS) && run.task(task).state() != TaskState.SUCCEEDED) {
      // What its unfinished attempts have written is only for its next attempt.
      return Map.of();
    }
    if (!(spec.action() instanceof Action.SubJob || spec.isRound())
        || spec.startsRun()
        || Reuse.resultOf(run, task).isPresent()) {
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
