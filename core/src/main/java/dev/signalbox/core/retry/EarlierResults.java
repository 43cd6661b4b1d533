package dev.signalbox.core.retry;

import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ActionCodec;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.SqlSteps;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.run.ChildTasks;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunContext;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.Triggers;
import dev.signalbox.core.run.Upstream;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The results that the retried run recorded, by task name. */
public final class EarlierResults {
  private static final Pattern NUMBERED = Pattern.compile(".*\\.[0-9]+");

  /** The length of the hash that identifies an item. */
  private static final int ITEM_CHARS = 16;

  private final Map<String, Reuse.Result> results = new TreeMap<>();

  /** The task specs as they ran; for an expanded task, as it was submitted. */
  private final Map<String, TaskSpec> specs = new TreeMap<>();

  /** The names of all tasks and loops, except for those in {@link #added}. */
  private final Set<String> known = new TreeSet<>();

  private final Set<String> added = new TreeSet<>();
  private final Set<String> expanded = new TreeSet<>();
  private final Set<String> finished = new TreeSet<>();
  private final Map<String, String> checkpoints = new TreeMap<>();
  private final Map<String, String> params;
  private final Map<String, String> items = new TreeMap<>();
  private final Set<String> leftOut = new TreeSet<>();

  /** By task, the loop items among its needs. */
  private final Map<String, List<String>> neededItems = new TreeMap<>();

  /** The names of the items that have results, by their identity. */
  private final Map<String, List<String>> itemNames = new TreeMap<>();

  /**
   * @param runs the retried run. If it covers only part of its job, the runs that it retried
   *     follow, newest first. Empty if the new run is not a retry
   */
  public EarlierResults(List<Run> runs, RunContext context) {
    params =
        runs.isEmpty()
            ? Map.of()
            : ValueNames.withoutVariables(runs.getFirst().submission().effectiveValues()).texts();
    for (Run run : runs) {
      TaskGroups groups = new TaskGroups(run.spec());
      Reuse reuse = run.submission().origin().reuse();
      if (reuse != null) {
        inherit(reuse);
      }
      for (int task = 0; task < run.tasks().size(); task++) {
        TaskSpec spec = run.taskSpec(task);
        if (specs.putIfAbsent(spec.name(), spec) == null) {
          record(run, task, context);
          items.put(spec.name(), item(run, task));
          neededItems.put(spec.name(), neededItems(run, task, groups));
        }
        if (!added.contains(spec.name())) {
          known.addAll(groups.lineage(spec));
        }
      }
    }
    results.forEach(
        (name, result) ->
            itemNames
                .computeIfAbsent(identity(name, result.item()), _ -> new ArrayList<>())
                .add(name));
  }

  /** Inherits reused results, including those of tasks that a failed or cancelled run missed. */
  private void inherit(Reuse reuse) {
    added.addAll(reuse.added());
    reuse
        .results()
        .forEach(
            (task, result) -> {
              if (result.kind() != Reuse.Kind.LEFT_OUT && !specs.containsKey(task)) {
                results.put(task, result);
              } else if (!specs.containsKey(task)) {
                leftOut.add(task);
              }
            });
  }

  private void record(Run run, int task, RunContext context) {
    TaskSpec spec = run.taskSpec(task);
    TaskState state = run.task(task).state();
    boolean partial = run.submission().origin().scope() == Origin.Scope.PART;
    if (state == TaskState.SUCCEEDED
        || (state == TaskState.SKIPPED && !partial && Upstream.failure(run, task).isEmpty())) {
      finished.add(spec.name());
    }
    if (spec.standsForOthers()) {
      expanded.add(spec.name());
    } else if (Reuse.resultOf(run, task).isEmpty()) {
      // If a task was due to start but is skipped, a user skipped it.
      boolean skipped =
          state == TaskState.SKIPPED
              && Triggers.of(run, task, context) instanceof Triggers.Verdict.Start;
      if (state == TaskState.SUCCEEDED || skipped) {
        Reuse.Kind kind = skipped ? Reuse.Kind.SKIPPED : Reuse.Kind.SUCCEEDED;
        Blob artifacts = run.artifacts(task).orElse(null);
        results.put(
            spec.name(),
            new Reuse.Result(
                kind, run.id(), run.endedMs(), item(run, task), run.values(task), artifacts));
      } else if (state == TaskState.FAILED && !run.failsRun(task) && hasContinued(run, task)) {
        results.put(
            spec.name(),
            new Reuse.Result(
                Reuse.Kind.FAILED, run.id(), run.endedMs(), item(run, task), Values.NONE, null));
      } else if (!ChildTasks.done(run, task).isEmpty()) {
        checkpoints.put(spec.name(), String.join(",", ChildTasks.done(run, task)));
      } else if (Engines.isInWorkflow(spec) && spec.action() instanceof Action.Database) {
        run.values(task)
            .text(SqlSteps.RESUME_VALUE)
            .or(() -> Optional.ofNullable(spec.env().get(SqlSteps.FROM_VARIABLE)))
            .ifPresent(statement -> checkpoints.put(spec.name(), statement));
      }
    }
  }

