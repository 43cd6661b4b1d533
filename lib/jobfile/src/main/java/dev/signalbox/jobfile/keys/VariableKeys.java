package dev.signalbox.jobfile.keys;

import dev.signalbox.core.access.TaskVariables;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.util.List;

/** The keys by which a task reads and sets the current variables of its namespace. */
final class VariableKeys {
  private static final Type<List<String>> NAMES =
      Type.oneOrMore(
          name ->
              !name.isNull()
                  && (name.text().equals(TaskVariables.ALL) || Bounds.isVariable(name.text())),
          "names of variables, or \"*\" for all");

  private VariableKeys() {}

  static Key<TaskSpec, List<String>> reads(KeyTable<TaskSpec> table) {
    return key(
        table,
        "reads-vars",
        TaskOption.READS_VARS,
        "The [variables](../guides/variables.md#variables-that-tasks-set) that each attempt gets with their current values, or `\"*\"` for all.");
  }

  static Key<TaskSpec, List<String>> sets(KeyTable<TaskSpec> table) {
    return key(
        table,
        "sets-vars",
        TaskOption.SETS_VARS,
        "The variables that the task may set or delete, or `\"*\"` for all.");
  }

  private static Key<TaskSpec, List<String>> key(
      KeyTable<TaskSpec> table, String name, TaskOption<List<String>> option, String description) {
    return table
        .key(name, NAMES, description)
        .maps(task -> task.get(option), (task, names) -> task.with(option, names));
  }
}
