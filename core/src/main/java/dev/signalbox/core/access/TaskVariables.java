package dev.signalbox.core.access;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.VariableReferences;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.value.TypedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The variables that an attempt reads when it starts, and sets when it ends. */
public final class TaskVariables {
  /** In {@code reads-vars} and {@code sets-vars}, stands for every variable of the namespace. */
  public static final String ALL = "*";

  /** The task output that holds a JSON object of new values. A null deletes its variable. */
  public static final String OUTPUT = "signalbox_vars";

  private TaskVariables() {}

  /** The namespace variables in the task's {@code reads-vars}, as environment variables. */
  public static Map<String, String> current(Run run, int task, SharedValues values) {
    List<String> names = run.taskSpec(task).get(TaskOption.READS_VARS);
    if (names.isEmpty()) {
      return Map.of();
    }
    String namespace = TaskSecrets.namespaceOf(run, task);
    Map<String, String> environment = new TreeMap<>();
    for (SharedValue each : values.all(SharedValue.Kind.VARIABLE)) {
      String name = FullName.name(each.name());
      if (FullName.namespace(each.name()).equals(namespace) && covers(names, name)) {
        environment.put(VariableReferences.ENVIRONMENT + name, each.text());
      }
    }
    return environment;
  }

  /**
   * Atomically stores the namespace variables that an attempt's outputs set, even if it failed.
   * Returns the outcome to record, which is a failure if they are invalid.
   */
  public static Outcome set(Step<? extends ValueView> step, Run run, int task, Outcome outcome) {
    List<String> allowed = run.taskSpec(task).get(TaskOption.SETS_VARS);
    String json = allowed.isEmpty() ? "" : outcome.values().text(OUTPUT).orElse("").strip();
    if (json.isEmpty()) {
      return outcome;
    }
    Map<String, String> given = json.startsWith("{") ? JsonArray.fields(json).orElse(null) : null;
    if (given == null) {
      return failed("the output " + OUTPUT + " is not a JSON object");
    }
    SharedValues values = step.state().values();
    List<ValueEvent> events = new ArrayList<>();
    for (Map.Entry<String, String> each : new TreeMap<>(given).entrySet()) {
      String name = each.getKey();
      String text = TypedValue.ofJson(each.getValue()).text();
      if (!Bounds.isVariable(name) || !Bounds.isName(name) || text.indexOf('\0') >= 0) {
        return failed(Quoting.quote(name) + " is not a variable's name, or has a NUL character");
      }
      if (!covers(allowed, name)) {
        return failed("add " + name + " to the task's \"sets-vars\"");
      }
      String fullName = FullName.in(TaskSecrets.namespaceOf(run, task), name);
      if (each.getValue().strip().equals("null")) {
        values
            .get(SharedValue.Kind.VARIABLE, fullName)
            .map(ValueEvent.ValueGone::new)
            .ifPresent(events::add);
        values = values.without(SharedValue.Kind.VARIABLE, fullName);
      } else {
        String author = "run " + run.id() + " of " + TaskDatasets.job(run, task);
        var next =
            new SharedValue(
                SharedValue.Kind.VARIABLE, fullName, text, author, step.state().clockMs());
        events.add(new ValueEvent.ValueShared(next));
        values = values.with(next);
      }
    }
    if (step.state().accessRules().isTooMany(step.state(), TaskDatasets.job(run, task), values)) {
      return failed("the cluster has reached its limit of variables and secrets; delete some");
    }
    events.forEach(step::emit);
    return outcome.with(outcome.values().filter(name -> !name.equals(OUTPUT)));
  }

  /** Whether a task has set the variable last, so that it is a job's data and not a setting. */
  public static boolean isSetByTask(SharedValue variable) {
    return variable.author().matches("run r[0-9]+ of \\S+");
  }

  private static boolean covers(List<String> names, String name) {
    return names.contains(ALL) || names.contains(name);
  }

  private static Outcome failed(String why) {
    return Outcome.failed(
        ErrorCode.TASK_OUTPUTS_INVALID, "cannot set the task's variables: " + why);
  }
}