  /** Whether a downstream task has succeeded, which retrying this task would run again. */
  private static boolean hasContinued(Run run, int task) {
    return run.spec().tasks().downstream(task).stream()
        .anyMatch(
            next ->
                run.task(next).state() == TaskState.SUCCEEDED
                    && !run.taskSpec(next).standsForOthers()
                    && run.taskSpec(next).when().rule() != TriggerRule.ALWAYS);
  }

  /** Whether the retry changes parameters, which invalidates the earlier run's approvals. */
  boolean hasOtherParams(Submission next) {
    return next.params().entrySet().stream()
        .anyMatch(each -> !each.getValue().equals(params.get(each.getKey())));
  }

  /** A hash of the task's loop items; empty if its name alone identifies the task. */
  static String item(Run run, int task) {
    StringBuilder items = new StringBuilder();
    for (int at = task; at >= 0; at = run.spec().indexOf(run.taskSpec(at).parent())) {
      TaskSpec spec = run.taskSpec(at);
      String item = spec.env().get(FanOut.VARIABLE);
      if (item != null) {
        items.append(item);
      } else if (spec.get(TaskOption.EXPRESSIONS) && spec.fanOut().isOfItem()) {
        spec.get(TaskOption.ITEM).forEach(items::append);
      } else if (NUMBERED.matcher(spec.name()).matches()) {
        items.append(
            switch (spec.action()) {
              case Action.JobCall job -> itemParams(job);
              case Action.Wait wait -> ActionCodec.fields(wait);
              default -> "";
            });
      }
      items.append(items.isEmpty() ? "" : "\0");
    }
    return items.isEmpty()
        ? ""
        : Hashes.sha256Hex(items.toString().getBytes(StandardCharsets.UTF_8))
            .substring(0, ITEM_CHARS);
  }

  /** The item's parameters without the types of level 5, so its hash is the same at all levels. */
  private static Map<String, String> itemParams(Action.JobCall job) {
    Values given = ValueNames.withoutVariables(Values.of(ActionCodec.arguments(job)));
    Values.Builder params = Values.NONE.edit();
    for (String name : given.texts().keySet()) {
      TypedValue value = given.find(name).orElseThrow();
      params.put(name, value.type() == ValueType.JSON ? value : TypedValue.untyped(value.text()));
    }
    return params.build().encoded();
  }

  boolean isEmpty() {
    return specs.isEmpty();
  }

  /** A task's name without the positions of its items, which a changed list shifts. */
  private static String identity(String name, String item) {
    return item.isEmpty() ? name : name.replaceAll("\\.[0-9]+(?=\\.|$)", ".") + " " + item;
  }

  private static List<String> neededItems(Run run, int task, TaskGroups groups) {
    return run.spec().tasks().needs(task).stream()
        .filter(need -> groups.isItem(run.taskSpec(need)))
        .map(need -> identity(run.taskSpec(need).name(), item(run, need)))
        .toList();
  }

  /** Whether a loop that the task depends on or represents has lost or reordered items. */
  boolean hasLostItems(Run run, int task, TaskGroups groups) {
    TaskSpec spec = run.taskSpec(task);
    List<String> before = neededItems.getOrDefault(spec.name(), List.of());
    return !before.isEmpty()
        && spec.standsForOthers() == wasExpanded(spec.name())
        && !neededItems(run, task, groups).stream()
            .filter(new TreeSet<>(before)::contains)
            .toList()
            .equals(before);
  }

  boolean wasLeftOut(String task) {
    return leftOut.contains(task);
  }

  /**
   * The recorded result for a task of the new run.
   *
   * @param taken the names whose results other tasks already use; this method adds to it
   */
  Optional<Reuse.Result> resultFor(Run run, int task, Set<String> taken) {
    TaskSpec spec = run.taskSpec(task);
    List<String> names = itemNames.getOrDefault(identity(spec.name(), item(run, task)), List.of());
    // The archives of a nested job refer to each other by task name, so they cannot move.
    Optional<String> source =
        Optional.of(spec.name())
            .filter(names::contains)
            .or(
                () ->
                    names.stream()
                        .filter(_ -> !item(run, task).equals(items.get(spec.name())))
                        .filter(
                            name ->
                                spec.parent().isEmpty()
                                    || Objects.requireNonNull(results.get(name)).artifacts()
                                        == null)
                        .findFirst());
    return source.filter(taken::add).map(results::get);
  }

  Optional<TaskSpec> spec(String task) {
    return Optional.ofNullable(specs.get(task));
  }

  /** Whether a task with this lineage was added to the job after the first run. */
  boolean isAdded(List<String> lineage) {
    return !isEmpty() && lineage.stream().noneMatch(known::contains);
  }

  boolean wasExpanded(String task) {
    return expanded.contains(task);
  }

  /** Whether the task has a result, or had no reason to run. */
  boolean isFinished(String task) {
    return finished.contains(task) || results.containsKey(task);
  }

  /** Where a dbt task, or a SQL program on Argo, resumes. Empty if its action has changed. */
  Optional<String> checkpointFor(TaskSpec task) {
    return spec(task.name())
        .filter(before -> before.action().equals(task.action()))
        .map(_ -> checkpoints.get(task.name()));
  }
}
