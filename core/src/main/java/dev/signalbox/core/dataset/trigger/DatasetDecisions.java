package dev.signalbox.core.dataset.trigger;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.Coverage;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.DatasetSizes;
import dev.signalbox.core.dataset.DatasetUpdate;
import dev.signalbox.core.dataset.Datasets;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.dataset.DeferredKeys;
import dev.signalbox.core.dataset.FreshnessAlerts;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.Holds;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.dataset.JobChanges;
import dev.signalbox.core.dataset.OffTimes;
import dev.signalbox.core.dataset.Part;
import dev.signalbox.core.dataset.Parts;
import dev.signalbox.core.dataset.Pending;
import dev.signalbox.core.dataset.Replicas;
import dev.signalbox.core.dataset.ReportedUse;
import dev.signalbox.core.dataset.SameWork;
import dev.signalbox.core.dataset.StagingTables;
import dev.signalbox.core.dataset.Versions;
import dev.signalbox.core.dataset.WithheldUpdates;
import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryEvent;
import dev.signalbox.core.report.Announcement;
import dev.signalbox.core.report.DatasetReport;
import dev.signalbox.core.report.ReplicaFacts;
import dev.signalbox.core.request.RequestEvent;
import dev.signalbox.core.request.Requests;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunDetails;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.ScheduleEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records dataset updates. A task's success, its updates and their delivery to other jobs are one
 * command, so none is lost or repeated.
 */
public final class DatasetDecisions {
  /** The most earlier windows for which an update of a cumulative dataset starts runs. */
  static final int MADE_UP_MAX = 1_000;

  private DatasetDecisions() {}

  public static Decision decide(Step<? extends TriggerView> step, DatasetRequest request) {
    Datasets datasets = step.state().datasets();
    switch (request) {
      case DatasetRequest.Announce announce -> {
        return announce(step, announce);
      }
      case DatasetRequest.DeclareEmpty empty -> EmptyWindows.declare(step, empty);
      case DatasetRequest.Delete(String name) -> JobChanges.deleteDataset(step, name);
      case DatasetRequest.Discard(String job) -> {
        datasets.inboxesOf(job).forEach(inbox -> discard(step, inbox));
        datasets.deferred().stream()
            .filter(change -> change.kind().delivers() && change.job().equals(job))
            .forEach(change -> DatasetsChanged.remove(step, change));
      }
      case DatasetRequest.Dismiss dismiss -> dismiss(step, dismiss);
      case DatasetRequest.Release release -> {
        return BlockedWaits.release(step, release);
      }
      case DatasetRequest.RecordOffTimes found -> OffTimes.found(step, found);
    }
    return step.accepted();
  }

  private static void discard(Step<? extends TriggerView> step, Inbox inbox) {
    inbox
        .scheduled()
        .map(entry -> Objects.requireNonNull(entry.window()).tick().timeMs())
        .forEach(timeMs -> step.emit(new RegistryEvent.TickReplaced(inbox.name(), timeMs)));
    DatasetsChanged.store(step, inbox.with(Inbox.Entries.NONE).withNotice(""));
  }

  /** Also ends the failures of earlier runs of the same work. Missing windows count as empty. */
  private static void dismiss(Step<? extends TriggerView> step, DatasetRequest.Dismiss run) {
    TriggerView state = step.state();
    Holds holds = state.datasets().holds();
    DataWindow window = run.window();
    List<Hold> own = holds.ofRun(run.run()).stream().filter(Hold::hasFailed).toList();
    Stream<Hold> earlier =
        own.stream()
            .flatMap(
                hold ->
                    holds.failuresOf(hold.job(), hold.window()).stream()
                        .filter(
                            other ->
                                other.run() < hold.run()
                                    && !other.isMerged()
                                    && other.work() == hold.work()
                                    && other.key().equals(hold.key())));
    Stream.concat(own.stream(), earlier)
        .distinct()
        .toList()
        .forEach(hold -> DatasetsChanged.remove(step, hold));
    for (Hold hold : own) {
      DataWindow missed = hold.window();
      if (hold.phase() == Hold.Phase.FAILED && !hold.dataset().isEmpty()) {
        // What the run has written stays, so results from the earlier data are outdated.
        KeyBatches.outdate(step, hold.dataset(), hold.key(), missed);
      }
      if (missed != null && !hold.dataset().isEmpty() && !keepsGaps(state, hold)) {
        EmptyWindows.complete(
            step, Parts.empty(hold.dataset(), hold.key(), hold.job()), missed, hold.run());
      }
    }
    RegisteredJob job = state.jobs().get(run.job()).orElse(null);
    if (job == null || own.stream().anyMatch(Hold::isMerged)) {
      return;
    }
    Parts runs = state.datasets().parts().runs(job.name(), run.key());
    Optional<Part> last = runs.at(window);
    if (Versions.isTracked(state, job)
        && (!own.isEmpty() || last.filter(part -> part.run() == run.run()).isPresent())) {
      Versions.store(
          step, runs.with(new Part(window, 0, run.run(), false), 0, state.recordingRules()));
    }
    if (window != null) {
      step.emit(new ScheduleEvent.TickDismissed(job.name(), run.key(), window.tick().timeMs()));
    }
  }

