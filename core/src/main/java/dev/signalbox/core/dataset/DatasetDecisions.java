package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.JobDatasets;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.request.RequestEvent;
import dev.signalbox.core.request.Requests;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.TaskDatasets;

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
      case DatasetRequest.Delete(String name) ->
          datasets.get(name).ifPresent(old -> DatasetsChanged.remove(step, old));
      case DatasetRequest.Discard(String job) ->
          DatasetsChanged.store(step, datasets.inbox(job).without(_ -> true).withNotice(""));
    }
    return step.accepted();
  }

  /** A duplicate request gets {@link Decision.Existing} with the update's number as the run id. */
  private static Decision announce(
      Step<? extends DatasetView> step, DatasetRequest.Announce request) {
    DatasetView state = step.state();
    String id = request.requestId();
    // The key of a submission never starts with this character.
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
    if (!id.isEmpty() && state.requests().full(id, state.timeMs(), state.level())) {
      return Step.rejected(Decision.Reason.TOO_MANY_REQUESTS, Integer.toString(Requests.COUNT_MAX));
    }
    Requests.expire(step);
    DatasetUpdate update =
        record(
            step, request.content(), new DatasetUpdate.Producer(0, "", "", request.author(), id));
    if (!id.isEmpty()) {
      step.emit(new RequestEvent.RequestRecorded(id, key, update.number(), hash));
    }
    DatasetTriggers.deliver(step, update, null);
    return step.accepted();
  }

  /** Records the datasets that a successful attempt reported, before its task ends. */
  public static void reported(
      Step<? extends DatasetView> step, Run run, int task, DatasetReport report) {
    report.updates().forEach(content -> produce(step, run, task, content));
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

  /** Updates the task's datasets, except those that its last attempt has reported. */
  public static void taskEnded(
      Step<? extends DatasetView> step, Run run, int task, DatasetReport report) {
    if (DatasetUse.of(run.taskSpec(task)).isNone()) {
      return;
    }
    TaskDatasets.produces(run, task).forEach(name -> DatasetTriggers.recheck(step, name));
    for (String name : TaskDatasets.producedAtEnd(run, task)) {
      if (report.updates().stream().noneMatch(update -> update.dataset().equals(name))) {
        produce(step, run, task, Announcement.of(name));
      }
    }
  }

  public static void runEnded(Step<? extends DatasetView> step, Run run) {
    Datasets datasets = step.state().datasets();
    Origin origin = run.submission().origin();
    if (origin.version() == 0 || datasets.isEmpty()) {
      return;
    }
    boolean succeeded = run.state() == RunState.SUCCEEDED && origin.countsForJob();
    Inbox inbox = datasets.inbox(run.spec().name());
    if (!inbox.started().isEmpty()) {
      DatasetsChanged.store(
          step,
          inbox.afterEnd(
              run.id().value(), DataWindow.of(run.submission().params()).orElse(null), succeeded));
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
            : DataWindow.of(TaskDatasets.params(run, task)).orElse(null);
    var producer =
        new DatasetUpdate.Producer(
            run.id().value(), run.spec().name(), run.taskSpec(task).name(), "", "");
    DatasetTriggers.deliver(
        step,
        record(
            step,
            new Announcement(TaskDatasets.fullName(run, task, own.dataset()), window, own.fields()),
            producer),
        run);
  }

  private static DatasetUpdate record(
      Step<? extends DatasetView> step, Announcement content, DatasetUpdate.Producer producer) {
    DatasetView state = step.state();
    if (state.datasets().get(content.dataset()).isEmpty()) {
      state
          .datasets()
          .surplus(state.jobs().datasets())
          .ifPresent(old -> DatasetsChanged.remove(step, old));
    }
    Dataset dataset = state.datasets().updated(content, state.clockMs(), producer);
    DatasetsChanged.store(step, dataset);
    FreshnessAlerts.updated(step, dataset.name());
    state.waitingFor(dataset.name()).forEach(step::checkWait);
    return dataset.last();
  }

  /** Updates the dataset state of a job that was changed, paused or deleted. */
  public static void jobChanged(Step<? extends DatasetView> step, String name, JobRegistry before) {
    Datasets datasets = step.state().datasets();
    RegisteredJob job = step.state().jobs().get(name).orElse(null);
    JobDatasets keys = job == null ? JobDatasets.NONE : job.schedule().datasets();
    // A renamed job takes over the pending updates. Its old name is removed after this call.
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
    }
    FreshnessAlerts.configure(step, name, earlier.freshness(), keys.freshness());
  }
}
