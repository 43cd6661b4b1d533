package dev.signalbox.core.run;

import dev.signalbox.core.expression.Expression;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.expression.References;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.expression.Scope;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.expression.ValueRules;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects the values that a task can read. A task of a nested job reads that job's parameters, and
 * names other tasks as that job does.
 */
public record Inputs(Run run, ValueRules rules) {
  private static final String ITEM = "each";
  private static final String RAN = "ran";

  /** With its hyphen, it cannot be the name of an output. */
  private static final String EXIT_CODE = ".exit-code";

  Resolver resolver(int task, List<Parameter> ofNestedJob) {
    return resolver(run.taskSpec(task), of(task), ofNestedJob);
  }

  private Resolver resolver(TaskSpec task, Values values, List<Parameter> ofNestedJob) {
    List<Parameter> declared = task.parent().isEmpty() ? run.spec().parameters() : ofNestedJob;
    return Resolver.of(
        task, new Scope(values, declared, RunMetadata.of(run).zone(), rules.of(task)));
  }

  Values of(int task) {
    TaskSpec reader = run.taskSpec(task);
    Values all = visibleTo(task);
    // Otherwise each item of a long list would be sent the whole list.
    return !reader.fanOut().isOfItem()
        ? all
        : all.filter(
            name ->
                !ValueNames.isOutput(name)
                    || !OutputPlan.isLarge(name, all.text(name).orElse(""))
                    || mayRead(reader, name));
  }

  private static boolean mayRead(TaskSpec reader, String output) {
    return Artifacts.outputsReadBy(reader).contains(output)
        || reader.get(TaskOption.ITEM).stream().anyMatch(item -> item.contains(output))
        || reader.action().code().stream().anyMatch(code -> code.contains(output))
        || !(reader.files().sqlFile().isEmpty() || reader.get(TaskOption.STRICT_REFERENCES));
  }

  private Values visibleTo(int task) {
    TaskSpec reader = run.taskSpec(task);
    Values basic = parametersAndOutputs(task);
    boolean isSql = reader.action() instanceof Action.Database;
    if (!isSql && !RunMetadata.isReadBy(reader)) {
      return basic;
    }
    Values.Builder all = basic.edit();
    if (isSql) {
      addSqlVariables(reader, basic, all);
    }
    // Add the run metadata and related values, unless "run.id" is present. It is on a separate
    // worker, which receives all these values from the server among the run's parameters.
    if (RunMetadata.isReadBy(reader) && !basic.has("run.id")) {
      all.putAll("run.", RunMetadata.values(run, rules));
      RunReport.addTo(all, run, reader);
      reader.get(TaskOption.ITEM).forEach(item -> all.putText(ITEM, item));
      addOwnValues(task, all);
      reader.get(TaskOption.READS).forEach(source -> addSource(reader, source, all));
      if (rules.describesTasks() && !reader.get(TaskOption.READS).isEmpty()) {
        addExitCodes(reader, all);
      }
    }
    return basic.has("run.id") || !rules.of(reader).refinesItems()
        ? all.build()
        : withExactItem(reader, all.build());
  }

  /** Adds the loop item and fully named parameters for SQL, which cannot read the environment. */
  private static void addSqlVariables(TaskSpec reader, Values basic, Values.Builder all) {
    String item = FanOut.variableOf(reader);
    // A separate worker has received the item with its exact type.
    if (item != null && !basic.has("run.id")) {
      TypedValue text = TypedValue.untyped(item);
      all.put(ITEM, reader.get(TaskOption.TYPED_ITEMS) ? text.structured() : text);
    }
    if (reader.action().code().stream().anyMatch(text -> text.contains("params."))) {
      for (Expression each : References.inSql(reader)) {
        basic.find(ValueNames.key(each.path())).ifPresent(value -> all.put(each.path(), value));
      }
    }
  }

