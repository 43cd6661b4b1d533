package dev.signalbox.core.retry;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Basis;
import dev.signalbox.core.run.Carryover;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.Teardowns;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Collects warnings for users about how a retry differs from running the job from scratch. */
final class RetryWarnings {
  private static final int NAMES_MAX = 10;

  private final RetryFamily family;
  private final Run base;
  private final RetryPlanner.Trial trial;
  private final List<Warning> warnings = new ArrayList<>();

  RetryWarnings(RetryFamily family, Run base, RetryPlanner.Trial trial) {
    this.family = family;
    this.base = base;
    this.trial = trial;
  }

  List<Warning> all() {
    return warnings.stream().map(each -> each.withText(Bounds.message(each.text()))).toList();
  }

  void ofOtherRetries(List<Run> unknown) {
    if (!base.id().equals(family.retried().id())) {
      int version = base.submission().origin().version();
      warnings.add(
          WarningCode.RETRY_OTHER_PLAN.of(
              "this continues %s, an unfinished retry of %s%s"
                  .formatted(
                      base.id(),
                      family.retried().id(),
                      version > trial.run().submission().origin().version()
                          ? ", but with an older version of the job than "
                              + version
                              + "; consider --latest"
                          : "")));
    }
    List<String> finished = new ArrayList<>();
    List<String> unfinished = new ArrayList<>();
    unknown.forEach(
        run -> (RetryFamily.isComplete(run) ? finished : unfinished).add(run.id().toString()));
    add(
        WarningCode.RETRY_REPEATED_WORK,
        "this repeats work that other retries have already finished",
        finished);
    add(
        WarningCode.RETRY_REPEATED_WORK,
        "the results of these other retries are not used, so their work may be repeated",
        unfinished);
  }

  void ofResults(Map<String, Reuse.Result> results) {
    trial.redefinitions().forEach(text -> warnings.add(WarningCode.RETRY_OTHER_PLAN.of(text)));
    add(
        WarningCode.RETRY_STALE_RESULT,
        "reused although their set-up runs again, so whatever they put into its resource is missing",
        trial.beforeTeardown());
    add(
        WarningCode.RETRY_STALE_RESULT,
        "reused although a later hook has run; if that undoes it, retry the whole run, and use tears-down instead of hooks",
        results.keySet().stream().filter(name -> mayBeUndone(name, results)).toList());
    for (Basis.Aspect aspect : Basis.Aspect.values()) {
      List<String> names = new ArrayList<>();
      results.forEach(
          (name, result) -> {
            if (result.changed().contains(aspect) && result.state() != TaskState.SKIPPED) {
              names.add(name);
            }
          });
      add(WarningCode.RETRY_STALE_RESULT, "reused although " + subject(aspect) + " changed", names);
    }
    add(
        WarningCode.RETRY_STALE_RESULT,
        "skipped now, but the effects of an earlier success remain",
        names(trial.dropped().stream()));
  }

  /** Whether the task is a reused hook {@code before}, whose job has a hook that may clean up. */
  private boolean mayBeUndone(String name, Map<String, Reuse.Result> results) {
    int index = ("." + name).endsWith("." + TaskSpec.BEFORE_HOOK) ? base.spec().indexOf(name) : -1;
    return index >= 0
        && Objects.requireNonNull(results.get(name)).kind() == Reuse.Kind.SUCCEEDED
        && Stream.of(TaskSpec.FAILURE_HOOK, TaskSpec.ALWAYS_HOOK)
            .map(hook -> base.spec().indexOf(base.taskSpec(index).sibling(hook)))
            .filter(hook -> hook >= 0 && !base.task(hook).attempts().isEmpty())
            .anyMatch(hook -> !base.taskSpec(hook).action().kind().equals("notify"));
  }

  /**
   * The warnings of the reused tasks, whose hazards are still in the data. A warning that counts
   * others may stand for reused tasks too.
   */
  static List<Warning> ofReused(List<Run> earlier, Map<String, Reuse.Result> results) {
    Set<RunId> sources = new TreeSet<>();
    results.values().stream().flatMap(each -> Stream.ofNullable(each.run())).forEach(sources::add);
    List<Warning> kept = new ArrayList<>();
    for (Run run : earlier) {
      for (Warning warning : RunMetadata.warnings(run)) {
        Reuse.Result result = results.get(warning.task());
        boolean reused = result != null && writerOf(run, warning.task()).equals(result.run());
        if (!warning.task().isEmpty()
            && (reused || (warning.more() > 0 && sources.contains(run.id())))
            && !kept.contains(warning)) {
          kept.add(warning);
        }
      }
    }
    return kept;
  }

  /** The run that has produced the task's result: this one, or the one that it has reused. */
  private static RunId writerOf(Run run, String task) {
    return Optional.of(run.spec().indexOf(task))
        .filter(index -> index >= 0 && run.task(index).attempts().isEmpty())
        .flatMap(index -> Reuse.resultOf(run, index))
        .map(Reuse.Result::run)
        .orElse(run.id());
  }

