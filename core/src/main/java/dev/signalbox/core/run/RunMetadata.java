package dev.signalbox.core.run;

import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.expression.ValueRules;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.text.Times;
import dev.signalbox.core.value.TimeZoneRules;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Records how a run was started in its {@link RunDetails}, and gives tasks {@code run.NAME}. */
public final class RunMetadata {
  private RunMetadata() {}

  /** Whether a task of the job, or of a job that it calls, may read {@code run.*} values. */
  public static boolean mayBeRead(JobSpec job, FeatureLevel level) {
    return level.has(Feature.EXPRESSIONS)
        && job.tasks().stream()
            .anyMatch(task -> isReadBy(task) || task.action() instanceof Action.JobCall);
  }

  /** A SQL file always counts as reading {@code run.*}: its text is unknown before the start. */
  public static boolean isReadBy(TaskSpec task) {
    return task.get(TaskOption.EXPRESSIONS) || !task.files().sqlFile().isEmpty();
  }

  public static Submission startedByEvent(Submission run) {
    return with(run, details -> details.kind = RunKind.EVENT);
  }

  public static Submission startedByWebhook(Submission run) {
    return with(run, details -> details.kind = RunKind.WEBHOOK).withStartedBy("webhook");
  }

  public static Submission startedByUpdates(Submission run, RunDetails.Updates updates) {
    return with(run, details -> details.updates = updates);
  }

  public static Submission triggeredByBackfill(Submission run) {
    return with(outdated(run), details -> details.afterBackfill = true);
  }

  /** Warns that a user forced the run to start without the job or dataset in {@code wait}. */
  public static Submission released(Submission run, Optional<String> wait) {
    return wait.map(
            text -> withCarryover(run, Carryover.onlyWarnings(List.of(releaseWarning(text)))))
        .orElse(run);
  }

  public static Warning releaseWarning(String wait) {
    return WarningCode.DATASET_NOT_READY.of("started without waiting for " + wait);
  }

  /** Makes the run's success update the datasets of the task that starts it. */
  public static Submission producingFor(Run parent, int task, Submission run, RuleSet rules) {
    List<String> datasets = TaskDatasets.produces(parent, task).toList();
    if (datasets.isEmpty() || !rules.flow().leavesUpdatesToCalledJobs()) {
      return run;
    }
    Map<String, String> window = new TreeMap<>(TaskDatasets.params(parent, task));
    window.keySet().retainAll(ValueNames.OF_SCHEDULE);
    return with(run, details -> details.delegated = new RunDetails.Delegated(datasets, window));
  }

  public static Submission traced(Submission run, TraceContext parent) {
    return with(run, details -> details.traceparent = parent.toString());
  }

  public static Submission awaitedBy(TaskRef task, Submission run) {
    return with(run, details -> details.awaitedBy = task);
  }

  /** A run that a task starts inherits the metadata of the task's run, as a nested job does. */
  public static Submission startedBy(Run parent, Submission run, RuleSet rules) {
    return with(
        repeating(parent, run, rules),
        details -> {
          details.kind = trigger(parent);
          details.latest = isLatest(parent);
          details.delegated = null;
          details.inputs = RunInputs.NONE;
        });
  }

  /** Copies the time, the trigger and the triggering dataset updates of a run to its retry. */
  public static Submission repeating(Run earlier, Submission retry, RuleSet rules) {
    return with(
        retry,
        details -> {
          details.awaitedBy = null;
          details.updates = of(earlier).updates();
          details.startsDownstream = of(earlier).startsDownstream();
          details.afterBackfill = of(earlier).afterBackfill();
          details.delegated = of(earlier).delegated();
          if (rules.recovery().carriesOver() && of(earlier).updates() != null) {
            details.latest = of(earlier).latest();
          }
          details.inputs = of(earlier).inputs();
          details.zone = of(earlier).zone();
          details.time = time(earlier, rules.values());
          details.trigger = trigger(earlier);
          if (retry.spec().tasks().stream().anyMatch(LogicalTimes::areReadBy)) {
            details.requested = LogicalTimes.requested(earlier).map(Instant::toString).orElse(null);
          }
        });
  }

  /** Marks a run as not the latest, because a later time of its schedule has passed. */
  public static Submission outdated(Submission run) {
    return with(run, details -> details.latest = false);
  }

  /** Makes a backfill run the latest, unless it turns out that a later window has run. */
  public static Submission latest(Submission run) {
    return with(run, details -> details.latest = true);
  }

  public static Submission withInputs(Submission run, RunInputs inputs) {
    return with(run, details -> details.inputs = inputs);
  }

  public static Submission warned(Submission run, Warning warning) {
    return withCarryover(run, run.origin().details().carryover().withWarning(warning));
  }

  /** Adds warnings of tasks, which are only counted past the limits of {@link Warning#addTo}. */
  public static Submission warnedByTasks(Submission run, List<Warning> warnings) {
    Carryover before = run.origin().details().carryover();
    List<Warning> all = before.raised();
    for (Warning warning : warnings) {
      all = warning.addTo(all);
    }
    return withCarryover(run, before.with(all));
  }

