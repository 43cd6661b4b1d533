package dev.signalbox.core.dataset;

import dev.signalbox.core.budget.LimitRules;
import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.DatasetGraph;
import dev.signalbox.core.report.ReplicaFacts;
import dev.signalbox.core.schedule.DataWindow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The replicated state of datasets, with the indexes that only decisions need. */
// Only one thread writes. The fields are volatile for the readers.
@SuppressWarnings("NonAtomicVolatileUpdate")
public final class Datasets extends DatasetRecords {
  /** Above this count, the least recently updated dataset that no job refers to is evicted. */
  public static final int COUNT_MAX = 100_000;

  /** The maximum number of updates retained per dataset. */
  public static final int UPDATES_MAX = 100;

  /**
   * While a namespace's datasets use more memory than this, recording an update drops older updates
   * of that dataset. Before feature level 5, the limit is cluster-wide.
   */
  private static final long BYTES_MAX = 64L * 1024 * 1024;

  private final NavigableSet<Dataset> byAge =
      new TreeSet<>(
          Comparator.comparingLong((Dataset each) -> each.last().timeMs())
              .thenComparing(Dataset::name));
  private final NavigableSet<Freshness> fresh =
      new TreeSet<>(Comparator.comparingLong(Freshness::dueMs).thenComparing(Datasets::key));
  private final NavigableSet<String> due = new TreeSet<>();
  private final NavigableSet<Inbox> byWake =
      new TreeSet<>(Comparator.comparingLong(Inbox::wakeMs).thenComparing(each -> each.id()));
  private final StateBudget budget;
  private final PendingBudget pending;
  private final NavigableSet<String> incompleteOffTimes = new TreeSet<>();
  private final Map<String, Long> profileBytes = new TreeMap<>();
  private long bytes;

  /** The names of the datasets whose updates say which times have changed. */
  volatile ByName<String> dated = ByName.empty();

  final KeyIndexes keys = new KeyIndexes();
  final NavigableSet<DeletedDataset> deletedByAge =
      new TreeSet<>(
          Comparator.comparingLong(DeletedDataset::timeMs).thenComparing(DeletedDataset::name));
  private final NavigableSet<UnregisteredJob> unregisteredByAge =
      new TreeSet<>(
          Comparator.comparingLong(UnregisteredJob::sinceMs).thenComparing(UnregisteredJob::name));
  private final Map<String, Integer> unregisteredUsers = new TreeMap<>();

  public Datasets(StateBudget budget) {
    super(new Holds(), new PartIndex());
    this.budget = budget;
    this.pending = new PendingBudget(budget);
  }

  /** The size of all reported dataset metadata in this dataset's namespace. */
  long profileBytes(String name) {
    return profileBytes.getOrDefault(FullName.namespace(name), 0L);
  }

  /** The jobs' skipped periods, such as weekends, that the leader is still computing. */
  public Stream<OffTimes> incompleteOffTimes() {
    return incompleteOffTimes.stream().flatMap(job -> offTimes(job).stream());
  }

  /** The inbox whose {@link Inbox#wakeMs} comes first. */
  public Optional<Inbox> nextWake() {
    return byWake.isEmpty() ? Optional.empty() : Optional.of(byWake.first());
  }

  /** The next inbox after this {@link Inbox#id} that may be able to start a run. */
  public Optional<Inbox> dueAfter(String id) {
    return Optional.ofNullable(due.higher(id)).map(inboxes::get);
  }

  public Optional<Inbox> dueFrom(String id) {
    return Optional.ofNullable(due.ceiling(id)).map(inboxes::get);
  }

  /** The freshness limit that expires next. */
  public Optional<Freshness> nextStale() {
    return fresh.isEmpty() ? Optional.empty() : Optional.of(fresh.first());
  }

  /** When the state of the {@link #oldestUnregistered} job expires, on the log's clock. */
  public long nextExpiryMs() {
    return unregistered.size() > UnregisteredJob.COUNT_MAX
        ? oldestUnregistered().sinceMs() + UnregisteredJob.KEPT_MS
        : Long.MAX_VALUE;
  }

  public UnregisteredJob oldestUnregistered() {
    return unregisteredByAge.first();
  }

  /** The number of deleted jobs that named the dataset, and have not expired. */
  public int unregisteredUsers(String dataset) {
    return unregisteredUsers.getOrDefault(dataset, 0);
  }

