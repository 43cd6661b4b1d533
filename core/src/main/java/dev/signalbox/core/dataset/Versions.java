package dev.signalbox.core.dataset;

import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.report.ChangedTimes;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunInputs;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.schedule.DataWindow;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the version and writer of each part, and which runs have read an earlier version.
 * Outdated runs are marked when an input changes, so that finding them needs no search.
 */
public final class Versions {
  /** How many of a job's windows from before feature level 6 are tracked. */
  private static final int EARLIER_WINDOWS_MAX = 1_000;

  private Versions() {}

  /** The dataset's parts. It takes over the windows from before feature level 6. */
  public static Parts whole(DatasetFacts state, String dataset) {
    return state
        .datasets()
        .parts()
        .whole(dataset)
        .orElseGet(() -> Parts.empty(dataset, "", "").with(state.datasets().coverage(dataset)));
  }

  /** Stores the parts of a dataset or job, within the limit of keys. */
  public static void store(Step<? extends DatasetView> step, Parts parts) {
    PartIndex index = step.state().datasets().parts();
    String key = parts.key();
    if (parts.dataset().isEmpty()) {
      Parts old = index.runs(parts.job(), key);
      if (!key.isEmpty() && old.coverage().equals(Coverage.NONE) && old.whole() == null) {
        KeyLimits.beforeRuns(step, parts.job());
      }
      if (old.log().losesOutdatedIn(parts.log())) {
        loseOutdated(step, parts.job(), parts.log().startMs());
      }
    } else if (!key.isEmpty() && index.share(parts.dataset(), key, parts.job()).isEmpty()) {
      KeyLimits.beforeShare(step, parts.dataset());
    }
    DatasetsChanged.store(step, parts);
  }

  private static void loseOutdated(Step<? extends DatasetView> step, String job, long untilMs) {
    if (step.state().recordingRules().boundsGrowth()) {
      Forgotten.add(step, Forgotten.Kind.OUTDATED, true, job, untilMs);
    }
  }

  /**
   * Records an update that is about to be stored. One from outside counts for every writer. If it
   * has no key, the caller must also {@link #recordFor record it for} each key.
   */
  public static void record(Step<? extends DatasetView> step, DatasetUpdate update, String job) {
    PartIndex index = step.state().datasets().parts();
    String dataset = update.dataset();
    String key = update.key();
    record(step, update, whole(step.state(), dataset));
    if (job.isEmpty() && (key.isEmpty() || index.hasKey(dataset, key))) {
      recordFor(step, update, key);
    } else {
      record(step, update, index.share(dataset, key, job).orElse(Parts.empty(dataset, key, job)));
    }
  }

  /** Records an update from outside for all writers of the key, unless a later one came first. */
  public static void recordFor(Step<? extends DatasetView> step, DatasetUpdate update, String key) {
    DataWindow window = update.content().window();
    PartIndex index = step.state().datasets().parts();
    (key.isEmpty() ? index.shares(update.dataset()) : index.shares(update.dataset(), key))
        .takeWhile(each -> each.key().equals(key))
        .filter(
            each ->
                each.version() < update.number()
                    || each.at(window).filter(part -> part.version() > update.number()).isEmpty())
        .toList()
        .forEach(each -> record(step, update, each));
  }

  private static void record(Step<? extends DatasetView> step, DatasetUpdate update, Parts parts) {
    DataWindow window = update.content().window();
    boolean presumed =
        step.state().recordingRules().marksPresumedParts()
            && window != null
            && update.key().isEmpty()
            && !parts.key().isEmpty()
            && parts.log().overlapping(window).noneMatch(Part::hasOwnData);
    var part = new Part(window, update.number(), update.producer().run(), presumed);
    store(step, parts.with(part, update.timeMs(), step.state().recordingRules()));
  }

  /** In order, the job's keys whose runs a write of this part may have outdated. */
  public static List<String> keysToOutdate(
      DatasetView state, String job, String dataset, String key, @Nullable DataWindow window) {
    boolean keyed = state.jobs().get(job).filter(each -> !each.keys().isNone()).isPresent();
    if (!keyed || !key.isEmpty()) {
      return List.of(keyed ? key : "");
    }
    KeyIndexes index = state.datasets().keys;
    boolean newestOnly = readsWhole(state.lineage(), job, dataset);
    Stream<String> keys =
        window == null
            ? index.currentRuns.from(job, newestOnly ? 0 : 1)
            : index.runsByEnd.from(job, window.tick().fromMs() - WindowIndex.DATE_SLACK_MS);
    return Stream.concat(Stream.of(""), keys).sorted().toList();
  }

