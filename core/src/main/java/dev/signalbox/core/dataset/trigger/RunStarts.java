package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.Dataset;
import dev.signalbox.core.dataset.DatasetUpdate;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.JobWindows;
import dev.signalbox.core.dataset.Replicas;
import dev.signalbox.core.dataset.SameWork;
import dev.signalbox.core.dataset.Versions;
import dev.signalbox.core.expression.References;
import dev.signalbox.core.failure.Failure;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.FinalTables;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.DatasetCondition;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RunKeys;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunDetails;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunInputs;
import dev.signalbox.core.run.RunKind;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.ScheduleDecisions;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies the facts about datasets to each new run, however it was started. */
public final class RunStarts {
  private RunStarts() {}

  /**
   * Records the run's key and the versions of its inputs. A retry waits if they are not ready, and
   * a manual run gets a warning.
   */
  public static Submission prepare(TriggerView state, Submission submitted) {
    RegisteredJob job =
        state.readinessRules().recordsVersions()
            ? state.jobs().get(submitted.spec().name()).orElse(null)
            : null;
    if (job == null) {
      return submitted;
    }
    Submission run = Followers.warned(state, prepare(state, job, submitted));
    return OriginWarnings.atStart(state, job, withRepetition(state, run));
  }

  private static Submission withRepetition(TriggerView state, Submission run) {
    return state
        .datasets()
        .formerSchedule(run.spec().name())
        .filter(old -> run.cause() == Cause.SCHEDULE && old.contains(run.tickMs().orElse(0)))
        .map(old -> RunMetadata.warned(run, old.warning()))
        .orElse(run);
  }

  private static Submission prepare(TriggerView state, RegisteredJob job, Submission submitted) {
    RunInputs given = inputs(submitted);
    String key =
        job.keys().isNone()
            ? ""
            : Bounds.cut(
                submitted.effectiveParams().getOrDefault(job.keys().param(), ""),
                RunKeys.CHARS_MAX);
    Submission run =
        RunMetadata.withInputs(
            submitted,
            given.with(
                key,
                reusesResults(submitted) ? reusedVersions(state, job, given) : Map.of(),
                false));
    if (!job.keys().isNone() && !job.keys().accepts(key)) {
      run =
          RunMetadata.warned(
              run,
              WarningCode.RUN_UNKNOWN_KEY.of(Quoting.quote(key) + " is not one of the job's keys"));
    }
    if (state.recordingRules().warnsOfOlderData() && replacesNewerData(state, run, key)) {
      run =
          RunMetadata.warned(
              run, WarningCode.RUN_OLDER_DATA.of("this replaces a table that has a later window"));
    }
    if (run.origin().version() == 0
        || (state.lineage().inputsOf(job.name()).isEmpty()
            && job.schedule().after().jobs().isEmpty())) {
      return run;
    }
    if (state.recordingRules().warnsOfOlderData()) {
      run = withMissingUpdates(job, run);
    }
    boolean checked = List.of(Cause.SCHEDULE, Cause.DATASET, Cause.BACKFILL).contains(run.cause());
    List<Blocker> blockers = checked ? List.of() : blockers(state, job, run);
    return (mayWait(state, job, run) && isWorthWaiting(blockers))
        ? RunMetadata.withInputs(run, inputs(run).with(key, inputs(run).versions(), true))
        : read(state, job, run, blockers);
  }

  private static Submission withMissingUpdates(RegisteredJob job, Submission run) {
    RunDetails.Updates updates = run.origin().details().updates();
    boolean lacks =
        updates == null
            ? (run.cause() == Cause.BACKFILL && !job.schedule().datasets().trigger().isNone())
            : (updates.omitted() > 0 && !reads(run, "run.updates_omitted"));
    if (!lacks || !reads(run, "run.updates")) {
      return run;
    }
    return RunMetadata.warned(
        run,
        WarningCode.RUN_MISSING_UPDATES.of(
            updates == null
                ? "run.updates is empty in a backfill or repair; a retry keeps a run's updates"
                : "run.updates lacks %d of the run's updates".formatted(updates.omitted())));
  }