  /** The jobs that have written a dataset or failed to, with repeats. */
  public Stream<String> writers() {
    return Stream.concat(keys.sharesByJob.owners(), holds.failedJobs());
  }

  public Stream<String> writtenBy(String job) {
    return keys.writtenBy(job);
  }

  /** The job's keys that have no pending updates, and may have had a run for the window. */
  public Stream<Inbox> idleInboxes(String job, @Nullable DataWindow window) {
    long fromMs =
        window == null ? Long.MIN_VALUE : window.tick().fromMs() - WindowIndex.DATE_SLACK_MS;
    return keys.idleInboxes.from(job, fromMs).map(key -> inbox(job, key));
  }

  /** The most pairs of key and writer in one dataset. Any thread may call this. */
  public int mostDatasetKeys() {
    return keys.sharesByAge.largest();
  }

  /** The most keys for which one job remembers runs. Any thread may call this. */
  public int mostJobKeys() {
    return Math.max(keys.runsByAge.largest(), keys.idleInboxes.largest());
  }

  /** The number of the dataset's next update. */
  public long nextNumber(String name) {
    return 1
        + get(name)
            .map(dataset -> dataset.last().number())
            .or(() -> deleted(name).or(() -> deleted("")).map(DeletedDataset::version))
            .orElse(0L);
  }

  /** The dataset as it is after the update. Nothing is stored yet. */
  public Dataset updated(
      DatasetUpdate update, Coverage coverage, boolean fresh, LimitRules limits) {
    List<DatasetUpdate> earlier = get(update.dataset()).map(Dataset::updates).orElse(List.of());
    boolean trims = limits.trimsHistory(budget, update.dataset(), bytes, BYTES_MAX);
    int retained = Math.clamp(earlier.size() - (trims ? 2L : 0), 0, UPDATES_MAX - 1);
    List<DatasetUpdate> updates =
        new ArrayList<>(earlier.subList(earlier.size() - retained, earlier.size()));
    updates.add(update);
    long freshMs =
        get(update.dataset()).filter(_ -> !fresh).map(Dataset::freshMs).orElse(update.timeMs());
    return new Dataset(updates, coverage, freshMs);
  }

  /** The dataset to evict to make room, if any. */
  public Optional<Dataset> surplus(String added, DatasetGraph named, LimitRules limits) {
    if (!limits.isFull(budget, added, StateKind.DATASETS, byAge.size(), COUNT_MAX)) {
      return Optional.empty();
    }
    Predicate<String> eligible = limits.evictableFor(added);
    return byAge.stream()
        .filter(each -> eligible.test(each.name()) && named.ofDataset(each.name()).isEmpty())
        .findFirst();
  }

  /** Stores the record in place of an earlier one, or removes it. */
  public void change(DatasetRecord record, boolean removed) {
    switch (record) {
      case Dataset dataset -> change(dataset, removed);
      case Inbox inbox -> change(inbox, removed);
      case Parts own -> change(own, removed);
      case Forgotten lost -> forgotten = replace(forgotten, lost.id(), lost, removed);
      case FormerInputs former ->
          formerInputs = replace(formerInputs, former.name(), former, removed);
      case FormerSchedule former ->
          formerSchedules = replace(formerSchedules, former.name(), former, removed);
      case DeletedDataset gone -> change(gone, removed);
      case UnregisteredJob job -> change(job, removed);
      case DeferredKeys change -> change(change, removed);
      case ScheduleChange change ->
          scheduleChanges = replace(scheduleChanges, change.name(), change, removed);
      case Profile profile -> change(profile, removed);
      case Hold hold -> {
        DatasetSizes.charge(budget, holds.find(hold).orElse(null), removed ? null : hold);
        holds.change(hold, removed);
      }
      case OffTimes times -> {
        offTimes = replace(offTimes, times.name(), times, removed);
        include(incompleteOffTimes, times.name(), !removed && times.isIncomplete());
      }
      case Freshness limit -> {
        Freshness before = limits.get(key(limit));
        limits = replace(limits, key(limit), limit, removed);
        if (before != null) {
          fresh.remove(before);
        }
        if (!removed && !limit.stale()) {
          fresh.add(limit);
        }
      }
      case ReportedUse use -> {
        reported = replace(reported, use.name(), use, removed);
        SortedMap<String, List<DatasetEdge>> edges = new TreeMap<>();
        edges.put(
            use.name(),
            removed ? List.of() : DatasetEdge.of(use.name(), "", use.use(), false, use.kind()));
        reportedGraph = reportedGraph.with(edges);
      }
    }
  }

