package dev.signalbox.core.dataset;

import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.collect.SortedTree;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.schedule.DataWindow;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Indexes all runs' unfinished dataset writes. Readers need the state's lock, or a copy. */
public final class Holds {
  private static final Comparator<Hold> BY_RUN =
      Comparator.comparingLong(Hold::run)
          .thenComparing(Hold::dataset)
          .thenComparing(Hold::window, DataWindow.ORDER)
          .thenComparing(Hold::key);

  /** Within a run, those that are not running come first. */
  private static final Comparator<Hold> BY_KEY =
      Comparator.comparingLong(Hold::run)
          .thenComparing(Holds::isRunning)
          .thenComparing(Hold::key)
          .thenComparing(BY_RUN);

  private static final Comparator<Hold> BY_TIME =
      Comparator.comparing(Hold::job).thenComparingLong(Holds::timeMs).thenComparing(BY_RUN);

  private static final SortedTree<Hold> NO_MERGED =
      SortedTree.empty(
          Comparator.comparing(Hold::name).thenComparing(Hold::key).thenComparing(BY_RUN));

  private static final WindowIndex<Hold> NONE = WindowIndex.empty(Hold::window, BY_RUN);

  /** Ordered by the preference of {@link Hold#toReport}. */
  private static final SortedTree<Hold> NO_REPORTS =
      SortedTree.empty(
          Comparator.comparingLong((Hold hold) -> hold.hasFailed() ? -hold.run() : Long.MIN_VALUE)
              .thenComparing(WindowIndex.order(Hold::window, BY_RUN)));

  private ByName<SortedTree<Hold>> reports = ByName.empty();
  private ByName<WindowIndex<Hold>> queued = ByName.empty();
  private ByName<WindowIndex<Hold>> begun = ByName.empty();
  private ByName<WindowIndex<Hold>> ofWholeJob = ByName.empty();
  private ByName<WindowIndex<Hold>> waiting = ByName.empty();
  private ByName<WindowIndex<Hold>> failedByJob = ByName.empty();
  // These two are volatile for the metrics.
  private volatile ByName<SortedTree<Hold>> failedByNamespace = ByName.empty();
  private volatile ByName<SortedTree<Hold>> mergedByNamespace = ByName.empty();
  private SortedTree<Hold> byRun = SortedTree.empty(BY_RUN);
  private SortedTree<Hold> byKey = SortedTree.empty(BY_KEY);
  private SortedTree<Hold> failedByTime = SortedTree.empty(BY_TIME);

  /** Takes constant time, because all indexes are immutable. */
  Holds copy() {
    Holds copy = new Holds();
    copy.reports = reports;
    copy.queued = queued;
    copy.begun = begun;
    copy.ofWholeJob = ofWholeJob;
    copy.waiting = waiting;
    copy.failedByJob = failedByJob;
    copy.failedByNamespace = failedByNamespace;
    copy.mergedByNamespace = mergedByNamespace;
    copy.byRun = byRun;
    copy.byKey = byKey;
    copy.failedByTime = failedByTime;
    return copy;
  }

  public boolean isEmpty() {
    return byRun.size() == 0;
  }

  Stream<Hold> all() {
    return byRun.stream();
  }

  public boolean has(Hold hold) {
    return byRun.find(hold).isPresent();
  }

  /** Finds the stored write with the same run, dataset and window. */
  Optional<Hold> find(Hold hold) {
    return byRun.find(hold);
  }

  public List<Hold> ofRun(long run) {
    return byRun.from(each -> each.run() < run).takeWhile(each -> each.run() == run).toList();
  }

  public boolean hasFailed(long run) {
    return byRun
        .from(each -> each.run() < run)
        .takeWhile(each -> each.run() == run)
        .anyMatch(Hold::hasFailed);
  }

  public List<Hold> ofRun(long run, String dataset) {
    return byRun
        .from(
            each ->
                each.run() < run || (each.run() == run && each.dataset().compareTo(dataset) < 0))
        .takeWhile(each -> each.run() == run && each.dataset().equals(dataset))
        .toList();
  }