  /** Marks the runs of these keys that have read an earlier version of the window. */
  public static void outdate(
      Step<? extends DatasetView> step,
      String job,
      String dataset,
      List<String> keys,
      @Nullable DataWindow window) {
    boolean newestOnly = readsWhole(step.state().lineage(), job, dataset);
    for (String key : keys) {
      Parts runs = step.state().datasets().parts().runs(job, key);
      PartLog log = runs.log();
      Part whole = runs.whole();
      Optional<DataWindow> affected =
          newestOnly
              ? log.newest().map(PartLog::windowOf).filter(own -> affects(window, own))
              : Optional.ofNullable(window);
      Parts next =
          runs.with(
              affected.map(log::withOutdated).orElse(log),
              (whole != null && (window == null || log.chunks().isEmpty()))
                  ? whole.outdated(true)
                  : whole);
      if (!next.equals(runs)) {
        store(step, next);
      }
      if (!newestOnly && window != null && runs.hasDropped(window)) {
        loseOutdated(step, job, Math.min(window.tick().toMs(), log.startMs()));
      }
    }
  }

  /** Marks the key's runs for the windows that this update, or a later one, has written. */
  public static void outdateFrom(
      Step<? extends DatasetView> step, String job, String dataset, String key, long number) {
    Optional<ChangedTimes> changes = Replicas.changesSince(step.state(), dataset, number - 1);
    if (changes.isPresent()) {
      Replicas.outdate(step, job, key, changes.get());
      return;
    }
    step.state().datasets().parts().seenBy(dataset, key).stream()
        .filter(parts -> parts.version() >= number)
        .flatMap(parts -> Stream.concat(Stream.ofNullable(parts.whole()), parts.log().all()))
        .filter(part -> part.version() >= number)
        .forEach(part -> outdate(step, job, dataset, List.of(key), part.window()));
  }

  /** The job's runs that read this key of their inputs. */
  public static List<Parts> runsFor(DatasetFacts state, String job, String key) {
    PartIndex index = state.datasets().parts();
    if (state.jobs().get(job).filter(each -> !each.keys().isNone()).isEmpty()) {
      return List.of(index.runs(job, ""));
    }
    return key.isEmpty() ? index.runs(job).toList() : List.of(index.runs(job, key));
  }

  /**
   * Whether only the job's newest run can be outdated: it has read a snapshot, as earlier runs did
   * in their time, or it has replaced their results.
   */
  public static boolean readsWhole(Lineage lineage, String job, String input) {
    return lineage.kindOf(input) == DatasetKind.SNAPSHOT
        || lineage.kindOfJob(job) == DatasetKind.SNAPSHOT;
  }

  /**
   * Where {@link #readsWhole} holds, whether a write is one that the newest run should have read.
   */
  public static boolean affects(@Nullable DataWindow written, DataWindow newest) {
    return written == null || !newest.endsBefore(written);
  }

  /** The inputs that have changed for the run's window since it read them, or that it lacked. */
  public static List<String> changed(DatasetFacts state, Submission run) {
    RunInputs inputs = run.origin().details().inputs();
    DataWindow window = windowOf(state, run).orElse(null);
    String job = state.jobs().currentName(run.spec().name());
    List<String> changed = new ArrayList<>();
    inputs
        .versions()
        .forEach(
            (dataset, version) -> {
              if (version == RunInputs.MISSING
                  || isBeingWritten(state, dataset, version)
                  || hasChanged(state, new Reading(job, inputs.key(), window), dataset, version)) {
                changed.add(dataset);
              }
            });
    return changed;
  }