  /** Resolves the references inside a literal loop item, as inserting {@code ${each}} would. */
  private Values withExactItem(TaskSpec reader, Values values) {
    TypedValue item =
        values
            .find(ITEM)
            .filter(
                _ ->
                    !reader.get(TaskOption.ITEM).isEmpty()
                        || reader.env().containsKey(FanOut.VARIABLE))
            .orElse(null);
    if (item == null) {
      return values;
    }
    try {
      String text =
          reader.get(TaskOption.OPAQUE_ITEM)
              ? item.text()
              : resolver(reader, values, List.of()).text(item.text());
      return values.with(
          ITEM,
          new TypedValue(text, reader.get(TaskOption.TEXT_ITEM) ? ValueType.TEXT : item.type()));
    } catch (ExpressionException e) {
      return values.filter(name -> !name.equals(ITEM));
    }
  }

  /** Adds the task's state from earlier runs, and the outputs of its earlier attempts. */
  private void addOwnValues(int task, Values.Builder all) {
    TaskSpec reader = run.taskSpec(task);
    if (rules.hasState(reader)) {
      Values state = Values.of(reader.get(TaskOption.STATE)).with(run.task(task).stored());
      all.putAll("state.", state);
      for (String name : reader.get(TaskOption.STATE).keySet()) {
        state.find(name).ifPresent(value -> all.put("state." + name, value.structured()));
      }
    }
    // "self" exposes the outputs of earlier attempts. For a repeating task use only successful
    // ones, so that a failed repetition is retried with the outputs of the previous repetition.
    boolean repeats =
        !reader.get(TaskOption.REPEAT).isNone() && rules.of(reader).hidesFailedRepetitions();
    (repeats ? run.task(task).successes() : run.task(task).attempts())
        .forEach(attempt -> all.putAll("self.", attempt.values()));
    if (reader.isRound() && reader.fanOut().isOfItem()) {
      run.spec().tasks().needs(task).stream()
          .filter(need -> run.taskSpec(need).fanOut().of().equals(reader.fanOut().of()))
          .forEach(round -> addOutputs(round, "self.", all));
    }
  }

  /** Adds the status and outputs of the named upstream task. */
  private void addSource(TaskSpec reader, String name, Values.Builder all) {
    int source = run.spec().indexOf(reader.sibling(name));
    if (source < 0) {
      return;
    }
    String prefix = ValueNames.outputsOf(name);
    all.putText(prefix + "state", stateOf(source));
    addOutputs(source, prefix, all);
    addWhetherRan(source, prefix, all);
    if (run.taskSpec(source).action() instanceof Action.Sql
        && run.taskSpec(source).get(TaskOption.TYPED_VALUES)) {
      all.markColumns(prefix);
    }
    if (Upstream.isLoop(run.taskSpec(source)) && run.task(source).state().terminal()) {
      for (String reference : Artifacts.outputsReadBy(reader)) {
        if (ValueNames.taskOf(reference).equals(name) && !all.has(reference)) {
          array(
                  run.spec().tasks().needs(source).stream().map(this::outputsOfItem).toList(),
                  reference.substring(prefix.length()))
              .ifPresent(array -> all.put(reference, array));
        }
      }
    }
  }

  private void addExitCodes(TaskSpec reader, Values.Builder all) {
    Stream.concat(References.inProgram(reader), References.beforeStart(reader))
        .map(Expression::path)
        .filter(path -> ValueNames.isOutput(path) && path.endsWith(EXIT_CODE))
        .forEach(
            path ->
                Optional.of(run.spec().indexOf(reader.sibling(ValueNames.taskOf(path))))
                    .filter(source -> source >= 0)
                    .flatMap(this::exitCode)
                    .ifPresent(
                        code -> all.put(path, new TypedValue(code.toString(), ValueType.NUMBER))));
  }

  /** A task whose result a retry reuses has no attempt. */
  private Optional<Integer> exitCode(int task) {
    return run.task(task)
        .last()
        .map(Attempt::exitCode)
        .or(() -> Optional.of(0).filter(_ -> run.task(task).state() == TaskState.SUCCEEDED))
        .filter(code -> code >= 0 && !run.taskSpec(task).standsForOthers());
  }

