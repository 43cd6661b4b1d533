package dev.signalbox.core.dataset;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.JobDatasets;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.request.RequestEvent;
import dev.signalbox.core.request.Requests;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunDetails;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.TaskDatasets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Records dataset updates. A task's success, its updates and their delivery to other jobs are one
 * command, so none is lost or repeated.
 */
public final class DatasetDecisions {
  private DatasetDecisions() {}

  public static Decision decide(Step<? extends DatasetView> step, DatasetRequest request) {
    Datasets datasets = step.state().datasets();
    switch (request) {
      case DatasetRequest.Announce announce -> {
        return announce(step, announce);
      }
      case DatasetRequest.Delete(String name) -> forget(step, name);
      case DatasetRequest.Discard(String job) ->
          DatasetsChanged.store(step, datasets.inbox(job).with(Inbox.Entries.NONE).withNotice(""));
      case DatasetRequest.Release release -> {
        return BlockedWaits.release(step, release);
      }
      case DatasetRequest.RecordOffTimes found -> OffTimes.found(step, found);
    }
    return step.accepted();
  }

  private static void forget(Step<? extends DatasetView> step, String name) {
    Datasets datasets = step.state().datasets();
    List<DatasetRecord> records =
        new ArrayList<>(datasets.holds().begunOn(name, null).filter(Hold::hasFailed).toList());
    datasets.get(name).ifPresent(records::add);
    datasets.profile(name).ifPresent(records::add);
    records.forEach(old -> DatasetsChanged.remove(step, old));
  }

  /**
   * Records a dataset update that a client requests. A duplicate request gets {@link
   * Decision.Existing}, whose run id field carries the earlier update's number.
   */
  private static Decision announce(
      Step<? extends DatasetView> step, DatasetRequest.Announce request) {
    DatasetView state = step.state();
    String id = request.requestId();
    // The NUL prefix prevents collisions with the request ids of run submissions.
    String key = "\0" + request.content().dataset() + " " + id;
    ByteWriter body = new ByteWriter(64);
    request.content().write(body);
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
    long bytes = DatasetSizes.of(new DatasetUpdate(request.content(), 0, 0, producer));
    Optional<String> full = state.budget().rejection(name, bytes, StateBudget.Purpose.REQUEST);
    if (full.isPresent()) {
      return Step.rejected(Decision.Reason.CODED, full.get());
    }
    Requests.expire(step);
    Coverage before = state.datasets().coverage(request.content().dataset());
    DatasetUpdate update = record(step, request.content(), producer).last();
    if (!id.isEmpty()) {
      step.emit(new RequestEvent.RequestRecorded(id, key, name, update.number(), hash));
    }
    Deliveries.deliver(step, update, null, before);
    return step.accepted();
  }

  /** Records the datasets that a successful attempt reported, before its task ends. */
  public static void reported(
      Step<? extends DatasetView> step, Run run, int task, DatasetReport report) {
    var holds = new HoldDecisions(step, run);
    List<Announcement> updates =
        report.updates().isEmpty() || WithheldUpdates.applyTo(run, task)
            ? List.of()
            : report.updates();
    for (Announcement content : updates) {
      produce(step, run, task, content);
      holds.announced(task, TaskDatasets.fullName(run, task, content.dataset()));
    }
    if (!updates.isEmpty()) {
      holds.progressed();
    }
    String job = TaskDatasets.job(run, task);
    int version = TaskDatasets.version(run, task);
    ReportedUse before =
        step.state().datasets().reportedBy(job).orElse(new ReportedUse(job, 0, DatasetUse.NONE));
    if (version > 0 && version >= before.version() && step.state().jobs().get(job).isPresent()) {
      DatasetUse both = before.use().and(report.use());
      boolean adds =
          version == before.version()
              && Math.max(both.reads().size(), both.produces().size()) <= DatasetUse.NAMES_MAX;
      ReportedUse after = new ReportedUse(job, version, adds ? both : report.use());
      if (!after.equals(before)) {
        DatasetsChanged.store(step, after);
      }
    }
  }

  /**
   * Records updates of the datasets that an ended task produces. Skips those in {@code report}, the
   * last attempt's own report, because {@link #reported} handles them.
   *
   * @return the names of the updated datasets, without a namespace
   */
  public static List<String> taskEnded(
      Step<? extends DatasetView> step, Run run, int task, DatasetReport report) {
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
    if (!updates.isEmpty()) {
      new HoldDecisions(step, run).progressed();
    }
    return updates.stream().map(Announcement::dataset).toList();
  }