  /** The run's window. A date alone has no time zone, so it takes that of the job's other runs. */
  static Optional<DataWindow> windowOf(DatasetFacts state, Submission run) {
    DataWindow day = state.windowOf(run).orElse(null);
    if (day == null
        || !state.recordingRules().knowsReplicas()
        || DataWindow.of(run.effectiveParams()).isPresent()) {
      return Optional.ofNullable(day);
    }
    String job = state.jobs().currentName(run.spec().name());
    PartLog log = state.datasets().parts().runs(job, run.origin().details().inputs().key()).log();
    LocalDate date = LocalDate.ofEpochDay(day.range(DataWindow.DAY_MS).from());
    return Stream.of(log.overlapping(day), log.overlapping(day.shifted(-1)), log.newest().stream())
        .flatMap(parts -> parts.map(PartLog::windowOf))
        .findFirst()
        .map(near -> day.matches(near) ? near : DataWindow.ofDay(date, near.tick().toOffset()))
        .or(() -> Optional.of(day));
  }

  private record Reading(String job, String key, @Nullable DataWindow window) {}

  private static boolean hasChanged(DatasetFacts state, Reading run, String dataset, long version) {
    DataWindow window = run.window();
    Optional<ChangedTimes> changes =
        Replicas.changesSince(state, dataset, version)
            .map(since -> since.and(StagingTables.pending(state, dataset)));
    if (changes.isPresent()) {
      return window == null
          ? !changes.get().equals(ChangedTimes.NONE)
          : Replicas.concerns(state, run.job(), changes.get(), window);
    }
    return state.datasets().parts().seenBy(dataset, run.key()).stream()
        .filter(parts -> parts.version() > version)
        .flatMap(parts -> read(state, parts, run.job(), run.key(), window))
        .anyMatch(part -> part.version() > version);
  }

  private static boolean isBeingWritten(DatasetFacts state, String dataset, long readVersion) {
    return state.datasets().deferred().stream()
        .filter(change -> change.kind() == DeferredKeys.Kind.WRITE && change.name().equals(dataset))
        .anyMatch(change -> change.update().updates().getFirst().number() > readVersion);
  }

  /** The parts of an input on which the result of a run depends. */
  private static Stream<Part> read(
      DatasetFacts state, Parts input, String job, String key, @Nullable DataWindow window) {
    Stream<Part> all = Stream.concat(Stream.ofNullable(input.whole()), input.log().all());
    if (window == null) {
      return all;
    }
    Lineage lineage = state.lineage();
    if (!readsWhole(lineage, job, input.dataset())) {
      return input.log().overlapping(window);
    }
    Optional<DataWindow> later =
        state.datasets().parts().runs(job, key).coverage().last().filter(window::endsBefore);
    return (later.isPresent() && lineage.kindOfJob(job) != DatasetKind.SNAPSHOT)
        ? Stream.empty()
        : all.filter(part -> affects(part.window(), later.orElse(window)));
  }

  /** Records that the run has written a dataset, or has {@code succeeded}. */
  public static void ran(Step<? extends DatasetView> step, Run run, boolean succeeded) {
    DatasetView state = step.state();
    Origin origin = run.submission().origin();
    String name = SameWork.job(state, run);
    RegisteredJob job = state.jobs().get(name).orElse(null);
    // A run can outlive its job, which may be applied again.
    if (origin.version() == 0
        || !(job == null
            ? state.datasets().formerInputs(name).isPresent()
            : isTracked(state, job))) {
      return;
    }
    DataWindow window = windowOf(state, run.submission()).orElse(null);
    Parts old = state.datasets().parts().runs(name, RunMetadata.of(run).inputs().key());
    boolean complete = succeeded && origin.scope() != Origin.Scope.PART;
    Optional<Part> before = old.at(window);
    List<String> changed = changed(state, run.submission());
    if (!changed.isEmpty()) {
      OverwrittenRuns.mark(step, run, window, changed);
    }
    if (before.filter(part -> part.outdated() && reusesOlderWrite(state, run, part)).isPresent()) {
      return;
    }
    boolean outdated =
        (!complete && before.filter(Part::outdated).isPresent()) || !changed.isEmpty();
    boolean replaces = complete && state.lineage().kindOfJob(name) == DatasetKind.SNAPSHOT;
    Parts next =
        old.with(
                replaces ? old.log().withoutOutdated() : old.log(),
                window == null ? old.whole() : null)
            .with(new Part(window, 0, run.id().value(), outdated), 0, state.recordingRules());
    // The next window's task waits only for the write, so it may have ended before this run.
    if (window != null
        && job != null
        && (isAfterItself(job) || (!succeeded && awaitsOwnWrite(state, job)))
        && next.coverage().hasLater(window)) {
      PartLog log = next.log();
      Optional<DataWindow> following =
          log.all().map(PartLog::windowOf).filter(window::endsBefore).findFirst();
      next = next.with(following.map(log::withOutdated).orElse(log), next.whole());
    }
    if (!old.key().isEmpty() && state.recordingRules().boundsGrowth()) {
      next = next.usedBy(run.id().value());
    }
    if (!next.equals(old)) {
      store(step, next);
    }
  }

