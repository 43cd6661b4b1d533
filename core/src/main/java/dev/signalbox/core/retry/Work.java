package dev.signalbox.core.retry;

import dev.signalbox.core.expression.References;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ActionCodec;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.job.FinalTables;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Location;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.registry.GitSync;
import dev.signalbox.core.run.Carryover;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Rejections;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunDetails;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskOutcomes;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.Teardowns;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.taskstate.TaskStateDecisions;
import dev.signalbox.core.text.Times;
import dev.signalbox.core.value.Values;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A compact, cacheable summary of a run's purpose and outcome.
 *
 * @param family the earlier runs in its tree of retries
 * @param partial whether the run leaves out tasks that have not succeeded, or its file has no rows
 */
public record Work(
    RunId id,
    @Nullable RunId retried,
    List<RunId> family,
    RunState state,
    Cause cause,
    boolean partial,
    Purpose purpose,
    Effects effects) {
  /** The causes of the runs whose data can be newer than an earlier run's. */
  public static final List<Cause> OF_NEW_DATA =
      List.of(Cause.MANUAL, Cause.SCHEDULE, Cause.DATASET, Cause.RETRY);

  /** Errs toward a match, which only keeps a failure unresolved. */
  private static final Pattern TIME =
      Pattern.compile("(?i)window[_.]|tick(?![a-z])|run[_.](date|time|logical)");

  /** The category of a run. Only a run of the same kind can make up for a failed one. */
  public enum Kind {
    REGISTERED,
    AD_HOC,
    /**
     * A job that follows its state, or writes cumulative datasets or snapshots, so that any later
     * run does its work.
     */
    CATCHING_UP,
    /** A git sync. Each run applies the latest commit, regardless of its scheduled time. */
    SYNC,
    /** An ad hoc SQL program or a session, whose failure needs no repair. */
    QUERY,
    /** A job that replaces its tables with each new file, so that a later file does its work. */
    NEWEST_FILE
  }

  /**
   * Identifies the data that a run processes.
   *
   * @param tickMs its scheduled time, or -1
   * @param bounds a hash of its window's bounds; 0 if it has none
   * @param implied whether the scheduled time was not given, and defaulted to the latest one
   * @param key a hash of its key; 0 if it has none
   * @param params a hash of its other parameters that are not defaults; 0 if it has none
   * @param inputs like {@code params}, but includes the dataset updates that it reads
   */
  public record Purpose(
      Kind kind,
      long tickMs,
      long bounds,
      @Nullable DataWindow window,
      boolean implied,
      long key,
      long params,
      long inputs) {
    /** Whether the run was asked for a certain time or window. */
    public boolean isNamed() {
      return (tickMs >= 0 || bounds != 0 || window != null) && !implied;
    }

    /** Whether this run's time is that of the other, or its window contains the other's. */
    boolean hasTimeOf(Purpose other) {
      if ((tickMs >= 0 && tickMs == other.tickMs) || (bounds != 0 && bounds == other.bounds)) {
        return true;
      }
      DataWindow part = other.window;
      if (window == null || part == null) {
        return tickMs == other.tickMs && !isNamed() && !other.isNamed();
      }
      // Two scheduled windows can have the same dates, as with a daily window every hour.
      return ((tickMs < 0 || other.tickMs < 0) && window.matches(part))
          || (window.lengthMs() > part.lengthMs()
              && window.through(part).matches(window)
              && window.includes(part));
    }
  }

  /**
   * The effects of a run that matter to later runs.
   *
   * @param started a hash of the stored values, such as watermarks, that each task started from
   * @param advanced those hashes whose values the task changed before a downstream task failed
   * @param declined whether an approval was rejected
   * @param tookFile whether it has moved its file away, so that a later one is no correction of it
   */
  public record Effects(
      Set<Long> started,
      Set<Long> advanced,
      Map<Teardowns.Resource, List<String>> unreleased,
      Set<Teardowns.Resource> released,
      boolean declined,
      boolean tookFile) {
    /** Whether a later run of the same job cannot get the data that this one has left. */
    public boolean hasTakenData() {
      return tookFile || !advanced.isEmpty();
    }

    private static final Effects NONE =
        new Effects(Set.of(), Set.of(), Map.of(), Set.of(), false, false);

    public int size() {
      return started.size() + advanced.size() + unreleased.size() + released.size();
    }
  }

  /** The run with which its tree of retries began. */
  public RunId first() {
    return Stream.of(Stream.of(id), Stream.ofNullable(retried), family.stream())
        .flatMap(each -> each)
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  /** Whether this run has succeeded for the other's key, with a later file or time. */
  public boolean hasNewerDataThan(Work other) {
    return state == RunState.SUCCEEDED
        && first().value() > other.first().value()
        && purpose.key() == other.purpose.key()
        && purpose.tickMs() >= other.purpose.tickMs();
  }

  public static Work of(Run run) {
    Origin origin = run.submission().origin();
    Purpose purpose = purpose(run);
    return new Work(
        run.id(),
        origin.retried(),
        origin.details().carryover().runs(),
        run.state(),
        run.submission().cause(),
        origin.scope() == Origin.Scope.PART
            || (purpose.kind() == Kind.REGISTERED && origin.retried() == null && hasEmptyFile(run)),
        purpose,
        effects(run, tookFile(run)));
  }

  private static Purpose purpose(Run run) {
    Submission submission = run.submission();
    Origin origin = submission.origin();
    JobSpec job = submission.spec();
    Action first = job.tasks().getFirst().action();
    boolean single = origin.version() == 0 && job.tasks().size() == 1 && origin.hasWholeJob();
    Map<String, String> bounds = new TreeMap<>();
    for (String bound : List.of("window_start", "window_end")) {
      Times.parse(submission.values().text(bound).orElse(""), ZoneOffset.UTC)
          .ifPresent(ms -> bounds.put(bound, Long.toString(ms)));
    }
    String key = origin.details().inputs().key();
    Map<String, String> inputs = ownParams(submission);
    // An ad hoc command's job is named after its program alone. Include the whole command line, so
    // that runs with different arguments do not count as the same work.
    ActionCodec.command(first)
        .filter(_ -> single)
        .ifPresent(argv -> inputs.put(" command", argv.toString()));
    long params = Bases.hashOf(inputs);
    RunDetails.Updates updates = origin.details().updates();
    if (updates != null
        && submission.tickMs().isEmpty()
        && run.spec().tasks().stream().anyMatch(Work::mayReadUpdates)) {
      inputs.put(" updates", updates.json());
    }
    Kind kind = kindOf(submission);
    if (kind == Kind.NEWEST_FILE) {
      inputs.keySet().removeAll(List.of("file", "file_name"));
    } else if (isUndated(submission.values().text("file").orElse(""))) {
      submission.values().text(ValueNames.FILE_VERSION).ifPresent(v -> inputs.put(" version", v));
    }
    boolean query =
        submission.cause() == Cause.SESSION || (single && first instanceof Action.Database);
    return new Purpose(
        query ? Kind.QUERY : kind,
        submission.tickMs().orElse(-1),
        Bases.hashOf(bounds),
        DataWindow.ofRun(submission.params()).orElse(null),
        origin.impliedWindow(),
        key.isEmpty() ? 0 : Bases.hashOf(Map.of("", key)),
        params,
        Bases.hashOf(inputs));
  }

  /** Such a name may be reused for each delivery, so a new version need not be a correction. */
  private static boolean isUndated(String file) {
    return !file.isEmpty()
        && Location.parse(file).path().chars().filter(c -> c >= '0' && c <= '9').count() < 4;
  }

  private static Kind kindOf(Submission run) {
    if (GitSync.isJob(run.spec())) {
      return Kind.SYNC;
    }
    if (run.origin().version() == 0) {
      return Kind.AD_HOC;
    }
    if (run.values().has(ValueNames.FILE_VERSION)
        && !FinalTables.of(run.spec()).writers().isEmpty()) {
      return Kind.NEWEST_FILE;
    }
    return catchesUp(run.spec()) ? Kind.CATCHING_UP : Kind.REGISTERED;
  }

  /** The run's parameters without its time, its key and its job's defaults. */
  public static Map<String, String> ownParams(Submission run) {
    Map<String, String> params = new TreeMap<>(ValueNames.ofWork(run.values()));
    params.keySet().removeAll(ValueNames.OF_SCHEDULE);
    if (run.origin().version() > 0) {
      params.entrySet().removeAll(run.spec().params().entrySet());
    }
    String key = run.origin().details().inputs().key();
    if (!key.isEmpty()) {
      params.values().remove(key);
    }
    return params;
  }

  private static boolean catchesUp(JobSpec job) {
    List<DatasetKind> kinds =
        job.allTasks().stream()
            .map(task -> task.get(TaskOption.DATASET_KIND))
            .filter(kind -> kind != DatasetKind.UNSET)
            .toList();
    return kinds.isEmpty() ? followsState(job) : kinds.stream().allMatch(DatasetKind::catchesUp);
  }

  /** Whether stored state, such as a watermark or a watcher's list, selects all of the work. */
  private static boolean followsState(JobSpec job) {
    return job.allTasks().stream().anyMatch(task -> !task.get(TaskOption.STATE).isEmpty())
        && job.allTasks().stream().noneMatch(Work::mayReadTime);
  }

  private static boolean mayReadTime(TaskSpec task) {
    return task.action() instanceof Action.JobCall
        || !task.get(TaskOption.DATASETS).produces().isEmpty()
        || (task.action() instanceof Action.Copy copy
            && copy.target().mode() == CopySpec.Mode.WINDOW)
        || !task.files().sqlFile().isEmpty()
        || Stream.concat(task.texts().stream(), task.action().code().stream())
            .anyMatch(text -> TIME.matcher(text).find());
  }

  private static boolean mayReadUpdates(TaskSpec task) {
    return task.action() instanceof Action.JobCall
        || !task.files().sqlFile().isEmpty()
        || Stream.concat(References.inProgram(task), References.beforeStart(task))
            .anyMatch(each -> each.path().startsWith("run.updates"));
  }

  private static Effects effects(Run run, boolean tookFile) {
    Map<String, Carryover.Start> starts = StateStarts.recordedBy(run);
    boolean declined = Rejections.anyIn(run);
    if (starts.isEmpty() && !declined && !tookFile && !run.spec().tasks().hasTeardowns()) {
      return Effects.NONE;
    }
    Set<Long> started = new TreeSet<>();
    Set<Long> advanced = new TreeSet<>();
    BitSet beforeFailure = beforeFailure(run);
    for (int task = 0; task < run.tasks().size(); task++) {
      TaskSpec spec = run.taskSpec(task);
      Carryover.Start start =
          spec.get(TaskOption.STATE).isEmpty()
              ? null
              : starts.get(StateKey.slots(run, task).getFirst());
      if (start != null) {
        Values first = Values.of(spec.get(TaskOption.STATE)).with(start.first());
        long hash =
            Bases.hashOf(
                first.edit().putText(" task", StateKey.of(run, task).task()).build().texts());
        started.add(hash);
        if (beforeFailure.get(task)
            && !RunMetadata.hasBackfillState(run)
            && !TaskStateDecisions.updated(spec, first, run.values(task))
                .texts()
                .equals(first.texts())) {
          advanced.add(hash);
        }
      }
    }
    return new Effects(
        started, advanced, Teardowns.unreleased(run), Teardowns.released(run), declined, tookFile);
  }

  /** Such a file corrects nothing: it may be an upload that has failed at its start. */
  private static boolean hasEmptyFile(Run run) {
    return run.submission().values().has(ValueNames.FILE_VERSION)
        && IntStream.range(0, run.tasks().size())
            .filter(
                task ->
                    run.taskSpec(task).action() instanceof Action.Copy copy
                        && copy.target().loads())
            .mapToObj(task -> run.values(task).text("rows").orElse(""))
            .distinct()
            .toList()
            .equals(List.of("0"));
  }

  private static boolean tookFile(Run run) {
    return run.submission().values().has(ValueNames.FILE_VERSION)
        && IntStream.range(0, run.tasks().size())
            .filter(task -> run.task(task).state() == TaskState.SUCCEEDED)
            .anyMatch(
                task ->
                    run.taskSpec(task).action() instanceof Action.Extension extension
                        && extension.removesFiles());
  }

  /** The tasks upstream of any task that failed, or was skipped because of a failure. */
  private static BitSet beforeFailure(Run run) {
    BitSet undone = TaskOutcomes.upstreamFailed(run);
    IntStream.range(0, run.tasks().size()).filter(run::failsRun).forEach(undone::set);
    Deque<Integer> open = new ArrayDeque<>();
    undone.stream().filter(task -> !run.taskSpec(task).standsForOthers()).forEach(open::add);
    BitSet before = new BitSet();
    while (!open.isEmpty()) {
      for (int need : run.spec().tasks().needs(open.remove())) {
        if (!before.get(need)) {
          before.set(need);
          open.add(need);
        }
      }
    }
    return before;
  }
}