  /** The run's writes with this key, and all that are not running. A loop has many others. */
  public List<Hold> ofKeyOrNotRunning(long run, String key) {
    Stream<Hold> notRunning =
        byKey
            .from(each -> each.run() < run)
            .takeWhile(each -> each.run() == run && !isRunning(each));
    Stream<Hold> running =
        byKey
            .from(
                each ->
                    each.run() < run
                        || (each.run() == run
                            && (!isRunning(each) || each.key().compareTo(key) < 0)))
            .takeWhile(each -> each.run() == run && each.key().equals(key));
    return Stream.concat(notRunning, running).sorted(BY_RUN).toList();
  }

  public Stream<Hold> ofRun(long run, String dataset, String key) {
    return ofKeyOrNotRunning(run, key).stream()
        .filter(each -> each.dataset().equals(dataset) && each.key().equals(key));
  }

  private static boolean isRunning(Hold hold) {
    return hold.phase() == Hold.Phase.RUNNING;
  }

  /** The writes that can block a consumer. Queued runs count only if their windows overlap. */
  public Stream<Hold> on(String dataset, String key, @Nullable DataWindow window) {
    return Stream.concat(
        begunOn(dataset, key, window),
        Stream.ofNullable(window)
            .flatMap(own -> find(queued, dataset, key, index -> index.overlapping(own))));
  }

  /**
   * The unfinished writes of running and failed runs that overlap the window or have no window. A
   * null window selects all of them, and the empty key those of all keys.
   */
  public Stream<Hold> begunOn(String dataset, String key, @Nullable DataWindow window) {
    return find(begun, dataset, key, index -> near(index, window));
  }

  /** All of the dataset's begun writes: the active ones first, then the latest failures. */
  public Stream<Hold> inReportOrder(String dataset) {
    return reports.getOrDefault(dataset, NO_REPORTS).stream();
  }

  /** Like {@link #begunOn}, for whole runs. It includes queued ones. */
  public Stream<Hold> onWholeJob(String job, String key, @Nullable DataWindow window) {
    return find(ofWholeJob, job, key, index -> near(index, window));
  }

  private static Stream<Hold> near(WindowIndex<Hold> index, @Nullable DataWindow window) {
    return window == null
        ? index.items().stream()
        : Stream.concat(
            index.withoutWindow(),
            index.near(window.range(1)).filter(each -> each.overlaps(window)));
  }

  /** Each hold is indexed by its name, and by its name and key. */
  private static Stream<Hold> find(
      ByName<WindowIndex<Hold>> indexes,
      String name,
      String key,
      Function<WindowIndex<Hold>, Stream<Hold>> search) {
    return key.isEmpty()
        ? search.apply(indexes.getOrDefault(name, NONE))
        : Stream.concat(
            search.apply(indexes.getOrDefault(name + " " + key, NONE)),
            search.apply(indexes.getOrDefault(name + " ", NONE)));
  }

  public Stream<Hold> waiting(String job) {
    return waiting.getOrDefault(job, NONE).items().stream();
  }

  public Stream<Hold> failuresOf(String job) {
    return failedByJob.getOrDefault(job, NONE).items().stream();
  }

  /** The job's failed writes for the window. Null selects the writes without a window. */
  public List<Hold> failuresOf(String job, @Nullable DataWindow window) {
    WindowIndex<Hold> index = failedByJob.getOrDefault(job, NONE);
    return (window == null
            ? index.withoutWindow()
            : index
                .overlapping(window)
                .filter(each -> window.matches(Objects.requireNonNull(each.window()))))
        .toList();
  }

  /** The job's failed runs for a scheduled time, of all keys. */
  public Stream<Hold> failedRunsAt(String job, long timeMs) {
    return failedByTime
        .from(
            each ->
                each.job().compareTo(job) < 0 || (each.job().equals(job) && timeMs(each) < timeMs))
        .takeWhile(each -> each.job().equals(job) && timeMs(each) == timeMs);
  }

  private static long timeMs(Hold hold) {
    return Objects.requireNonNull(hold.window()).tick().timeMs();
  }

  Stream<String> failedJobs() {
    return failedByJob.names();
  }