  /**
   * A merged failure also spans windows that have not failed. The next update of a replica, or of
   * its staging table, brings the rows of the missed windows.
   */
  private static boolean keepsGaps(TriggerView state, Hold dismissed) {
    return dismissed.isMerged() || Replicas.isDated(state, dismissed.dataset());
  }

  /**
   * Records a dataset update that a client requests. A duplicate request gets {@link
   * Decision.Existing}, whose run id field carries the earlier update's number.
   */
  private static Decision announce(
      Step<? extends TriggerView> step, DatasetRequest.Announce request) {
    TriggerView state = step.state();
    String id = request.requestId();
    // The NUL prefix prevents collisions with the request ids of run submissions.
    String key = "\0" + request.content().dataset() + " " + id;
    ByteWriter body = new ByteWriter(64);
    request.content().write(body);
    if (!request.key().isEmpty()) {
      body.string(request.key());
    }
    long hash = new ByteReader(Hashes.sha256().digest(body.toByteArray())).i64();
    Requests.Entry known = state.requests().find(key, state.timeMs()).orElse(null);
    if (known != null) {
      return known.bodyHash() == hash
          ? new Decision.Existing(known.run())
          : Step.rejected(Decision.Reason.REQUEST_CONFLICT, id);
    }
    if (!id.isEmpty()
        && state
            .requests()
            .full(id, request.content().dataset(), state.timeMs(), state.rules().limits())) {
      return Step.rejected(Decision.Reason.TOO_MANY_REQUESTS, Integer.toString(Requests.COUNT_MAX));
    }
    var producer = new DatasetUpdate.Producer(0, "", "", request.author(), id, false);
    String name = request.content().dataset();
    var wanted = new DatasetUpdate(request.content(), 0, 0, producer, request.key());
    long bytes = DatasetSizes.of(wanted);
    Optional<String> full = state.budget().rejection(name, bytes, StateBudget.Purpose.REQUEST);
    if (full.isPresent()) {
      return Step.rejected(Decision.Reason.CODED, full.get());
    }
    Requests.expire(step);
    Coverage before = state.datasets().coverage(request.content().dataset());
    List<String> failed = KeylessUpdates.failedKeys(state, wanted);
    DatasetUpdate update = record(step, wanted, null, "");
    if (!id.isEmpty()) {
      step.emit(new RequestEvent.RequestRecorded(id, key, name, update.number(), hash));
    }
    Deliveries.deliver(step, update, null, before, failed);
    return step.accepted();
  }

  /** Records the datasets that a successful attempt reported, before its task ends. */
  public static void reported(
      Step<? extends TriggerView> step, Run run, int task, DatasetReport report) {
    var holds = new HoldDecisions(step, run);
    boolean isReplica =
        step.state().recordingRules().knowsReplicas()
            && Replication.of(run.taskSpec(task)).copies();
    List<Announcement> updates =
        (report.updates().isEmpty()
                || (isReplica
                    ? WithheldUpdates.areIn(run, task)
                    : WithheldUpdates.applyTo(run, task)))
            ? List.of()
            : report.updates();
    for (Announcement content : updates) {
      produce(step, run, task, content);
      holds.announced(task, TaskDatasets.fullName(run, task, content.dataset()));
    }
    if (!updates.isEmpty()) {
      holds.progressed();
    }
    ReportedUse.record(step, run, task, report);
    if (!report.reads().isEmpty() && step.state().recordingRules().knowsReplicas()) {
      RunStarts.addReportedInputs(step, run.id());
    }
  }

  /**
   * Records updates of the datasets that an ended task produces. Skips those in {@code report}, the
   * last attempt's own report, because {@link #reported} handles them.
   *
   * @return the names of the updated datasets, without a namespace
   */
  public static List<String> taskEnded(
      Step<? extends TriggerView> step, Run run, int task, DatasetReport report) {
    if (DatasetUse.of(run.taskSpec(task)).isNone()) {
      return List.of();
    }
    step.state().readinessRules().taskEnded(step, run, task);
    List<Announcement> released = WithheldUpdates.releasedBy(run, task);
    Stream<Announcement> declared =
        TaskDatasets.producedAtEnd(run, task, step.state().rules().flow()).stream()
            .filter(
                name ->
                    Stream.concat(report.updates().stream(), released.stream())
                        .noneMatch(update -> update.dataset().equals(name)))
            .map(Announcement::of);
    List<Announcement> updates = Stream.concat(released.stream(), declared).toList();
    updates.forEach(update -> produce(step, run, task, update));
    if (TaskDatasets.isLoopOfKeys(run, task)
        && TaskDatasets.hasWorked(run, task)
        && run.submission().origin().countsForJob()) {
      step.state()
          .readinessRules()
          .windowOf(TaskDatasets.params(run, task))
          .ifPresent(window -> completeOtherKeys(step, run, task, window));
    }
    if (!updates.isEmpty()) {
      new HoldDecisions(step, run).progressed();
    }
    return updates.stream().map(Announcement::dataset).toList();
  }