  private String subject(Basis.Aspect aspect) {
    String prefix = aspect == Basis.Aspect.PARAMS ? "params." : "vars.";
    List<String> values =
        trial.changedValues().stream().filter(name -> name.startsWith(prefix)).toList();
    return switch (aspect) {
      case DEFINITION -> "the definition";
      case PARAMS, VARIABLES -> values.isEmpty() ? aspect.words() : listed(values);
      case ASSETS, QUESTION, UPSTREAM -> aspect.words();
    };
  }

  void ofAppends(List<String> repeated) {
    add(
        WarningCode.RETRY_REPEATED_APPEND,
        "these appends may have committed before; they run again because the task, a parameter or an upstream task changes, which can double rows",
        repeated);
  }

  void ofCommittedAppends(List<String> repeated) {
    add(
        WarningCode.RETRY_REPEATED_APPEND,
        "these appends have succeeded before and run again, which can double rows",
        repeated);
  }

  void ofState(Map<String, Carryover.Start> starts, List<String> overtaken, List<String> held) {
    Run shape = trial.run();
    Map<String, List<String>> byText = new TreeMap<>();
    for (int task : runningWithState().toArray()) {
      Carryover.Start start = starts.get(StateKey.slots(shape, task).getFirst());
      String key = StateKey.of(shape, task).task();
      String text;
      if (!overtaken.contains(key)) {
        text =
            held.contains(key)
                ? "these tasks do not change the job's state, so the next run repeats their work"
                : "";
      } else if (start == null || start.next() == null) {
        text =
            "these tasks did not finish before, and continue from the state that a later run has stored";
      } else {
        text =
            "these tasks start from their earlier state, so they may repeat the work of later runs, whose state is kept";
      }
      byText.computeIfAbsent(text, _ -> new ArrayList<>()).add(shape.taskSpec(task).name());
    }
    byText.remove("");
    byText.forEach((text, names) -> add(WarningCode.RETRY_TASK_STATE, text, names));
  }

  void ofSetState(Set<String> recorded, Map<String, Carryover.Start> starts) {
    add(
        WarningCode.RETRY_TASK_STATE,
        "these tasks start from the state that a user has set or cleared, not from their earlier state",
        names(
            runningWithState()
                .filter(
                    task -> {
                      String slot = StateKey.slots(trial.run(), task).getFirst();
                      return recorded.contains(slot) && !starts.containsKey(slot);
                    })));
  }

  private IntStream runningWithState() {
    return StateStarts.statefulTasks(trial.run())
        .filter(task -> trial.running().get(task) && !RunMetadata.hasBackfillState(trial.run()));
  }

  /** The warnings for a run of selected tasks that reuses nothing from an earlier run. */
  static List<Warning> ofSelection(RetryPlanner.Trial trial) {
    Run shape = trial.run();
    List<String> names =
        StateStarts.statefulTasks(shape)
            .filter(task -> trial.running().get(task) && StateStarts.leavesOutReaders(shape, task))
            .mapToObj(task -> shape.taskSpec(task).name())
            .toList();
    return names.isEmpty()
        ? List.of()
        : List.of(
            WarningCode.RETRY_TASK_STATE.of(
                "these tasks store their state, but the tasks after them do not run, and will miss that data: "
                    + listed(names)));
  }

  void ofResources() {
    Set<Teardowns.Resource> released = new LinkedHashSet<>(Teardowns.released(trial.run()));
    family.all().forEach(run -> released.addAll(Teardowns.released(run)));
    for (Run run : family.all()) {
      Map<Teardowns.Resource, List<String>> open = Teardowns.unreleased(run);
      open.keySet().removeAll(released);
      if (!open.isEmpty()) {
        warnings.add(
            WarningCode.RETRY_UNRELEASED.of(
                "this does not release the resources of %s; to do that, run: signalbox retry %1$s --task %s"
                    .formatted(run.id(), String.join(" --task ", Teardowns.names(open)))));
      }
    }
    add(
        WarningCode.RETRY_UNRELEASED,
        "these teardowns use the run's id, which is not that of the run that created their resources",
        names(trial.running().stream().filter(this::releasesByRunId)));
  }

  private boolean releasesByRunId(int task) {
    TaskSpec spec = trial.run().taskSpec(task);
    return spec.get(TaskOption.TEARS_DOWN).stream()
            .map(setUp -> trial.run().spec().indexOf(spec.sibling(setUp)))
            .anyMatch(setUp -> setUp >= 0 && !trial.running().get(setUp))
        && Stream.concat(spec.texts().stream(), spec.action().code().stream())
            .anyMatch(text -> text.contains("run.id") || text.contains("SIGNALBOX_RUN"));
  }

  private List<String> names(IntStream tasks) {
    return tasks.mapToObj(task -> trial.run().taskSpec(task).name()).toList();
  }

  private void add(WarningCode code, String text, List<String> names) {
    if (!names.isEmpty()) {
      warnings.add(code.of(text + ": " + listed(names)));
    }
  }

  static String listed(List<String> names) {
    return listed(names, NAMES_MAX);
  }

  static String listed(List<String> names, int most) {
    String first = String.join(", ", names.subList(0, Math.min(most, names.size())));
    return names.size() > most ? first + " and " + (names.size() - most) + " more" : first;
  }
}