  private Values outputsOfItem(int item) {
    Values.Builder all = outputs(item).edit();
    addWhetherRan(item, "", all);
    return all.build();
  }

  /** An output of the same name wins, because older jobs may have one. */
  private void addWhetherRan(int source, String prefix, Values.Builder all) {
    TaskSpec spec = run.taskSpec(source);
    if (rules.describesTasks()
        && spec.action() instanceof Action.NestedJob
        && !all.has(prefix + RAN)) {
      all.put(prefix + RAN, new TypedValue(Boolean.toString(hasRun(source)), ValueType.BOOLEAN));
    }
  }

  private boolean hasRun(int task) {
    TaskSpec spec = run.taskSpec(task);
    return spec.standsForOthers()
        ? run.spec().tasks().needs(task).stream()
            .filter(part -> run.enclosing(part) == task)
            .anyMatch(this::hasRun)
        : (run.task(task).state() == TaskState.SUCCEEDED
            || (run.task(task).state() == TaskState.FAILED && run.task(task).last().isPresent()));
  }

  private void addOutputs(int source, String prefix, Values.Builder all) {
    all.putAll(prefix, loopOutputsOf(source)).putAll(prefix, outputs(source));
  }

  private Values parametersAndOutputs(int task) {
    TaskSpec reader = run.taskSpec(task);
    if (!reader.parent().isEmpty()) {
      Values params = run.nestedJobOf(task).map(Action.NestedJob::values).orElse(Values.NONE);
      return params
          .edit()
          .putAll("tasks.", ofDependencies(reader).below(ValueNames.outputsOf(reader.parent())))
          .build();
    }
    Values params =
        JobParameters.typed(
            run.submission().effectiveValues(), run.spec().parameters(), Parameter.Type::isJson);
    return reader.needs().isEmpty() ? params : params.with(ofDependencies(reader));
  }

  /** The outputs of a task's direct dependencies, by the names that these have in the run. */
  public Values ofDependencies(TaskSpec reader) {
    Values.Builder all = run.submission().values().filter(ValueNames::isOutput).edit();
    Set<String> asked = References.of(reader);
    String nested = reader.parent() + ".";
    for (String need : reader.needs()) {
      int needed = run.spec().indexOf(need);
      rules.addOutputs(all, ValueNames.outputsOf(need), outputs(needed));
      String known =
          ValueNames.outputsOf(need.startsWith(nested) ? need.substring(nested.length()) : need);
      if (asked.contains(known + RAN)) {
        addWhetherRan(needed, ValueNames.outputsOf(need), all);
      }
      // Also include the dependency's state if it explains why an output is missing.
      boolean explains =
          run.task(needed).state() != TaskState.SUCCEEDED
              && asked.stream().anyMatch(name -> name.startsWith(known));
      if (explains || asked.contains(known + "state")) {
        all.putText(ValueNames.outputsOf(need) + "state", stateOf(needed));
      }
    }
    return all.build();
  }

  /** A nested job has the outputs of its tasks; on a name clash the later task wins. */
  Values outputs(int task) {
    TaskSpec spec = run.taskSpec(task);
    if (spec.get(TaskOption.EXPRESSIONS) && run.task(task).state() != TaskState.SUCCEEDED) {
      // The outputs of unsuccessful attempts are visible only to the task's next attempt.
      return Values.NONE;
    }
    if (!(spec.action() instanceof Action.NestedJob || spec.isRound())
        || Reuse.resultOf(run, task).isPresent()) {
      return run.values(task);
    }
    Values.Builder all = Values.NONE.edit();
    // A retry that omits some of the nested job's tasks carries their earlier outputs in its
    // submission. Start with those, then add the outputs of the tasks in this run.
    Values earlier = run.submission().values().below(ValueNames.outputsOf(spec.name()));
    for (String name : earlier.texts().keySet()) {
      all.put(name.substring(name.lastIndexOf('.') + 1), earlier.find(name).orElseThrow());
    }
    spec.needs().forEach(need -> rules.addOutputs(all, "", outputs(run.spec().indexOf(need))));
    return spec.action() instanceof Action.NestedJob ? withExports(spec, all.build()) : all.build();
  }