  /** A loop's window has no data for other keys than its items. That changes one that had some. */
  private static void completeOtherKeys(
      Step<? extends TriggerView> step, Run run, int loop, DataWindow window) {
    TriggerView state = step.state();
    String job = state.jobs().currentName(TaskDatasets.job(run, loop));
    Set<String> items = new TreeSet<>(List.of(""));
    run.taskSpec(loop)
        .needs()
        .forEach(item -> items.add(TaskDatasets.key(run, run.spec().indexOf(item))));
    List<Parts> others =
        TaskDatasets.produces(run, loop)
            .filter(name -> !state.lineage().kindOf(name).catchesUp())
            .flatMap(state.datasets().parts()::shares)
            .filter(share -> share.job().equals(job) && !items.contains(share.key()))
            .toList();
    boolean defers = KeyBatches.defers(state, others.size());
    Map<String, List<String>> empty = new TreeMap<>();
    for (Parts share : others) {
      if (share.log().endsAfter(window)
          && share.log().overlapping(window).anyMatch(part -> part.version() > 0)) {
        record(step, run, loop, new Announcement(share.dataset(), window, Map.of()), share.key());
      } else if (defers) {
        empty.computeIfAbsent(share.dataset(), _ -> new ArrayList<>()).add(share.key());
      } else {
        EmptyWindows.complete(step, share, window, run.id().value());
      }
    }
    empty.forEach(
        (name, keys) ->
            KeyBatches.apply(
                step,
                new DeferredKeys(
                    DeferredKeys.Kind.COMPLETE,
                    job,
                    Pending.empty(name, window),
                    run.id().value(),
                    keys)));
  }

  /**
   * Records dataset updates on behalf of a task that started this run and ended without waiting for
   * it. The datasets that the task declares count as updated only when this run succeeds.
   */
  public static List<String> produceDelegated(Step<? extends TriggerView> step, Run run) {
    RunDetails.Delegated delegated = RunMetadata.of(run).delegated();
    if (delegated == null
        || run.state() != RunState.SUCCEEDED
        || run.submission().origin().scope() == Origin.Scope.PART) {
      return List.of();
    }
    DataWindow window = step.state().readinessRules().windowOf(delegated.params()).orElse(null);
    delegated
        .datasets()
        .forEach(name -> record(step, run, -1, new Announcement(name, window, Map.of())));
    return delegated.datasets();
  }

  public static void runEnded(Step<? extends TriggerView> step, Run run) {
    Datasets datasets = step.state().datasets();
    Origin origin = run.submission().origin();
    if (run.state() == RunState.SUCCEEDED) {
      Versions.ran(step, run, true);
    }
    if (origin.version() == 0 || datasets.isEmpty()) {
      return;
    }
    boolean succeeded = run.state() == RunState.SUCCEEDED && origin.countsForJob();
    Inbox inbox =
        datasets.inbox(SameWork.job(step.state(), run), RunMetadata.of(run).inputs().key());
    if (!inbox.runs().started().isEmpty()
        || (inbox.size() > 0 && step.state().readinessRules().tracksWork())) {
      DataWindow window = DataWindow.of(run.submission().params()).orElse(null);
      DatasetsChanged.store(
          step, inbox.with(inbox.runs().afterEnd(run.id().value(), window, succeeded)));
    }
    if (succeeded && origin.reuse() == null) {
      datasets
          .reportedBy(run.spec().name())
          .filter(use -> use.version() < origin.version())
          .ifPresent(old -> DatasetsChanged.remove(step, old));
    }
  }

