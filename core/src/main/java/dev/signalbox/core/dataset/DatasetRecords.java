package dev.signalbox.core.dataset;

import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.registry.DatasetGraph;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.report.ReplicaFacts;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Tick;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records that {@link Datasets} changes. Any thread may call it, but two calls agree only
 * under the state's lock, or on a {@link #frozen} copy.
 */
public class DatasetRecords {
  volatile ByName<Dataset> datasets = ByName.empty();
  volatile ByName<Inbox> inboxes = ByName.empty();
  volatile ByName<Inbox> waiting = ByName.empty();
  volatile ByName<String> notices = ByName.empty();
  volatile ByName<Freshness> limits = ByName.empty();
  volatile ByName<ReportedUse> reported = ByName.empty();
  volatile ByName<ScheduleChange> scheduleChanges = ByName.empty();
  volatile ByName<OffTimes> offTimes = ByName.empty();
  volatile ByName<Profile> profiles = ByName.empty();
  volatile ByName<Forgotten> forgotten = ByName.empty();
  volatile ByName<FormerInputs> formerInputs = ByName.empty();
  volatile ByName<FormerSchedule> formerSchedules = ByName.empty();
  volatile ByName<DeletedDataset> deleted = ByName.empty();
  volatile ByName<UnregisteredJob> unregistered = ByName.empty();
  volatile List<DeferredKeys> deferred = List.of();
  volatile DatasetGraph reportedGraph = DatasetGraph.NONE;
  final Holds holds;
  final PartIndex parts;

  DatasetRecords(Holds holds, PartIndex parts) {
    this.holds = holds;
    this.parts = parts;
  }

  /** A copy that later changes leave alone. Takes constant time, and needs the state's lock. */
  public DatasetRecords frozen() {
    var copy = new DatasetRecords(holds.copy(), parts.copy());
    copy.datasets = datasets;
    copy.inboxes = inboxes;
    copy.waiting = waiting;
    copy.notices = notices;
    copy.limits = limits;
    copy.reported = reported;
    copy.scheduleChanges = scheduleChanges;
    copy.offTimes = offTimes;
    copy.profiles = profiles;
    copy.forgotten = forgotten;
    copy.formerInputs = formerInputs;
    copy.formerSchedules = formerSchedules;
    copy.deleted = deleted;
    copy.unregistered = unregistered;
    copy.deferred = deferred;
    copy.reportedGraph = reportedGraph;
    return copy;
  }

  /** The metadata and check results that tasks have reported for the dataset. */
  public Optional<Profile> profile(String name) {
    return Optional.ofNullable(profiles.get(name));
  }

  /** The names after {@code name} of datasets with reported metadata. */
  public Stream<String> profilesAfter(String name) {
    return profiles.after(name).stream().map(Profile::name);
  }

  /** Unless this is a frozen copy, the caller needs the state's lock. */
  public Holds holds() {
    return holds;
  }

  public PartIndex parts() {
    return parts;
  }

  /** What limits have removed from the facts of a job, or else of a dataset. */
  public List<Forgotten> forgotten(boolean ofJob, String name) {
    String prefix = Forgotten.prefix(ofJob, name);
    return forgotten.between(prefix, prefix + "!").toList();
  }

  public Stream<Forgotten> forgotten() {
    return forgotten.after("").stream();
  }

  /** The changes that have yet to reach some keys, oldest first. There are usually none. */
  public List<DeferredKeys> deferred() {
    return deferred;
  }

  /** Whether a change of such a kind has yet to reach the key of this job or dataset. */
  public boolean isDeferred(Predicate<DeferredKeys.Kind> kind, String name, String key) {
    for (DeferredKeys change : deferred) {
      if (kind.test(change.kind()) && change.name().equals(name) && change.concerns(key)) {
        return true;
      }
    }
    return false;
  }

  /** Whether an update without a key has yet to reach this key in the job's trigger. */
  public boolean isInputDeferred(RegisteredJob job, String key) {
    return !deferred.isEmpty()
        && !job.keys().isNone()
        && job.schedule().datasets().trigger().datasets().stream()
            .anyMatch(input -> isDeferred(DeferredKeys.Kind.WRITE::equals, input, key));
  }

  public Optional<FormerInputs> formerInputs(String job) {
    return Optional.ofNullable(formerInputs.get(job));
  }

  public Optional<FormerSchedule> formerSchedule(String job) {
    return Optional.ofNullable(formerSchedules.get(job));
  }

  public Optional<DeletedDataset> deleted(String name) {
    return Optional.ofNullable(deleted.get(name));
  }

  public Optional<UnregisteredJob> unregistered(String job) {
    return Optional.ofNullable(unregistered.get(job));
  }

  public int unregisteredCount() {
    return unregistered.size();
  }

  Optional<ScheduleChange> scheduleChange(String job) {
    return Optional.ofNullable(scheduleChanges.get(job));
  }

  /** The datasets whose consumers wait for this run. */
  public List<String> heldBy(RunId run) {
    return holds.ofRun(run.value()).stream().map(Hold::dataset).toList();
  }

  /** The datasets that this run may have changed before it failed. */
  public List<String> leftUnfinishedBy(RunId run) {
    return holds.ofRun(run.value()).stream()
        .filter(hold -> hold.phase() == Hold.Phase.FAILED)
        .map(Hold::dataset)
        .distinct()
        .toList();
  }

