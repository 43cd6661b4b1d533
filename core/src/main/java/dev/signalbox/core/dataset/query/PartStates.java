package dev.signalbox.core.dataset.query;

import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.Coverage;
import dev.signalbox.core.dataset.DatasetFacts;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.JobWindows;
import dev.signalbox.core.dataset.PartLog;
import dev.signalbox.core.dataset.Parts;
import dev.signalbox.core.dataset.Versions;
import dev.signalbox.core.dataset.WindowIndex;
import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Tick;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives from the recorded facts whether data is up to date. Use one instance for one request. */
public final class PartStates extends JobWindows {
  public enum Status {
    COMPLETE,
    /** It is complete, because there was nothing to write. */
    EMPTY,
    /** Some of its windows, keys or writers are missing. */
    PARTIAL,
    MISSING,
    /** The producer's schedule has no window for it. */
    OFF,
    /** A live run will still change it. */
    ACTIVE,
    /** A run has failed before it was complete, or while it was changing it. */
    FAILED,
    /** Data upstream has changed since it was written, is changing, or has failed to. */
    OUTDATED
  }

  /** A time in which a writer's share may have a gap, with the unit of its windows. */
  private record Debt(Completeness.Share share, DataWindow time, long unitMs) {}

  static final DataWindow ALL_TIME = new DataWindow(new Tick(1L << 50, -(1L << 50), 0));

  private static final WindowIndex<Debt> NO_DEBTS =
      WindowIndex.empty(
          Debt::time,
          Comparator.comparing((Debt each) -> each.share().key())
              .thenComparing(each -> each.share().writer().name()));

  private final Map<Subject, Boolean> outdated = new LinkedHashMap<>();
  private final Map<Subject, WindowIndex<Debt>> debts = new LinkedHashMap<>();

  private final @Nullable DataWindow horizon;

  public PartStates(DatasetFacts state) {
    this(state, null);
  }

  /**
   * For questions about windows within the horizon, for which the keys of other times are skipped.
   */
  PartStates(DatasetFacts state, @Nullable DataWindow horizon) {
    super(state);
    this.horizon = horizon;
  }

  /** The empty key stands for all keys. */
  public Status of(String dataset, String key, DataWindow window) {
    state.checkpoint();
    boolean covered = Completeness.has(state, dataset, key, window, 0);
    boolean whole = covered && !lacksShare(dataset, key, window);
    List<Hold> open =
        holdsOn(dataset, key, window)
            .filter(hold -> !whole || hold.phase() != Hold.Phase.FAILED_EARLY)
            .toList();
    if (!open.isEmpty()) {
      return open.stream().allMatch(Hold::hasFailed) ? Status.FAILED : Status.ACTIVE;
    }
    boolean some =
        Completeness.coverages(state, dataset, key).stream()
            .anyMatch(each -> each.overlaps(window) || each.covers(window));
    if (!whole && isAbsentKey(dataset, key, window)) {
      return Status.EMPTY;
    }
    if (!whole) {
      return some ? Status.PARTIAL : Status.MISSING;
    }
    if (isOutdated(dataset, key, window)) {
      return Status.OUTDATED;
    }
    if (!some && !lineage.kindOf(dataset).catchesUp()) {
      return Status.OFF;
    }
    return isEmpty(dataset, key, window) ? Status.EMPTY : Status.COMPLETE;
  }

  /** The keys that the datasets or the jobs' outputs have or are expected to have, with repeats. */
  public Stream<String> knownKeys(Collection<String> datasets, Collection<String> jobs) {
    Stream<String> ofDatasets =
        Stream.concat(
                datasets.stream(), jobs.stream().flatMap(job -> lineage.outputsOf(job).stream()))
            .flatMap(
                name ->
                    Stream.concat(index.keys(name), holds.begunOn(name, "", null).map(Hold::key)));
    Stream<String> ofJobs =
        jobs.stream()
            .flatMap(name -> state.jobs().get(name).stream())
            .flatMap(
                job ->
                    Stream.concat(
                        lineage.expectedKeys(job).values().stream(),
                        holds.onWholeJob(job.name(), "", null).map(Hold::key)));
    return Stream.concat(ofDatasets, ofJobs);
  }

