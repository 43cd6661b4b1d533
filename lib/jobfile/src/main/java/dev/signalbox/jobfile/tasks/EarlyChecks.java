package dev.signalbox.jobfile.tasks;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Check;
import dev.signalbox.core.job.CheckedTasks;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.warning.Strictness;
import dev.signalbox.core.warning.WarningCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Gives a copy that protects its table the checks that can fail it, so that it runs them before its
 * commit. The task of checks still runs afterwards, with those that only it can judge.
 */
final class EarlyChecks {
  private EarlyChecks() {}

  static List<TaskSpec> addTo(List<TaskSpec> tasks, Strictness strictness) {
    boolean warningsFail =
        strictness.violation(List.of(WarningCode.CHECK_WARNED.of(""))).isPresent();
    Map<String, TaskSpec> checkers = new HashMap<>();
    tasks.stream()
        .filter(CheckedTasks::isChecker)
        .forEach(checker -> checkers.put(CheckedTasks.checkedName(checker), checker));
    return tasks.stream()
        .map(
            task -> {
              TaskSpec checker =
                  checkers.get(task.listLoop().isEmpty() ? task.name() : task.listLoop());
              return checker != null && writesWholeTable(task, tasks)
                  ? with(task, checker, warningsFail)
                  : task;
            })
        .toList();
  }

  /** Whether no other item or repetition of the task adds to its table. */
  private static boolean writesWholeTable(TaskSpec task, List<TaskSpec> all) {
    if (!task.get(TaskOption.PROTECTS_TABLE) || !task.get(TaskOption.REPEAT).isNone()) {
      return false;
    }
    String table = table(task);
    return task.fanOut().isNone()
        ? (task.listLoop().isEmpty()
            || all.stream()
                    .filter(other -> other.listLoop().equals(task.listLoop()))
                    .filter(other -> table(other).equals(table))
                    .count()
                == 1)
        : table.contains("${each");
  }

  private static String table(TaskSpec task) {
    return task.action() instanceof Action.Copy copy ? copy.target().targetTable() : "";
  }

  private static TaskSpec with(TaskSpec task, TaskSpec checker, boolean warningsFail) {
    // A check that reads the copy's own outputs must wait for them. Outputs that a check reads as
    // SQL variables are passed only to the task of checks.
    String ownOutputs = "tasks." + CheckedTasks.checkedName(checker) + ".";
    List<Check> checks =
        (checker.action() instanceof Action.Checks all
                && task.action() instanceof Action.Copy copy
                && all.datasource().equals(copy.target().datasource()))
            ? all.checks().stream()
                .filter(check -> warningsFail || !check.warning())
                .filter(
                    check ->
                        Stream.of(ownOutputs, "'tasks.").noneMatch(check.countQuery()::contains))
                .toList()
            : List.of();
    Map<String, String> references = new TreeMap<>(checker.get(TaskOption.SQL_REFERENCES));
    references
        .keySet()
        .removeIf(text -> checks.stream().noneMatch(check -> check.countQuery().contains(text)));
    TaskSpec checked = task.with(TaskOption.EARLY_CHECKS, checks);
    if (references.isEmpty()) {
      return checked;
    }
    references.putAll(task.get(TaskOption.SQL_REFERENCES));
    return checked
        .with(TaskOption.SQL_REFERENCES, references)
        .with(TaskOption.STRICT_REFERENCES, true);
  }
}