  private static boolean reads(Submission run, String name) {
    return run.spec().tasks().stream()
        .flatMap(task -> Stream.concat(References.inProgram(task), References.beforeStart(task)))
        .anyMatch(each -> (each.path() + ".").startsWith(name + "."));
  }

  /** The server checks a retry, which need not have a window. */
  private static boolean replacesNewerData(TriggerView state, Submission run, String key) {
    boolean byHand = run.cause() == Cause.MANUAL || run.cause() == Cause.BACKFILL;
    DataWindow window = byHand ? state.windowOf(run).orElse(null) : null;
    if (window == null) {
      return false;
    }
    FinalTables tables = FinalTables.of(run.spec());
    String namespace = FullName.namespace(run.spec().name());
    return tables.loadsByReference()
        && run.spec().tasks().stream()
            .flatMap(task -> DatasetUse.of(task).produces().stream())
            .flatMap(name -> state.datasets().get(FullName.in(namespace, name)).stream())
            .map(Dataset::last)
            .filter(update -> update.key().equals(key))
            .flatMap(update -> Stream.ofNullable(update.content().window()))
            .anyMatch(window::endsBefore);
  }

  /** A run from before feature level 6 has no versions. It is older than all recorded parts. */
  private static Map<String, Long> reusedVersions(
      TriggerView state, RegisteredJob job, RunInputs given) {
    Map<String, Long> versions = new TreeMap<>(given.versions());
    if (versions.isEmpty()) {
      state.lineage().inputsOf(job.name()).forEach(name -> versions.put(name, 0L));
    }
    return versions;
  }

  private static RunInputs inputs(Submission run) {
    return run.origin().details().inputs();
  }

  private static boolean reusesResults(Submission run) {
    Reuse reuse = run.origin().reuse();
    return run.origin().retried() != null
        && (reuse == null
            ? run.origin().scope() != Origin.Scope.WHOLE
            : !reuse.results().isEmpty());
  }

  /** Only a retry waits, and only if the run that it repeats has waited too. */
  private static boolean mayWait(TriggerView state, RegisteredJob job, Submission run) {
    RunKind trigger = run.origin().details().trigger();
    return run.cause() == Cause.RETRY
        && run.origin().scope() != Origin.Scope.PART
        && state.readinessRules(job.rules()).tracksWork()
        && !run.spec().keepsRelease05()
        && (trigger == RunKind.SCHEDULED
            || trigger == RunKind.DATASET
            || trigger == RunKind.BACKFILL);
  }

  /** A user who retries despite a gap may know of data that Signalbox has not recorded. */
  private static boolean isWorthWaiting(List<Blocker> blockers) {
    return blockers.stream()
        .anyMatch(each -> each.kind() != Blocker.Kind.NO_DATA || !each.job().isEmpty());
  }

  static List<Blocker> blockers(TriggerView state, RegisteredJob job, Submission run) {
    return Readiness.ofRun(
        state,
        job,
        inputs(run).key(),
        state.windowOf(run).orElse(null),
        run.origin().details().updates() != null);
  }

