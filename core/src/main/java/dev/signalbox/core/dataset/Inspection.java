package dev.signalbox.core.dataset;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Check;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * An attempt's outcome after its data checks are evaluated.
 *
 * @param observations the row counts, columns and check results from a check or copy task
 */
public record Inspection(Outcome outcome, List<Observation> observations) {
  public static Inspection of(TaskSpec task, Outcome reported) {
    if (reported.state() != AttemptState.SUCCEEDED) {
      return new Inspection(reported, List.of());
    }
    return switch (task.action()) {
      case Action.Checks own -> ofChecks(own.checks(), reported);
      case Action.Copy copy -> new Inspection(reported, ofCopy(task, copy.target(), reported));
      default -> new Inspection(reported, List.of());
    };
  }

  /** The outputs with which all checks of the task pass, for a job test that does not run it. */
  public static Map<String, String> passingOutputs(Action.Checks task) {
    Map<String, String> outputs = new TreeMap<>();
    for (int i = 0; i < task.checks().size(); i++) {
      outputs.put(
          Check.COUNT_OUTPUT + i,
          Long.toString(task.checks().get(i).rule() instanceof Check.Rows rows ? rows.min() : 0));
    }
    return outputs;
  }

  private static Inspection ofChecks(List<Check> checks, Outcome reported) {
    Map<String, Observation> observed = new TreeMap<>();
    List<String> errors = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    for (int i = 0; i < checks.size(); i++) {
      Check check = checks.get(i);
      Optional<Long> count = number(reported, Check.COUNT_OUTPUT + i);
      Optional<String> problem =
          count.isPresent() ? check.problem(count.get()) : Optional.of("it has returned no count");
      problem.ifPresent(
          text ->
              (check.warning() ? warnings : errors)
                  .add(check.table() + ", " + check.name() + ": " + text));
      Observation.Status failure =
          check.warning() ? Observation.Status.WARNING : Observation.Status.FAILED;
      boolean countsAll = check.rule() instanceof Check.Rows && check.where().isEmpty();
      observed.merge(
          check.dataset(),
          Observation.of(check.dataset())
              .withColumns(
                  reported
                      .values()
                      .text(Check.COLUMNS_OUTPUT + i)
                      .flatMap(JsonArray::items)
                      .orElse(List.of()))
              .withRows(countsAll ? count.orElse(-1L) : -1, -1)
              .with(
                  new Observation.Result(
                      check.name(),
                      problem.isPresent() ? failure : Observation.Status.PASSED,
                      problem.orElse(""))),
          Observation::and);
    }
    String warning = warnings.isEmpty() ? "" : "warning: " + String.join("; ", warnings);
    String error =
        ErrorCode.TASK_CHECK_FAILED.message(String.join("; ", errors))
            + (warning.isEmpty() ? "" : "; " + warning);
    var outcome =
        new Outcome(
            errors.isEmpty() ? AttemptState.SUCCEEDED : AttemptState.FAILED,
            0,
            0,
            errors.isEmpty() ? warning : error,
            reported.silent(),
            Values.NONE,
            reported.artifacts(),
            reported.outputBytes(),
            reported.usage());
    return new Inspection(outcome, List.copyOf(observed.values()));
  }

  private static List<Observation> ofCopy(TaskSpec task, CopySpec target, Outcome reported) {
    List<String> produced = task.get(TaskOption.DATASETS).produces();
    List<String> tables = task.get(TaskOption.TABLES).produces();
    List<String> datasets =
        Stream.concat(
                tables.size() == 1 ? tables.stream() : Stream.empty(),
                produced.size() == 1 ? produced.stream() : Stream.empty())
            .distinct()
            .toList();
    return number(reported, "rows").stream()
        .flatMap(
            rows ->
                datasets.stream()
                    .map(
                        name ->
                            Observation.of(name)
                                .withRows(
                                    target.mode() == CopySpec.Mode.REPLACE ? rows : -1, rows)))
        .toList();
  }

  private static Optional<Long> number(Outcome outcome, String output) {
    return outcome
        .values()
        .text(output)
        .filter(text -> text.matches("[0-9]{1,18}"))
        .map(Long::valueOf);
  }
}