  private static void produce(
      Step<? extends TriggerView> step, Run run, int task, Announcement own) {
    DataWindow window =
        own.window() != null
            ? own.window()
            : step.state().readinessRules().windowOf(TaskDatasets.params(run, task)).orElse(null);
    String name = TaskDatasets.fullName(run, task, own.dataset());
    if (window != null && step.state().lineage().kindOf(name) == DatasetKind.CUMULATIVE) {
      madeUp(step.state(), name, TaskDatasets.key(run, task), window)
          .forEach(earlier -> record(step, run, task, new Announcement(name, earlier, Map.of())));
    }
    Announcement update =
        StagingTables.withChanges(step.state(), run, new Announcement(name, window, own.fields()));
    if (window != null
        && step.state().recordingRules().knowsReplicas()
        && ReplicaFacts.isCopy(update)
        && step.state().lineage().kindOf(name) == DatasetKind.SNAPSHOT) {
      Map<String, String> fields = ReplicaFacts.madeUp(update.fields());
      madeUp(step.state(), name, TaskDatasets.key(run, task), window)
          .forEach(earlier -> record(step, run, task, new Announcement(name, earlier, fields)));
    }
    record(step, run, task, update);
  }

  /**
   * The missing windows just before this one, which a cumulative dataset, a replica or its staging
   * table makes up for.
   */
  private static List<DataWindow> madeUp(
      TriggerView state, String dataset, String key, DataWindow window) {
    Coverage coverage = Completeness.coverages(state, dataset, key).getFirst();
    List<OffTimes> offTimes = Completeness.offTimes(state, dataset);
    long fromMs =
        coverage
            .last()
            .map(last -> last.tick().toMs())
            .orElseGet(
                () ->
                    state
                        .datasets()
                        .holds()
                        .begunOn(dataset, key, null)
                        .flatMap(hold -> Stream.ofNullable(hold.window()))
                        .mapToLong(failed -> failed.tick().fromMs())
                        .min()
                        .orElse(Long.MAX_VALUE));
    return LongStream.rangeClosed(1, MADE_UP_MAX)
        .mapToObj(count -> window.neighbor(-count))
        .takeWhile(each -> each.tick().fromMs() + each.lengthMs() / 2 >= fromMs)
        .filter(each -> !coverage.covers(each, offTimes))
        .toList()
        .reversed();
  }

  /** Records and delivers a run's update. {@code task} is -1 for one on behalf of another run. */
  private static void record(
      Step<? extends TriggerView> step, Run run, int task, Announcement content) {
    record(
        step,
        run,
        task,
        content,
        task < 0 ? RunMetadata.of(run).inputs().key() : TaskDatasets.key(run, task));
  }

  private static void record(
      Step<? extends TriggerView> step, Run run, int task, Announcement content, String key) {
    TriggerView state = step.state();
    boolean tracksWindows = state.readinessRules().tracksWindows();
    Coverage before = state.datasets().coverage(content.dataset());
    var producer =
        new DatasetUpdate.Producer(
            run.id().value(),
            run.spec().name(),
            task < 0 ? "" : run.taskSpec(task).name(),
            "",
            "",
            tracksWindows && RunMetadata.followsBackfill(run));
    String writer = task < 0 ? run.spec().name() : TaskDatasets.job(run, task);
    DatasetUpdate update =
        record(
            step,
            new DatasetUpdate(content, 0, 0, producer, key),
            run,
            state.jobs().currentName(writer));
    if (tracksWindows && run.submission().origin().version() > 0) {
      state
          .jobs()
          .get(SameWork.job(state, run))
          .ifPresent(job -> OffTimes.updated(step, job, content.dataset(), content.window()));
    }
    Versions.ran(step, run, false);
    Deliveries.deliver(step, update, run, before, List.of());
  }

  /** Stores the update with its number and time. {@code writer} is empty without a run. */
  private static DatasetUpdate record(
      Step<? extends TriggerView> step, DatasetUpdate wanted, @Nullable Run run, String writer) {
    TriggerView state = step.state();
    Datasets datasets = state.datasets();
    String name = wanted.dataset();
    if (datasets.get(name).isEmpty()) {
      datasets
          .surplus(name, state.jobs().datasets(), state.rules().limits())
          .ifPresent(old -> JobChanges.deleteDataset(step, old.name()));
    }
    DataWindow window = wanted.content().window();
    boolean fresh =
        !state.readinessRules().tracksWindows()
            || window == null
            || !datasets.coverage(name).hasLaterBefore(window, state.clockMs());
    var update =
        new DatasetUpdate(
            wanted.content(),
            datasets.nextNumber(name),
            state.clockMs(),
            wanted.producer(),
            wanted.key());
    datasets.deleted(name).ifPresent(old -> DatasetsChanged.remove(step, old));
    Coverage coverage = Coverage.NONE;
    if (state.readinessRules().recordsVersions()) {
      KeyBatches.record(step, update, writer);
    } else {
      coverage = datasets.coverage(name).with(window, update.timeMs());
    }
    DatasetsChanged.store(step, datasets.updated(update, coverage, fresh, state.rules().limits()));
    if (fresh) {
      FreshnessAlerts.updated(step, name);
    }
    state.readinessRules().updated(step, update, run);
    return update;
  }
}
