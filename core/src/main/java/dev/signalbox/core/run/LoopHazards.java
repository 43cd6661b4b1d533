package dev.signalbox.core.run;

import dev.signalbox.core.expression.References;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.FileKeys;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The warnings for a loop or repetition that does not pass on the results that it seems to. */
final class LoopHazards {
  private LoopHazards() {}

  /** For a task that is about to be skipped: whether only some items of a loop are the cause. */
  static Optional<Warning> skippedItem(Run run, int task, RunContext context) {
    TaskSpec spec = run.taskSpec(task);
    if (spec.when().rule() != TriggerRule.ALL_SUCCEEDED) {
      return Optional.empty();
    }
    return Upstream.withItems(run, spec.needs())
        .filter(item -> run.task(item).state() == TaskState.SKIPPED)
        .filter(item -> run.task(item).last().isPresent())
        .mapToObj(run::taskSpec)
        .filter(item -> item.maySkipItself() && !item.isApproval())
        .findFirst()
        // Only now, because the result of a skipped task costs a search of all its upstream tasks.
        .filter(_ -> eachNeedHasWorked(run, spec))
        .filter(_ -> !(Triggers.byCondition(run, task, context) instanceof Triggers.Verdict.Skip))
        .map(
            item ->
                WarningCode.LOOP_SKIPPED_ITEM.of(
                    "it does not run for the items that have succeeded, because %s was skipped; give it \"when: none-failed\""
                        .formatted(item.name())));
  }

  /** A loop over a plain list has no task of its own, so its items are grouped here. */
  private static boolean eachNeedHasWorked(Run run, TaskSpec task) {
    Map<String, Set<Upstream.Result>> byNeed = new TreeMap<>();
    for (String need : task.needs()) {
      String loop = run.taskSpec(run.spec().indexOf(need)).listLoop();
      byNeed
          .computeIfAbsent(loop.isEmpty() ? need : loop, _ -> EnumSet.noneOf(Upstream.Result.class))
          .addAll(Upstream.results(run, List.of(need)));
    }
    return byNeed.values().stream().allMatch(LoopHazards::hasWorked);
  }

  private static boolean hasWorked(Set<Upstream.Result> results) {
    return Upstream.satisfies(TriggerRule.NONE_FAILED, results)
        && !Upstream.satisfies(TriggerRule.ALL_SKIPPED, results);
  }

  /** For an attempt: whether it reads a loop's query output that is a list only for some items. */
  static Optional<Warning> mixedRows(Run run, int task) {
    TaskSpec reader = run.taskSpec(task);
    if (reader.needs().isEmpty()) {
      return Optional.empty();
    }
    return Artifacts.outputsReadBy(reader).stream()
        .filter(reference -> mixesRows(run, reader, reference))
        .findFirst()
        .map(
            reference ->
                WarningCode.LOOP_MIXED_ROWS.of(
                    "%s has a list for some items, and a plain value for those with one row; aggregate the rows into an array"
                        .formatted(reference)));
  }

  private static boolean mixesRows(Run run, TaskSpec reader, String reference) {
    int loop = run.spec().indexOf(reader.sibling(ValueNames.taskOf(reference)));
    if (loop < 0 || !Upstream.isLoop(run.taskSpec(loop))) {
      return false;
    }
    String output = reference.substring(reference.lastIndexOf('.') + 1);
    return run.spec().tasks().needs(loop).stream()
            .takeWhile(item -> run.taskSpec(item).action() instanceof Action.Sql)
            .flatMap(item -> run.values(item).find(output).stream())
            .filter(value -> !value.json().equals("null"))
            .map(value -> value.json().startsWith("["))
            .distinct()
            .count()
        > 1;
  }

  /** For a nested job that has repeated: an output in use that its last repetition lacks. */
  static Optional<Warning> staleOutput(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    Set<String> stale = new TreeSet<>();
    Set<String> last = Set.of();
    for (int round : run.spec().tasks().needs(task)) {
      if (run.task(round).state() == TaskState.SUCCEEDED) {
        last = run.outputs(round).texts().keySet();
        stale.addAll(last);
      }
    }
    stale.removeAll(last);
    Stream<String> read =
        run.spec().tasks().readers(task).stream()
            .map(run::taskSpec)
            .flatMap(
                reader ->
                    Artifacts.outputsReadBy(reader).stream()
                        .filter(
                            name -> reader.sibling(ValueNames.taskOf(name)).equals(spec.name())))
            .map(name -> name.substring(name.lastIndexOf('.') + 1));
    return Stream.concat(read, spec.get(TaskOption.EXPORTS).values().stream())
        .filter(stale::contains)
        .findFirst()
        .map(
            name ->
                WarningCode.REPEAT_STALE_OUTPUT.of(
                    "its output %s is from an earlier repetition, because the last one did not write it"
                        .formatted(name)));
  }

  /**
   * For an attempt: whether it replaces a batch of an earlier repetition. A task that does not
   * continue from its own outputs is taken to poll or refresh, unless it has received items.
   */
  static Optional<Warning> overwritten(Run run, int task) {
    TaskSpec spec = run.taskSpec(task);
    if (!spec.get(TaskOption.ACCUMULATES)) {
      return Optional.empty();
    }
    boolean continues =
        References.inProgram(spec).anyMatch(each -> each.root().matches("self|state"));
    String count = spec.action() instanceof Action.Copy ? "rows" : "items";
    boolean hadData =
        run.task(task).successes().stream()
            .map(attempt -> attempt.values().text(count).orElse(""))
            .anyMatch(
                text ->
                    !text.equals("0") && (continues || (count.equals("items") && !text.isEmpty())));
    return targets(run, spec)
        .filter(name -> hadData && !name.matches("(?s).*\\$\\{(self|state)\\..*"))
        .findFirst()
        .map(
            name ->
                WarningCode.REPEAT_OVERWRITTEN.of(
                    "each repetition replaces %s, so the data of earlier ones is lost"
                        .formatted(name)));
  }

  /** What the task replaces as a whole. A script may add to its files instead. */
  private static Stream<String> targets(Run run, TaskSpec task) {
    if (task.action() instanceof Action.Copy copy) {
      CopySpec target = copy.target();
      boolean replaces =
          (target.mode() == CopySpec.Mode.REPLACE || target.mode() == CopySpec.Mode.WINDOW)
              && !task.get(TaskOption.COPY_OPTIONS).keys().has(FileKeys.Name.IF_EXISTS);
      return Stream.of(target.artifact(), target.table())
          .filter(name -> replaces && !name.isEmpty());
    }
    // The worker warns of a request whose rows "into" loads.
    int load = run.spec().indexOf(task.name().replaceFirst("-fetch$", ""));
    return task.action() instanceof Action.Extension own
            && !own.settings().containsKey("partial")
            && !(load >= 0 && run.taskSpec(load).action() instanceof Action.Copy)
        ? task.files().artifacts().stream().filter(CopySpec::isFile)
        : Stream.empty();
  }
}
