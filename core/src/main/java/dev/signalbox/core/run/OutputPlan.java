package dev.signalbox.core.run;

import dev.signalbox.core.expression.Condition;
import dev.signalbox.core.expression.Expression;
import dev.signalbox.core.expression.References;
import dev.signalbox.core.expression.StoredValue;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.Location;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.value.Items;
import dev.signalbox.core.value.ResultFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Tells a worker which large outputs it may store as blobs. The state machine cannot read a blob,
 * so an output that it evaluates stays in the log. The log records the worker's choice, so these
 * rules can change without a feature level.
 *
 * @param stores false if all outputs stay in the log
 * @param evaluated names that stay in the log
 * @param lists names that a loop or a condition needs as a list, or that a Python function must not
 *     pass as a file
 * @param state names of task state that only the worker reads
 * @param patchesState whether such state is stored as patches, which count as the attempt's output
 */
public record OutputPlan(
    boolean stores,
    Set<String> evaluated,
    Set<String> lists,
    Set<String> state,
    boolean patchesState) {
  public static final OutputPlan NONE = new OutputPlan(false, Set.of(), Set.of(), Set.of(), false);

  /** Passes the plan to a worker. */
  public static final String VARIABLE = "SIGNALBOX_OUTPUT_PLAN";

  /** The start of the outputs that Signalbox itself reads, such as events. */
  public static final String RESERVED = "signalbox_";

  private static final int STATE_CHARS_MAX = 1_024;

  public static OutputPlan of(Run run, int task) {
    TaskSpec producer = run.taskSpec(task);
    // The state machine combines the outputs of loop items, nested tasks and repetitions.
    boolean stores =
        producer.parent().isEmpty() && producer.fanOut().isNone() && isPlainProgram(producer);
    var plan =
        new OutputPlan(stores, new TreeSet<>(), new TreeSet<>(), opaqueState(producer), false);
    for (int at = task;
        at >= 0 && run.taskSpec(at).fanOut().isNone();
        at = run.spec().indexOf(run.taskSpec(at).parent())) {
      for (int reader : run.spec().tasks().readers(at)) {
        plan.addReader(run.taskSpec(reader), run.taskSpec(at).name());
      }
    }
    if (producer.action() instanceof Action.Python && producer.get(TaskOption.TYPED_VALUES)) {
      plan.lists.addAll(readOutsidePython(run, task));
    }
    return plan;
  }

  /** Allow patches only if all servers and workers can read them. */
  public OutputPlan withPatches(boolean allowed) {
    return new OutputPlan(stores, evaluated, lists, state, allowed && !state.isEmpty());
  }

  private static Set<String> opaqueState(TaskSpec task) {
    if (!(task.action() instanceof Action.Extension)
        || !task.parent().isEmpty()
        || !task.fanOut().isNone()) {
      return Set.of();
    }
    Set<String> names = new TreeSet<>(task.get(TaskOption.STATE).keySet());
    Stream.of(task.when().condition(), task.get(TaskOption.REPEAT).until())
        .flatMap(condition -> Condition.references(condition, true).stream())
        .forEach(each -> names.removeAll(List.of(each.path().split("\\.", -1))));
    return names;
  }

  /** The task's outputs that other programs read, also through its loop or nested job. */
  private static Set<String> readOutsidePython(Run run, int task) {
    TaskSpec producer = run.taskSpec(task);
    Set<String> names = new TreeSet<>();
    if (run.enclosing(task) >= 0) {
      readOutsidePython(run, run.enclosing(task))
          .forEach(name -> names.add(producer.get(TaskOption.EXPORTS).getOrDefault(name, name)));
    }
    for (int index : run.spec().tasks().readers(task)) {
      TaskSpec reader = run.taskSpec(index);
      if (reader.action() instanceof Action.Program
          && !(reader.action() instanceof Action.Python)) {
        Artifacts.outputsReadBy(reader).stream()
            .filter(name -> reader.sibling(ValueNames.taskOf(name)).equals(producer.name()))
            .forEach(name -> names.add(name.substring(name.lastIndexOf('.') + 1)));
      }
    }
    return names;
  }

  private void addReader(TaskSpec reader, String producer) {
    Function<Expression, Optional<String>> output =
        each ->
            each.source(name -> reader.sibling(name).equals(producer))
                .map(
                    source ->
                        each.path()
                            .substring(ValueNames.outputsOf(source).length())
                            .split("\\.", 2)[0]);
    List<Expression> inState = new ArrayList<>(References.inItems(reader));
    Stream.concat(
            reader.get(TaskOption.ITEM).stream(),
            Stream.ofNullable(reader.env().get(FanOut.VARIABLE)))
        .flatMap(References::braces)
        .forEach(text -> Expression.parse(text).ifPresent(inState::add));
    if (!isPlainProgram(reader)) {
      inState.addAll(References.expressions(reader));
    }
    for (Expression each : Condition.references(reader.when().condition(), true)) {
      output
          .apply(each)
          .ifPresent(each.counts(reader.get(TaskOption.READS)) ? lists::add : evaluated::add);
    }
    Optional<String> list = Expression.parse(reader.fanOut().over()).flatMap(output);
    list.ifPresent(lists::add);
    list.filter(_ -> workerList(reader).isEmpty()).ifPresent(evaluated::add);
    inState.forEach(each -> output.apply(each).ifPresent(evaluated::add));
  }

  /**
   * Whether only the worker evaluates the references in the task's action, and produces its
   * outputs.
   */
  private static boolean isPlainProgram(TaskSpec task) {
    return switch (task.action()) {
      case Action.Command _, Action.Script _, Action.Sql _, Action.Python _, Action.Extension _ ->
          task.get(TaskOption.STATE).isEmpty()
              && task.get(TaskOption.REPEAT).isNone()
              && JobRules.of(task) != JobRules.V0_4
              && Location.textsOf(task).stream().noneMatch(Location::hasVariableConnection);
      default -> false;
    };
  }

  /** The name of the output that a loop is over, if only workers need its items. */
  static Optional<String> workerList(TaskSpec loop) {
    return Expression.parse(loop.fanOut().over())
        .filter(
            _ ->
                loop.get(TaskOption.TYPED_VALUES)
                    && isPlainProgram(loop)
                    && loop.workdir().isEmpty()
                    && !References.selectsItems(loop)
                    && !loop.get(TaskOption.DATASET_KEY).equals(FanOut.ITEM))
        .filter(
            over ->
                over.filters().isEmpty()
                    && over.path().equals(over.name(loop.get(TaskOption.READS))))
        .map(Expression::path)
        .filter(ValueNames::isOutput);
  }

  /** Whether this is the text of a large output, or a reference to one. */
  public static boolean isLarge(String name, String text) {
    return !name.startsWith(RESERVED)
        && (text.length() > Outcome.SMALL_VALUES_BYTES_MAX || StoredValue.in(text).isPresent());
  }

  /** The outputs to store, by name. */
  public Map<String, StoredValue> choose(Outcome outcome) {
    Map<String, StoredValue> chosen = new TreeMap<>();
    outcome
        .values()
        .texts()
        .forEach(
            (name, text) -> {
              // The paths of result files decide which artifacts later tasks receive.
              if ((state.contains(name)
                      ? text.length() > STATE_CHARS_MAX
                      : (stores && isLarge(name, text)))
                  && outcome.state() == AttemptState.SUCCEEDED
                  && !evaluated.contains(name)
                  && ResultFiles.in(text).isEmpty()) {
                outcome
                    .values()
                    .find(name)
                    .map(StoredValue::of)
                    .filter(value -> value.items() > 0 || !lists.contains(name))
                    .ifPresent(value -> chosen.put(name, value));
              }
            });
    return chosen;
  }

  public String encode() {
    return stores
        + ";"
        + String.join(",", evaluated)
        + ";"
        + String.join(",", lists)
        + ";"
        + String.join(",", state)
        + (patchesState ? ";true" : "");
  }

  public static OutputPlan in(Map<String, String> environment) {
    String[] parts = environment.getOrDefault(VARIABLE, ";;;").split(";", -1);
    return new OutputPlan(
        Boolean.parseBoolean(parts[0]),
        new TreeSet<>(Items.commaSeparated(parts[1])),
        new TreeSet<>(Items.commaSeparated(parts[2])),
        new TreeSet<>(Items.commaSeparated(parts[3])),
        parts.length > 4 && Boolean.parseBoolean(parts[4]));
  }
}
