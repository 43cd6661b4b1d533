package dev.signalbox.worker.python;

import dev.signalbox.core.expression.Expression;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.DbtState;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.job.PythonValues;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.ResultFiles;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.python.RunnerCall;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;

/** Turns Python and dbt tasks, and tasks that need Python packages, into launcher scripts. */
public final class RunnerScript {
  /**
   * The Python launcher option that disables passing tables and large results to downstream tasks
   * as files. Its value is the reason, for the error message.
   */
  public static final String NO_RESULTS = "no-results";

  private RunnerScript() {}

  /**
   * Converts a task that needs Python into a script task, and returns others unchanged. A Python
   * function must not pass the outputs in {@code lists} as files.
   */
  public static TaskSpec replace(
      TaskSpec resolved,
      Resolver resolver,
      TaskSpec written,
      Supplier<List<String>> done,
      Set<String> lists)
      throws ExpressionException {
    if (!(resolved.action() instanceof Action.PythonProgram)
        && resolved.get(TaskOption.REQUIREMENTS).isEmpty()) {
      return resolved;
    }
    return call(resolved, resolver, written, done.get())
        .map(call -> lists.isEmpty() ? call : call.with("lists", String.join(",", lists)))
        .map(call -> resolved.withAction(new Action.Script(call.script())))
        .orElse(resolved);
  }

  /**
   * Builds the call of the Python launcher; empty for a task that runs no program.
   *
   * @param done the fingerprints of subtasks, such as dbt models, that need not run again
   */
  public static Optional<RunnerCall> call(
      TaskSpec resolved, Resolver resolver, TaskSpec written, List<String> done)
      throws ExpressionException {
    String requirements = resolved.get(TaskOption.REQUIREMENTS);
    Map<String, String> own =
        Map.of("requirements", requirements.isEmpty() ? "none" : requirements);
    if (resolved.action() instanceof Action.Command command) {
      return Optional.of(new RunnerCall(RunnerCall.Kind.COMMAND, own, Map.of(), command.argv()));
    }
    if (resolved.action() instanceof Action.Script script) {
      return Optional.of(
          new RunnerCall(RunnerCall.Kind.SCRIPT, own, Map.of(), List.of(script.text())));
    }
    if (!(resolved.action() instanceof Action.PythonProgram task)) {
      return Optional.empty();
    }
    Map<String, List<String>> params = new TreeMap<>();
    Map<String, String> options = new TreeMap<>(task.options());
    for (var each : ((Action.PythonProgram) written.action()).params().entrySet()) {
      String text = Objects.requireNonNull(task.params().get(each.getKey())).text();
      String json = json(each.getValue(), resolver, written);
      // A loop's item gets a third form that keeps its JSON type. Only functions decorated with
      // @task use it, so that other tasks behave as in release 0.4.
      boolean exact = isTypedItem(each.getValue(), written) && JsonArray.isJson(text);
      params.put(each.getKey(), exact ? List.of(text, json, text) : List.of(text, json));
      if (task instanceof Action.Dbt
          && each.getValue().text().startsWith("${params.")
          && (text.isEmpty() || json.equals("null"))) {
        // The runner warns if such a variable replaces a default of the project.
        options.merge("empty", each.getKey(), (names, name) -> names + " " + name);
      }
    }
    addFileOptions(resolved, options);
    if (DbtState.isIn(written)) {
      options.put("has-state", "true");
    }
    RunnerCall.Kind kind =
        task instanceof Action.Dbt ? RunnerCall.Kind.DBT : RunnerCall.Kind.PYTHON;
    return Optional.of(new RunnerCall(kind, options, params, done));
  }

  private static void addFileOptions(TaskSpec resolved, Map<String, String> options) {
    if (!resolved.container().isNone()
        && resolved.files().artifacts().stream()
            .noneMatch(path -> path.startsWith(ResultFiles.DIRECTORY))) {
      options.put(
          NO_RESULTS,
          "a container passes on a table or a large result only if the task has \"artifacts: "
              + ResultFiles.DIRECTORY
              + "\"");
    }
    if (resolved.action() instanceof Action.Python && !resolved.files().workspace().isEmpty()) {
      // The runner warns of files that the task leaves in its own directory for another task.
      options.put("artifacts", String.join("\n", resolved.files().artifacts()));
    }
  }

  /** Tells a Python function in which form it passes values. Returns other tasks unchanged. */
  public static TaskSpec withOrigin(TaskSpec task, JobOrigin ofJob) {
    JobOrigin origin = PythonValues.origin(task, ofJob);
    if (origin == JobOrigin.CURRENT || !(task.action() instanceof Action.Python python)) {
      return task;
    }
    Map<String, String> options = new TreeMap<>(python.options());
    options.put("origin", origin.toString());
    return task.withAction(new Action.Python(options, python.params()));
  }

  private static boolean isTypedItem(Action.Argument written, TaskSpec task) {
    return task.get(TaskOption.TYPED_ITEMS)
        && !task.get(TaskOption.TEXT_ITEM)
        && written.text().equals(task.env().get(FanOut.VARIABLE));
  }

  /** Returns an argument as JSON. A lone reference keeps the type of the referenced value. */
  private static String json(Action.Argument written, Resolver resolver, TaskSpec task)
      throws ExpressionException {
    String text = resolver.text(written.text());
    Matcher reference = Expression.BRACES.matcher(written.text());
    TypedValue value =
        (reference.matches() ? resolver.value(reference.group(1)) : Optional.<TypedValue>empty())
            .orElse(TypedValue.untyped(text));
    if (written.json() && value.type() != ValueType.NUMBER) {
      return text.isEmpty() ? "null" : new TypedValue(text, ValueType.JSON).json();
    }
    if (isTypedItem(written, task)) {
      value = value.structured();
    }
    return value.type() == ValueType.UNKNOWN || value.type().isText()
        ? JsonArray.quoted(text)
        : value.exactJson();
  }
}