  /** Sets the declared outputs of a nested job. Only the named task can supply each of them. */
  private Values withExports(TaskSpec caller, Values implicit) {
    Values all = implicit;
    for (String need : caller.needs()) {
      int part = run.spec().indexOf(need);
      TaskSpec spec = run.taskSpec(part);
      if (spec.parent().equals(caller.name())) {
        for (Map.Entry<String, String> export : spec.get(TaskOption.EXPORTS).entrySet()) {
          Values others = all.filter(name -> !name.equals(export.getKey()));
          Optional<TypedValue> value =
              Upstream.isLoop(spec)
                  ? array(
                      run.spec().tasks().needs(part).stream().map(this::outputs).toList(),
                      export.getValue())
                  : outputs(part).find(export.getValue());
          all = value.map(found -> others.with(export.getKey(), found)).orElse(others);
        }
      }
    }
    return all;
  }

  private String stateOf(int task) {
    return run.task(task).state().name().toLowerCase(Locale.ROOT);
  }

  /** A JSON array of this output from each loop item, with null for gaps. Empty if none has it. */
  private static Optional<TypedValue> array(List<Values> items, String output) {
    List<Optional<TypedValue>> values = items.stream().map(item -> item.find(output)).toList();
    if (!values.isEmpty() && values.stream().allMatch(Optional::isEmpty)) {
      return Optional.empty();
    }
    // If any value is a string, treat all as strings, so that 01234 and 10115 get the same type.
    boolean texts =
        values.stream()
            .flatMap(Optional::stream)
            .anyMatch(value -> !value.text().isEmpty() && value.json().startsWith("\""));
    return Optional.of(
        new TypedValue(
            values.stream()
                .map(value -> value.map(each -> json(each, texts)).orElse("null"))
                .collect(Collectors.joining(",", "[", "]")),
            ValueType.JSON));
  }

  /**
   * Converts a task output to JSON. An untyped value is quoted if {@code texts} is set. Otherwise
   * an empty one becomes null, because SQL tasks output NULL as empty text.
   */
  private static String json(TypedValue value, boolean texts) {
    if (value.type() == ValueType.NULL) {
      return "null";
    }
    if (value.type() != ValueType.UNKNOWN && value.type() != ValueType.BOOLEAN) {
      return value.json();
    }
    return texts ? JsonArray.quoted(value.text()) : value.text().isEmpty() ? "null" : value.json();
  }

  /**
   * Collects the outputs of the loops inside a nested job. Each loop becomes a JSON object that
   * maps an output's name to an array with one value per loop item.
   */
  private Values loopOutputsOf(int task) {
    TaskSpec job = run.taskSpec(task);
    Map<String, String> objects = new TreeMap<>();
    if (!(job.action() instanceof Action.NestedJob nested && nested.begun())) {
      return Values.of(objects);
    }
    TaskGroups groups = new TaskGroups(run.spec());
    Map<String, List<Values>> loops = new TreeMap<>();
    for (int index = 0; index < run.tasks().size(); index++) {
      TaskSpec item = run.taskSpec(index);
      String loop =
          item.parent().equals(job.name()) && groups.isItem(item)
              ? groups.lineage(item).get(1)
              : "";
      if (loop.length() > job.name().length()) {
        loops
            .computeIfAbsent(loop.substring(job.name().length() + 1), _ -> new ArrayList<>())
            .add(outputs(index));
      }
    }
    loops.forEach(
        (loop, items) ->
            objects.put(
                loop,
                items.stream()
                    .flatMap(item -> item.texts().keySet().stream())
                    .distinct()
                    .map(
                        name ->
                            JsonArray.quoted(name) + ":" + array(items, name).orElseThrow().text())
                    .collect(Collectors.joining(",", "{", "}"))));
    return Values.of(objects);
  }
}