  /** Whether the run is a retry that relies on a write which an unrelated run has replaced. */
  private static boolean reusesOlderWrite(DatasetView state, Run run, Part part) {
    return state.recordingRules().tracksFormerInputs()
        && part.run() != run.id().value()
        && RunMetadata.of(run).carryover().runs().stream().allMatch(id -> id.value() < part.run())
        && IntStream.range(0, run.tasks().size())
            .filter(task -> TaskDatasets.produces(run, task).findAny().isPresent())
            .anyMatch(task -> Reuse.resultOf(run, task).isPresent());
  }

  /** Whether each window of the job builds on the previous one. */
  public static boolean followsItself(DatasetFacts state, RegisteredJob job) {
    return isAfterItself(job) || awaitsOwnWrite(state, job);
  }

  public static boolean isAfterItself(RegisteredJob job) {
    return job.schedule().after().jobs().contains(job.name());
  }

  /** Whether a task waits for the previous window of a dataset that the job itself produces. */
  static boolean awaitsOwnWrite(DatasetFacts state, RegisteredJob job) {
    return state.recordingRules().followsOwnWrites()
        && state.jobs().datasets().ofJob(job.name()).stream()
            .filter(edge -> edge.kind() == DatasetEdge.Kind.WAIT_FOR)
            .anyMatch(edge -> state.lineage().producersOf(edge.dataset()).contains(job.name()))
        && job.spec().allTasks().stream().anyMatch(task -> task.get(TaskOption.AWAITS_PREVIOUS));
  }

  /** Whether the job's runs can become outdated. */
  public static boolean isTracked(DatasetFacts state, RegisteredJob job) {
    return state.recordingRules().recordsVersions()
        && (!state.lineage().inputsOf(job.name()).isEmpty() || followsItself(state, job));
  }

  /** After an upgrade, derives the jobs' earlier runs from the updates that datasets still list. */
  public static void upgraded(Step<? extends DatasetView> step) {
    DatasetView state = step.state();
    for (RegisteredJob job : state.jobs().all()) {
      if (!isTracked(state, job)) {
        continue;
      }
      Optional<Dataset> output =
          state.lineage().outputsOf(job.name()).stream()
              .flatMap(name -> state.datasets().get(name).stream())
              .findFirst();
      Coverage windows =
          output.map(Dataset::coverage).orElse(state.datasets().inbox(job.name()).runs().windows());
      List<DatasetUpdate> read =
          state.lineage().inputsOf(job.name()).stream()
              .flatMap(name -> state.datasets().get(name).stream())
              .flatMap(input -> input.updates().stream())
              .toList();
      List<Part> parts =
          windows.series().reversed().stream()
              .flatMap(
                  each -> LongStream.range(0, each.count()).mapToObj(i -> each.last().shifted(-i)))
              .limit(EARLIER_WINDOWS_MAX)
              .map(
                  window ->
                      new Part(
                          window,
                          0,
                          0,
                          output.filter(own -> isOlder(own, read, window)).isPresent()))
              .toList();
      if (!parts.isEmpty()) {
        DatasetsChanged.store(
            step,
            Parts.empty("", "", job.name())
                .with(new Coverage(windows.series(), 0))
                .with(PartLog.of(parts), null));
      }
    }
  }

  private static boolean isOlder(Dataset output, List<DatasetUpdate> inputs, DataWindow window) {
    Predicate<DatasetUpdate> overlaps =
        each -> each.content().window() != null && window.overlaps(each.content().window());
    DatasetUpdate own =
        output.updates().reversed().stream()
            .filter(overlaps)
            .findFirst()
            .orElse(output.updates().getFirst());
    long run = own.producer().run();
    return inputs.stream()
        .filter(overlaps)
        .anyMatch(each -> each.timeMs() > own.timeMs() || (run > 0 && each.producer().run() > run));
  }
}