  private static Submission read(
      TriggerView state, RegisteredJob job, Submission submitted, List<Blocker> blockers) {
    RunInputs given = inputs(submitted);
    DataWindow window = state.windowOf(submitted).orElse(null);
    Submission run = submitted;
    for (Warning warning : warnings(state, job, submitted, blockers)) {
      run = RunMetadata.warned(run, warning);
    }
    Map<String, Long> versions = new TreeMap<>();
    state
        .lineage()
        .inputsOf(job.name())
        .forEach(name -> versions.put(name, state.datasets().lastNumber(name)));
    DatasetCondition need = job.awaitedDatasets();
    boolean ignores =
        state
            .backfills()
            .get(run.origin().backfill())
            .filter(each -> each.order().ignoresInputs())
            .isPresent();
    if (window != null
        && !ignores
        && !need.isNone()
        && !run.origin().details().carryover().ofWholeRun().isEmpty()) {
      need.missing(name -> Completeness.isWhole(state, name, given.key(), window))
          .forEach(name -> versions.replace(name, RunInputs.MISSING));
    }
    given.versions().forEach((name, reused) -> versions.merge(name, reused, Math::min));
    if (window != null
        && RunMetadata.mayBeRead(run.spec(), state.level())
        && (state.datasets().inbox(job.name(), given.key()).runs().windows().hasLater(window)
            || state
                .datasets()
                .parts()
                .runs(job.name(), given.key())
                .coverage()
                .hasLaterBefore(window, state.clockMs()))) {
      run = OriginWarnings.afterLaterWindow(state, run);
    }
    return RunMetadata.withInputs(run, given.with(given.key(), versions, false));
  }

  private static List<Warning> warnings(
      TriggerView state, RegisteredJob job, Submission run, List<Blocker> blockers) {
    List<Warning> warnings = new ArrayList<>();
    BlockedWaits.describe(state, job.name(), blockers)
        .map(RunMetadata::releaseWarning)
        .ifPresent(warnings::add);
    for (String dataset : Versions.changed(state, run)) {
      warnings.add(
          WarningCode.DATASET_OUTDATED.of(
              "dataset %s has changed since the reused tasks ran, so the result is outdated; retry the whole run, or run: signalbox repair %s"
                  .formatted(dataset, job.name())));
    }
    var states = new JobWindows(state);
    for (String dataset : state.lineage().inputsOf(job.name())) {
      if (states.isLeftOutdated(dataset, inputs(run).key(), state.windowOf(run).orElse(null))) {
        warnings.add(
            WarningCode.DATASET_OUTDATED.of(
                "dataset %1$s is outdated; run: signalbox repair %1$s".formatted(dataset)));
      }
      skippedBy(state, dataset, state.windowOf(run).orElse(null))
          .map(
              failed ->
                  WarningCode.DATASET_INCOMPLETE.of(
                      "dataset %s lacks the data that r%d took before it failed; run: signalbox retry r%2$d --failed"
                          .formatted(dataset, failed.run())))
          .ifPresent(warnings::add);
    }
    return warnings;
  }

  /** A failure whose file or watermark no later run gets, although one has updated the dataset. */
  private static Optional<Failure> skippedBy(
      TriggerView state, String dataset, @Nullable DataWindow window) {
    DatasetKind kind = state.lineage().kindOf(dataset);
    return state.lineage().producersOf(dataset).stream()
        .filter(job -> kind != DatasetKind.SNAPSHOT && FullName.sameNamespace(dataset).test(job))
        .flatMap(state.failures()::passed)
        .filter(failed -> failed.work().effects().hasTakenData())
        .filter(
            failed -> {
              DataWindow own = failed.work().purpose().window();
              return own == null
                  || window == null
                  || (kind.catchesUp() ? !window.endsBefore(own) : own.overlaps(window));
            })
        .filter(
            failed ->
                state.runsOf(failed.job()).stream()
                    .noneMatch(
                        live ->
                            RunMetadata.of(live).carryover().runs().contains(failed.work().id())))
        .findFirst();
  }

  /** The job's retries that wait for their inputs. */
  static List<Run> waiting(TriggerView state, String job) {
    return state
        .datasets()
        .holds()
        .waiting(job)
        .flatMap(hold -> Stream.ofNullable(state.runs().get(hold.run())))
        .toList();
  }

  /** Starts the job's retries whose inputs have become ready. */
  static void check(Step<? extends TriggerView> step, String name) {
    RegisteredJob job = step.state().jobs().get(name).orElse(null);
    for (Run run : waiting(step.state(), name)) {
      List<Blocker> blockers =
          job == null ? List.of() : blockers(step.state(), job, run.submission());
      if (job == null) {
        step.rulesOf(run.id()).stop(StopCause.CANCEL, "its job was deleted while it waited");
      } else if (isWorthWaiting(blockers)) {
        BlockedWaits.alert(step, name, "", blockers, run.createdMs());
      } else {
        release(step, job, run.id());
      }
    }
  }