  public static List<Warning> warnings(Run run) {
    return of(run).carryover().raised();
  }

  /** Lets a backfill run's dataset updates trigger downstream jobs. */
  public static Submission triggering(Submission run) {
    return with(run, details -> details.startsDownstream = true);
  }

  /** Records the time zone of a run that has none yet, if its tasks may compute with times. */
  public static Submission inZone(
      Submission run, Optional<TimeZoneRules> zone, FeatureLevel level) {
    return zone.isPresent()
            && level.has(Feature.TYPED_VALUES)
            && run.origin().details().zone() == null
            && mayBeRead(run.spec(), level)
        ? with(run, details -> details.zone = zone.get())
        : run;
  }

  /** Records the scheduled time in the schedule's zone, if the user gave another UTC offset. */
  public static Submission atLocalTick(Submission run, String tick, FeatureLevel level) {
    return level.has(Feature.TYPED_VALUES)
            && mayBeRead(run.spec(), level)
            && !tick.equals(run.params().get("tick"))
        ? with(run, details -> details.time = tick)
        : run;
  }

  public static Submission withCommit(Submission run, String commit) {
    return with(run, details -> details.commit = commit);
  }

  public static Submission withAppends(Submission retry, Map<String, String> appends) {
    return with(retry, details -> details.appends = appends);
  }

  public static Submission withCarryover(Submission retry, Carryover carryover) {
    return with(retry, details -> details.carryover = carryover);
  }

  /** Whether the run is part of a backfill, retries such a run, or was started by one. */
  public static boolean isOfBackfill(Run run) {
    return trigger(run) == RunKind.BACKFILL;
  }

  /** Whether the run belongs to a backfill, or was triggered by one, directly or indirectly. */
  public static boolean followsBackfill(Run run) {
    return (isOfBackfill(run) && !of(run).inputs().repairs()) || of(run).afterBackfill();
  }

  /** Whether the run uses its backfill's copy of the values that tasks keep between runs. */
  public static boolean hasBackfillState(Run run) {
    return isOfBackfill(run)
        && run.spec().rules() != JobRules.V0_4
        && !of(run).inputs().sharesState();
  }

  private static Submission with(Submission run, Consumer<RunDetails.Builder> change) {
    return run.withOrigin(run.origin().withDetails(run.origin().details().with(change)));
  }

  public static RunDetails of(Run run) {
    return run.submission().origin().details();
  }

  /** The jobs whose dataset triggers have led to the run. */
  public static List<String> causes(Run run) {
    return Optional.ofNullable(of(run).updates()).map(RunDetails.Updates::causes).orElse(List.of());
  }

  /** Whether the run's dataset updates start other jobs. */
  public static boolean triggers(Run run) {
    return of(run).startsDownstream()
        || !(run.submission().cause() == Cause.BACKFILL || of(run).trigger() == RunKind.BACKFILL);
  }

  /** When the run was created. For a retry, when the original run was created. */
  public static long firstCreatedMs(Run run) {
    return Times.parse(Objects.requireNonNullElse(of(run).time(), ""), ZoneOffset.UTC)
        .orElse(run.createdMs());
  }

  /** The values of {@code run.NAME}, without that prefix. */
  static Values values(Run run, ValueRules rules) {
    RunDetails.Updates updates =
        Objects.requireNonNullElse(of(run).updates(), new RunDetails.Updates("[]", 0, List.of()));
    Values.Builder values =
        Values.NONE
            .edit()
            .putText("id", run.id().toString())
            .putText("kind", kind(run).word())
            .putText("trigger", trigger(run).word())
            .putText("latest", Boolean.toString(isLatest(run)))
            .putText("time", time(run, rules))
            .putText("date", time(run, rules).split("[T ]", 2)[0])
            .put("updates", new TypedValue(updates.json(), ValueType.JSON))
            .putText("updates_omitted", Long.toString(updates.omitted()));
    return (of(run).commit().isEmpty() ? values : values.putText("commit", of(run).commit()))
        .build();
  }

  private static RunKind kind(Run run) {
    return Objects.requireNonNullElse(of(run).kind(), RunKind.of(run.submission().cause()));
  }

  private static RunKind trigger(Run run) {
    return Objects.requireNonNullElse(of(run).trigger(), kind(run));
  }

  private static boolean isLatest(Run run) {
    return Objects.requireNonNullElse(of(run).latest(), trigger(run) != RunKind.BACKFILL);
  }

  private static String time(Run run, ValueRules rules) {
    String created = Instant.ofEpochSecond(run.createdMs() / 1_000).toString();
    String recorded = of(run).time();
    Optional<String> tick = run.submission().values().text("tick");
    boolean isLocalTick =
        recorded != null
            && rules.localizesTicks()
            && Times.parse(recorded, ZoneOffset.UTC).equals(run.submission().tickMs());
    return tick.filter(_ -> !isLocalTick).orElse(Objects.requireNonNullElse(recorded, created));
  }
}