  private void change(Dataset dataset, boolean removed) {
    Dataset before = datasets.get(dataset.name());
    datasets = replace(datasets, dataset.name(), dataset, removed);
    boolean isDated =
        !removed && Replicas.lastOfRun(dataset).flatMap(ReplicaFacts::changes).isPresent();
    if (isDated != dated.has(dataset.name())) {
      dated = dated.with(dataset.name(), isDated ? dataset.name() : null);
    }
    if (before != null) {
      byAge.remove(before);
      bytes -= before.bytes();
    }
    if (!removed) {
      byAge.add(dataset);
      bytes += dataset.bytes();
    }
  }

  /** Removing the parts of a whole dataset also removes its shares, faster than one by one. */
  private void change(Parts own, boolean removed) {
    Parts before = parts.change(own, removed);
    DatasetSizes.charge(budget, before, removed ? null : own);
    keys.change(own, before, removed);
    if (removed && own.key().isEmpty() && own.job().isEmpty()) {
      for (Parts share : parts.removeShares(own.dataset())) {
        DatasetSizes.charge(budget, share, null);
        keys.change(share, share, true);
      }
    }
  }

  /**
   * These are bounded for the cluster, and not charged, so that a deletion frees all its memory.
   */
  private void change(DeletedDataset gone, boolean removed) {
    deleted(gone.name()).ifPresent(deletedByAge::remove);
    deleted = deleted.with(gone.name(), removed ? null : gone);
    if (!removed && !gone.name().isEmpty()) {
      deletedByAge.add(gone);
    }
  }

  /** Not charged either, because no command deletes them. */
  private void change(UnregisteredJob job, boolean removed) {
    UnregisteredJob before = unregistered.get(job.name());
    unregistered = unregistered.with(job.name(), removed ? null : job);
    if (before != null) {
      unregisteredByAge.remove(before);
      before
          .datasets()
          .forEach(
              name -> unregisteredUsers.merge(name, -1, (old, by) -> old == 1 ? null : old + by));
    }
    if (!removed) {
      unregisteredByAge.add(job);
      job.datasets().forEach(name -> unregisteredUsers.merge(name, 1, Integer::sum));
    }
  }

  private void change(DeferredKeys change, boolean removed) {
    SortedMap<Long, DeferredKeys> all = new TreeMap<>();
    deferred.forEach(each -> all.put(each.number(), each));
    DeferredKeys before = removed ? all.remove(change.number()) : all.put(change.number(), change);
    DatasetSizes.charge(budget, before, removed ? null : change);
    deferred = List.copyOf(all.values());
  }

  private void change(Inbox inbox, boolean removed) {
    Inbox before = inbox(inbox.name(), inbox.key());
    Inbox after = removed ? Inbox.empty(inbox.name(), inbox.key()) : inbox;
    pending.change(before, after);
    keys.change(before, after);
    inboxes = replace(inboxes, inbox.id(), inbox, after.isEmpty());
    include(due, inbox.id(), after.due());
    byWake.remove(before);
    if (after.wakeMs() > 0) {
      byWake.add(after);
    }
    notices = notices.with(inbox.id(), after.notice().isEmpty() ? null : after.notice());
    waiting = waiting.with(inbox.id(), after.size() > 0 ? after : null);
  }

  private void change(Profile profile, boolean removed) {
    Profile before = profiles.get(profile.name());
    profiles = replace(profiles, profile.name(), profile, removed);
    long added = (removed ? 0 : profile.bytes()) - (before == null ? 0 : before.bytes());
    profileBytes.merge(FullName.namespace(profile.name()), added, Long::sum);
  }

  private <T extends DatasetRecord> ByName<T> replace(
      ByName<T> all, String key, T value, boolean removed) {
    DatasetSizes.charge(budget, all.get(key), removed ? null : value);
    return all.with(key, removed ? null : value);
  }

  private static void include(Set<String> names, String name, boolean included) {
    if (included) {
      names.add(name);
    } else {
      names.remove(name);
    }
  }

  private static String key(Freshness limit) {
    return limit.name() + " " + limit.job();
  }
}