  static void release(Step<? extends TriggerView> step, RegisteredJob job, RunId id) {
    TriggerView state = step.state();
    Submission old = state.run(id).orElseThrow().submission();
    Submission next =
        ScheduleDecisions.withLatest(state, read(state, job, old, blockers(state, job, old)));
    step.emit(new RunEvent.InputsRead(id, next.origin().details()));
    state
        .datasets()
        .holds()
        .ofRun(id.value(), "")
        .forEach(hold -> DatasetsChanged.store(step, hold.in(Hold.Phase.QUEUED, -1)));
  }

  /** Records the version that a run reads after a task has waited for the dataset. */
  static void read(Step<? extends TriggerView> step, Run run, String dataset) {
    RunInputs given = inputs(run.submission());
    if (given.versions().containsKey(dataset)) {
      Map<String, Long> versions = new TreeMap<>(given.versions());
      versions.put(dataset, step.state().datasets().lastNumber(dataset));
      Submission next =
          RunMetadata.withInputs(run.submission(), given.with(given.key(), versions, false));
      step.emit(new RunEvent.InputsRead(run.id(), next.origin().details()));
    }
  }

  /** Records the inputs that a run has only just reported, as they were when it was created. */
  static void addReportedInputs(Step<? extends TriggerView> step, RunId id) {
    TriggerView state = step.state();
    Run run = state.run(id).orElseThrow();
    RunInputs given = inputs(run.submission());
    Map<String, Long> versions = new TreeMap<>(given.versions());
    for (String name : state.lineage().inputsOf(SameWork.job(state, run))) {
      state
          .datasets()
          .get(name)
          .filter(_ -> Replicas.isDated(state, name))
          .ifPresent(
              dataset ->
                  versions.putIfAbsent(
                      name,
                      dataset.updates().stream()
                          .filter(update -> update.timeMs() <= run.createdMs())
                          .mapToLong(DatasetUpdate::number)
                          .max()
                          .orElse(0)));
    }
    if (!versions.equals(given.versions())) {
      Submission next =
          RunMetadata.withInputs(run.submission(), given.with(given.key(), versions, false));
      step.emit(new RunEvent.InputsRead(id, next.origin().details()));
    }
  }

  /** Describes what a retry waits for; empty if it does not wait for its inputs. */
  public static Optional<String> describe(TriggerView state, Run run, Predicate<String> visible) {
    return state
        .jobs()
        .get(SameWork.job(state, run))
        .filter(_ -> inputs(run.submission()).waiting())
        .flatMap(job -> state.describe(job, blockers(state, job, run.submission()), visible, true))
        .map("waits for "::concat);
  }

  /** Says that inputs of a live run have changed, for a user who is about to approve its work. */
  public static Optional<String> changes(TriggerView state, Run run) {
    List<String> changed =
        inputs(run.submission()).waiting()
            ? List.of()
            : Versions.changed(state, run.submission()).stream()
                .filter(
                    name ->
                        !Objects.equals(
                            inputs(run.submission()).versions().get(name), RunInputs.MISSING))
                .filter(
                    name ->
                        IntStream.range(0, run.tasks().size())
                            .noneMatch(task -> isAwaited(run, task, name)))
                .toList();
    return Optional.of(
            "dataset " + String.join(" and ", changed) + " has changed since the run read it")
        .filter(_ -> !changed.isEmpty());
  }

  private static boolean isAwaited(Run run, int task, String dataset) {
    return !run.task(task).state().terminal()
        && DatasetUse.awaitedBy(run.taskSpec(task))
            .filter(name -> TaskDatasets.fullName(run, task, name).equals(dataset))
            .isPresent();
  }
}