  /** Whether loops have written the window before they first found this key. */
  private boolean isAbsentKey(String dataset, String key, DataWindow window) {
    List<RegisteredJob> writers = lineage.requiredWriters(dataset);
    return !key.isEmpty()
        && !writers.isEmpty()
        && writers.stream().allMatch(job -> job.keys().isNone())
        && index
            .shares(dataset, key)
            .anyMatch(
                own -> own.key().equals(key) && own.coverage().startsAfter(window).isPresent())
        && of(dataset, "", window) == Status.COMPLETE;
  }

  /** The latest failed write of the window. */
  Optional<Hold> failure(String dataset, String key, DataWindow window) {
    return holdsOn(dataset, key, window)
        .filter(Hold::hasFailed)
        .max(Comparator.comparingLong(Hold::run));
  }

  private boolean lacksShare(String dataset, String key, DataWindow window) {
    return debts
        .computeIfAbsent(new Subject(dataset, key, null), _ -> debts(dataset, key))
        .near(window.range(1))
        .anyMatch(debt -> isOpen(dataset, debt, window));
  }

  private boolean isOpen(String dataset, Debt debt, DataWindow window) {
    // Windows of one unit are compared by date or hour, and others by their common time.
    Optional<DataWindow> owed =
        (debt.unitMs() == window.unitMs() && debt.time().includes(window))
            ? Optional.of(window)
            : debt.time().within(window);
    return owed.filter(time -> !Completeness.covers(state, dataset, debt.share(), time)).isPresent()
        && Completeness.lacks(state, dataset, debt.share(), window);
  }

  /** A key that no job lists is owed only for the times in which the writer's inputs have it. */
  private WindowIndex<Debt> debts(String dataset, String key) {
    WindowIndex<Debt> found = NO_DEBTS;
    Optional<DataWindow> span = state.datasets().coverage(dataset).span();
    Map<String, List<String>> sources = new TreeMap<>();
    for (Completeness.Share share : Completeness.shares(state, dataset, key, horizon).toList()) {
      state.checkpoint();
      List<String> inputs =
          share.key().isEmpty()
              ? List.of()
              : sources.computeIfAbsent(
                  share.writer().name(), _ -> Completeness.keySources(state, share.writer()));
      if (inputs.isEmpty() && span.filter(share.coverage()::covers).isEmpty()) {
        found = found.with(new Debt(share, ALL_TIME, 0));
      }
      for (Parts input :
          inputs.stream().flatMap(name -> index.shares(name, share.key())).toList()) {
        for (Coverage.Series series : input.coverage().series()) {
          DataWindow time = series.first().through(series.last());
          if (!input.key().isEmpty() && !share.coverage().covers(time)) {
            found = found.with(new Debt(share, time, series.first().unitMs()));
          }
        }
      }
    }
    return found;
  }

  /** The unfinished writes that concern the window. A null window stands for any. */
  private Stream<Hold> holdsOn(String dataset, String key, @Nullable DataWindow window) {
    return (window == null || lineage.kindOf(dataset) == DatasetKind.SNAPSHOT)
        ? Stream.concat(holds.on(dataset, key, window), holds.begunOn(dataset, key, null))
        : holds
            .on(dataset, key, window)
            .filter(
                hold ->
                    (hold.window() != null || hold.hasFailed()) && !hold.repaired().covers(window));
  }

  /** Whether the data was computed from inputs that are no longer current. */
  public boolean isOutdated(String dataset, String key, @Nullable DataWindow window) {
    var subject =
        new Subject(dataset, key, lineage.kindOf(dataset) == DatasetKind.SNAPSHOT ? null : window);
    // The first value ends a cycle.
    Boolean known = outdated.putIfAbsent(subject, false);
    if (known == null) {
      known =
          lineage.producersOf(dataset).stream()
              .anyMatch(job -> isJobOutdated(job, key, subject.window()));
      outdated.put(subject, known);
    }
    return known;
  }