  /**
   * Records dataset updates on behalf of a task that started this run and ended without waiting for
   * it. The datasets that the task declares count as updated only when this run succeeds.
   */
  public static List<String> produceDelegated(Step<? extends DatasetView> step, Run run) {
    RunDetails.Delegated delegated = RunMetadata.of(run).delegated();
    if (delegated == null
        || run.state() != RunState.SUCCEEDED
        || run.submission().origin().scope() == Origin.Scope.PART) {
      return List.of();
    }
    DataWindow window = step.state().readinessRules().windowOf(delegated.params()).orElse(null);
    delegated
        .datasets()
        .forEach(name -> produce(step, run, "", new Announcement(name, window, Map.of())));
    return delegated.datasets();
  }

  public static void runEnded(Step<? extends DatasetView> step, Run run) {
    Datasets datasets = step.state().datasets();
    Origin origin = run.submission().origin();
    if (origin.version() == 0 || datasets.isEmpty()) {
      return;
    }
    boolean succeeded = run.state() == RunState.SUCCEEDED && origin.countsForJob();
    Inbox inbox = datasets.inbox(run.spec().name());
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
      Step<? extends DatasetView> step, Run run, int task, Announcement own) {
    DataWindow window =
        own.window() != null
            ? own.window()
            : step.state().readinessRules().windowOf(TaskDatasets.params(run, task)).orElse(null);
    String name = TaskDatasets.fullName(run, task, own.dataset());
    produce(step, run, run.taskSpec(task).name(), new Announcement(name, window, own.fields()));
  }

  private static void produce(
      Step<? extends DatasetView> step, Run run, String task, Announcement content) {
    DatasetView state = step.state();
    boolean tracksWindows = state.readinessRules().tracksWindows();
    Coverage before = state.datasets().coverage(content.dataset());
    var producer =
        new DatasetUpdate.Producer(
            run.id().value(),
            run.spec().name(),
            task,
            "",
            "",
            tracksWindows && RunMetadata.followsBackfill(run));
    Dataset dataset = record(step, content, producer);
    if (tracksWindows && run.submission().origin().version() > 0) {
      state.jobs().get(run.spec().name()).ifPresent(job -> OffTimes.updated(step, job, dataset));
    }
    Deliveries.deliver(step, dataset.last(), run, before);
  }

  private static Dataset record(
      Step<? extends DatasetView> step, Announcement content, DatasetUpdate.Producer producer) {
    DatasetView state = step.state();
    if (state.datasets().get(content.dataset()).isEmpty()) {
      state
          .datasets()
          .surplus(content.dataset(), state.jobs().datasets(), state.rules().limits())
          .ifPresent(old -> forget(step, old.name()));
    }
    DataWindow window = content.window();
    boolean fresh =
        !state.readinessRules().tracksWindows()
            || window == null
            || !state
                .datasets()
                .coverage(content.dataset())
                .hasLaterBefore(window, state.clockMs());
    Dataset dataset =
        state.datasets().updated(content, state.clockMs(), producer, fresh, state.rules().limits());
    DatasetsChanged.store(step, dataset);
    if (fresh) {
      FreshnessAlerts.updated(step, dataset.name());
    }
    state.readinessRules().updated(step, dataset);
    return dataset;
  }

  /** Updates the dataset state of a job that was changed, paused or deleted. */
  public static void jobChanged(Step<? extends DatasetView> step, String name, JobRegistry before) {
    Datasets datasets = step.state().datasets();
    RegisteredJob job = step.state().jobs().get(name).orElse(null);
    JobDatasets keys = job == null ? JobDatasets.NONE : job.schedule().datasets();
    // If the job was just renamed, copy the unconsumed dataset updates from its former name. They
    // are still there, because the former name is removed after this call.
    String former =
        job == null || before.get(name).isPresent() ? name : job.metadata().renamedFrom();
    if (!former.equals(name)
        && !keys.trigger().isNone()
        && before
            .get(former)
            .filter(old -> !old.schedule().datasets().trigger().isNone())
            .isPresent()) {
      DatasetsChanged.store(step, datasets.inbox(former).named(name).fittedTo(keys));
    }
    JobDatasets earlier =
        before.get(name).map(old -> old.schedule().datasets()).orElse(JobDatasets.NONE);
    if (!earlier.trigger().isNone()) {
      if (keys.trigger().isNone()) {
        DatasetsChanged.remove(step, datasets.inbox(name));
      } else {
        DatasetsChanged.store(step, datasets.inbox(name).fittedTo(keys));
      }
    }
    if (job == null) {
      datasets.reportedBy(name).ifPresent(old -> DatasetsChanged.remove(step, old));
      if (!datasets.inbox(name).isEmpty() && step.state().readinessRules().tracksWork()) {
        DatasetsChanged.remove(step, datasets.inbox(name));
      }
    }
    Schedule schedule = job == null ? Schedule.NONE : job.schedule();
    datasets
        .offTimes(name)
        .filter(_ -> !schedule.equals(before.get(name).orElseThrow().schedule()))
        .ifPresent(old -> old.rescheduled(step, schedule));
    FreshnessAlerts.configure(step, name, earlier.freshness(), keys.freshness());
  }
}