  public Optional<OffTimes> offTimes(String job) {
    return Optional.ofNullable(offTimes.get(job));
  }

  boolean hasOffTimes() {
    return !offTimes.isEmpty();
  }

  public long lastNumber(String name) {
    return get(name).map(dataset -> dataset.last().number()).orElse(0L);
  }

  /** The dataset with this full name, if it has recorded updates. */
  public Optional<Dataset> get(String name) {
    return Optional.ofNullable(datasets.get(name));
  }

  /** The datasets whose names sort after {@code name}. */
  public Stream<Dataset> after(String name) {
    return datasets.after(name).stream();
  }

  /** The time windows for which the dataset has data. */
  public Coverage coverage(String name) {
    return parts
        .whole(name)
        .map(Parts::coverage)
        .or(() -> get(name).map(Dataset::coverage))
        .orElse(Coverage.NONE);
  }

  /** The job's unconsumed updates, and the runs that updates have triggered. */
  public Inbox inbox(String job) {
    return inbox(job, "");
  }

  public Inbox inbox(String job, String key) {
    Inbox inbox = inboxes.get(Inbox.id(job, key));
    return inbox == null ? Inbox.empty(job, key) : inbox;
  }

  /** The job's inboxes, of all keys. */
  public List<Inbox> inboxesOf(String job) {
    return inboxes.between(job, job + "!").toList();
  }

  /** The first {@link Inbox#notice} of the job's inboxes. */
  public Optional<String> noticeOf(String job) {
    return notices.between(job, job + "!").findFirst();
  }

  /** Whether updates or scheduled times wait to start the job. */
  public boolean hasPending(String job) {
    return waitingInboxes(job, "").findAny().isPresent();
  }

  /** The job's inboxes that have entries for this key. The empty key stands for all. */
  public Stream<Inbox> waitingInboxes(String job, String key) {
    if (!key.isEmpty()) {
      return Stream.of(job, Inbox.id(job, key)).flatMap(id -> Stream.ofNullable(waiting.get(id)));
    }
    return waiting.between(job, job + "!");
  }

  /** The dataset trigger state of each job that has any. */
  public Stream<Inbox> inboxes() {
    return inboxes.after("").stream();
  }

  /** All freshness limits, sorted by dataset. */
  public Stream<Freshness> limits() {
    return limits.after("").stream();
  }

  /** The maximum ages that jobs have set for the dataset. */
  public List<Freshness> limits(String dataset) {
    return limits.between(dataset + " ", dataset + "!").toList();
  }

  public Optional<Freshness> limit(String dataset, String job) {
    return Optional.ofNullable(limits.get(dataset + " " + job));
  }

  /** The graph of these jobs and their datasets. */
  Lineage lineage(JobRegistry jobs, RecordingRules rules) {
    ByName<Dataset> updated = datasets;
    return new Lineage(
        jobs,
        reportedGraph,
        name ->
            rules.knowsReplicas()
                && Optional.ofNullable(updated.get(name))
                    .flatMap(Replicas::lastOfRun)
                    .flatMap(ReplicaFacts::changes)
                    .isPresent());
  }

  public Optional<ReportedUse> reportedBy(String job) {
    return Optional.ofNullable(reported.get(job));
  }

  /** Describes the data that the dataset is missing for a scheduled time. */
  public Optional<String> lacks(String name, Tick tick) {
    DataWindow window = DataWindow.of(tick).orElse(null);
    return has(name, window, tick.timeMs())
        ? Optional.empty()
        : Optional.of(describe(name, window, List.of()));
  }

  /** Whether the dataset covers the window or, without one, has been updated since this time. */
  public boolean has(String name, @Nullable DataWindow window, long sinceMs) {
    return window == null
        ? get(name).filter(dataset -> dataset.last().timeMs() >= sinceMs).isPresent()
        : coverage(name).covers(window);
  }

  /** Describes the missing update. The text is stored, so rewording needs a new feature level. */
  public String describe(String name, @Nullable DataWindow window, List<OffTimes> schedules) {
    if (window == null) {
      return "an update of dataset " + name;
    }
    long gapMs = coverage(name).firstGapMs(window, schedules);
    return "dataset "
        + name
        + " for "
        + window
        + (gapMs > window.tick().fromMs()
            ? " (incomplete from " + Instant.ofEpochMilli(gapMs) + ")"
            : "");
  }

  public boolean isEmpty() {
    return datasets.isEmpty()
        && inboxes.isEmpty()
        && limits.isEmpty()
        && reported.isEmpty()
        && holds.isEmpty()
        && offTimes.isEmpty()
        && profiles.isEmpty()
        && parts.isEmpty()
        && scheduleChanges.isEmpty();
  }

  /** Everything that a snapshot needs. */
  public List<DatasetRecord> records() {
    List<DatasetRecord> all = new ArrayList<>(datasets.after(""));
    all.addAll(inboxes.after(""));
    all.addAll(limits.after(""));
    all.addAll(reported.after(""));
    all.addAll(offTimes.after(""));
    all.addAll(profiles.after(""));
    holds.all().forEach(all::add);
    parts.all().forEach(all::add);
    all.addAll(scheduleChanges.after(""));
    all.addAll(forgotten.after(""));
    deleted("").ifPresent(all::add);
    all.addAll(deleted.after(""));
    all.addAll(unregistered.after(""));
    all.addAll(formerInputs.after(""));
    all.addAll(formerSchedules.after(""));
    all.addAll(deferred);
    return all;
  }
}