  private boolean isJobOutdated(String name, String wanted, @Nullable DataWindow window) {
    RegisteredJob job = state.jobs().get(name).orElse(null);
    if (job == null || !Versions.isTracked(state, job)) {
      return false;
    }
    String key = job.keys().isNone() ? "" : wanted;
    if (marked(job, key, window).findAny().isPresent()
        || (window != null && followsOutdated(job, key, window))) {
      return true;
    }
    Parts runs = index.runs(name, key);
    List<@Nullable DataWindow> read = new ArrayList<>();
    if (window != null) {
      runs.log().overlapping(window).map(PartLog::windowOf).forEach(read::add);
    }
    if (read.isEmpty()) {
      read.add(runs.whole() == null ? window : null);
    }
    return lineage.inputsOf(name).stream()
        .anyMatch(input -> read.stream().anyMatch(own -> isChanging(job, input, key, own)));
  }

  private boolean isChanging(
      RegisteredJob job, String input, String key, @Nullable DataWindow read) {
    Stream<Hold> open =
        holdsOn(input, key, read).filter(hold -> hold.phase() != Hold.Phase.FAILED_EARLY);
    Optional<DataWindow> newest =
        index.runs(job.name(), key).coverage().last().or(() -> Optional.ofNullable(read));
    if (newest.isEmpty() || !Versions.readsWhole(lineage, job.name(), input)) {
      return open.findAny().isPresent()
          || isOutdated(input, key, read)
          || (read != null && index.isKeyed(input) && lacksShare(input, key, read));
    }
    return (read == null || !read.endsBefore(newest.get()))
        && (open.anyMatch(hold -> Versions.affects(hold.window(), newest.get()))
            || isOutdated(input, key, read));
  }

  /** FAILED, MISSING or OUTDATED if any part of the dataset is; otherwise empty. */
  public Optional<Status> problem(String dataset) {
    state.checkpoint();
    if (hasFailure(dataset, "")) {
      return Optional.of(Status.FAILED);
    }
    Optional<DataWindow> span = expected(dataset, lineage.producersOf(dataset));
    if (span.isPresent()
        && holds.on(dataset, "", span.get()).findAny().isEmpty()
        && (!Completeness.has(state, dataset, "", span.get(), 0)
            || lacksShare(dataset, "", span.get()))) {
      return Optional.of(Status.MISSING);
    }
    return Optional.of(Status.OUTDATED).filter(_ -> hasMarked(dataset, new TreeSet<>()));
  }

  boolean hasFailure(String dataset, String key) {
    return holds
        .begunOn(dataset, key, null)
        .anyMatch(
            hold ->
                hold.hasFailed() && (hold.phase() == Hold.Phase.FAILED || hold.window() != null));
  }

  private boolean hasMarked(String dataset, Set<String> seen) {
    return lineage.producersOf(dataset).stream()
        .filter(seen::add)
        .anyMatch(
            job ->
                index.outdatedRuns(job).findAny().isPresent()
                    || lineage.inputsOf(job).stream().anyMatch(input -> hasMarked(input, seen)));
  }

  /** The time from the dataset's first window to the last one that these jobs were due for. */
  Optional<DataWindow> expected(String dataset, Set<String> jobs) {
    Optional<DataWindow> span = state.datasets().coverage(dataset).span();
    for (String job : jobs) {
      // A schedule has passed the time before its next window, whether or not that had a run.
      Optional<DataWindow> passed =
          Completeness.nextWindow(state, job)
              .map(next -> next.neighbor(-1))
              .filter(_ -> !lineage.kindOf(dataset).catchesUp());
      span = span.map(own -> passed.map(own::through).orElse(own));
    }
    return span;
  }
}