  /** The namespace's oldest failed write, if it has too many. Merged ones do not count. */
  Optional<Hold> surplus(String namespace, int max) {
    return Optional.ofNullable(failedByNamespace.get(namespace))
        .filter(failed -> failed.size() > max)
        .flatMap(failed -> failed.stream().findFirst());
  }

  /** The oldest failed write of each namespace, without merged ones. Any thread may call this. */
  public Stream<Hold> oldestFailures() {
    return failedByNamespace.after("").stream().flatMap(failed -> failed.stream().limit(1));
  }

  /** The most failed writes in one namespace, merged or not. Any thread may call this. */
  public int mostFailures(boolean merged) {
    return (merged ? mergedByNamespace : failedByNamespace)
        .after("").stream().mapToInt(SortedTree::size).max().orElse(0);
  }

  int mergedCount(String namespace) {
    return mergedByNamespace.getOrDefault(namespace, NO_MERGED).size();
  }

  /** The merged failures of a job or dataset, from this key on. */
  public Stream<Hold> merged(String namespace, String name, String fromKey) {
    return mergedByNamespace
        .getOrDefault(namespace, NO_MERGED)
        .from(
            each ->
                each.name().compareTo(name) < 0
                    || (each.name().equals(name) && each.key().compareTo(fromKey) < 0))
        .takeWhile(each -> each.name().equals(name));
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Only one thread writes.
  void change(Hold hold, boolean removed) {
    // A renamed job's hold is indexed under its former name.
    find(hold).filter(old -> !old.job().equals(hold.job())).ifPresent(old -> change(old, true));
    SortedTree<Hold> others = find(hold).map(byKey::without).orElse(byKey);
    byKey = removed ? others : others.with(hold);
    if (!hold.dataset().isEmpty()) {
      SortedTree<Hold> own = reports.getOrDefault(hold.dataset(), NO_REPORTS);
      own = find(hold).map(own::without).orElse(own);
      own = (removed || hold.phase() == Hold.Phase.QUEUED) ? own : own.with(hold);
      reports = reports.with(hold.dataset(), own.size() == 0 ? null : own);
    }
    byRun = removed ? byRun.without(hold) : byRun.with(hold);
    if (hold.dataset().isEmpty()) {
      ofWholeJob = indexByKey(ofWholeJob, hold, removed);
      waiting = index(waiting, hold.job(), hold, removed || hold.phase() != Hold.Phase.WAITING);
      if (hold.window() != null) {
        failedByTime =
            (removed || !hold.hasFailed()) ? failedByTime.without(hold) : failedByTime.with(hold);
      }
    } else {
      queued = indexByKey(queued, hold, removed || hold.phase() != Hold.Phase.QUEUED);
      begun = indexByKey(begun, hold, removed || hold.phase() == Hold.Phase.QUEUED);
    }
    if (hold.hasFailed()) {
      failedByJob = index(failedByJob, hold.job(), hold, removed);
      failedByNamespace =
          byNamespace(
              failedByNamespace, SortedTree.empty(BY_RUN), hold, removed || hold.isMerged());
      mergedByNamespace =
          byNamespace(mergedByNamespace, NO_MERGED, hold, removed || !hold.isMerged());
    }
  }

  private static ByName<SortedTree<Hold>> byNamespace(
      ByName<SortedTree<Hold>> index, SortedTree<Hold> none, Hold hold, boolean removed) {
    String namespace = FullName.namespace(hold.job());
    SortedTree<Hold> old = index.getOrDefault(namespace, none);
    SortedTree<Hold> next = removed ? old.without(hold) : old.with(hold);
    return index.with(namespace, next.size() == 0 ? null : next);
  }

  private static ByName<WindowIndex<Hold>> indexByKey(
      ByName<WindowIndex<Hold>> indexes, Hold hold, boolean removed) {
    return index(
        index(indexes, hold.name(), hold, removed), hold.name() + " " + hold.key(), hold, removed);
  }

  private static ByName<WindowIndex<Hold>> index(
      ByName<WindowIndex<Hold>> indexes, String key, Hold hold, boolean removed) {
    WindowIndex<Hold> old = indexes.getOrDefault(key, NONE);
    WindowIndex<Hold> next = removed ? old.without(hold) : old.with(hold);
    return indexes.with(key, next.items().size() == 0 ? null : next);
  }
}
