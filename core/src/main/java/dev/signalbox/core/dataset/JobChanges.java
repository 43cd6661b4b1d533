package dev.signalbox.core.dataset;

import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.JobDatasets;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.Schedule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the dataset state in line with the registered jobs. */
public final class JobChanges {
  private JobChanges() {}

  /** Updates the dataset state of a job that was changed, paused or deleted. */
  public static void changed(Step<? extends DatasetView> step, String name, JobRegistry before) {
    Datasets datasets = step.state().datasets();
    RegisteredJob job = step.state().jobs().get(name).orElse(null);
    JobDatasets keys = job == null ? JobDatasets.NONE : job.schedule().datasets();
    // If the job was just renamed, copy the unconsumed dataset updates from its former name. They
    // are still there, because the former name is removed after this call.
    String former =
        job == null || before.get(name).isPresent() ? name : job.metadata().renamedFrom();
    boolean facts = step.state().recordingRules().recordsVersions();
    if (job != null && !former.equals(name) && before.get(former).isPresent()) {
      if (facts) {
        renamed(step, before, former, name);
      }
      if (facts
          || (!keys.trigger().isNone()
              && !before.get(former).orElseThrow().schedule().datasets().trigger().isNone())) {
        refit(step, job, datasets.inboxesOf(former));
      }
    } else if (job != null && before.get(former).isEmpty()) {
      returned(step, before, former, name);
    }
    JobDatasets earlier =
        before.get(name).map(old -> old.schedule().datasets()).orElse(JobDatasets.NONE);
    if (job != null && (facts || (!earlier.trigger().isNone() && !keys.trigger().isNone()))) {
      refit(step, job, toRefit(datasets, name));
    } else if (facts || !earlier.trigger().isNone()) {
      datasets.inboxesOf(name).forEach(inbox -> DatasetsChanged.remove(step, inbox));
    }
    boolean keepsRuns = keepsRuns(step.state(), name, before, before.get(former).orElse(null));
    if (!keepsRuns) {
      removeRuns(step, name);
    }
    if (job == null) {
      datasets.deferred().stream()
          .filter(change -> change.job().equals(name))
          .filter(change -> keepsRuns ? change.kind().delivers() : !change.kind().writes())
          .forEach(old -> DatasetsChanged.remove(step, old));
      datasets.reportedBy(name).ifPresent(old -> DatasetsChanged.remove(step, old));
      datasets.scheduleChange(name).ifPresent(old -> DatasetsChanged.remove(step, old));
      if (!datasets.inbox(name).isEmpty() && step.state().recordingRules().tracksWork()) {
        DatasetsChanged.remove(step, datasets.inbox(name));
      }
    }
    Schedule schedule = job == null ? Schedule.NONE : job.schedule();
    datasets
        .offTimes(name)
        .filter(_ -> !schedule.equals(before.get(former).orElseThrow().schedule()))
        .ifPresent(old -> old.rescheduled(step, schedule));
    FreshnessAlerts.configure(step, name, earlier.freshness(), keys.freshness());
  }

  /** A new job takes over from the deleted one that it is renamed from. */
  private static void returned(
      Step<? extends DatasetView> step, JobRegistry before, String from, String to) {
    if (step.state().jobs().get(from).isEmpty()
        && step.state().datasets().formerInputs(from).isPresent()) {
      renamed(step, before, from, to);
      removeRuns(step, from);
    }
  }

  /** A deleted job's runs say whether its datasets are outdated, so they stay with those. */
  private static boolean keepsRuns(
      DatasetView state, String name, JobRegistry before, @Nullable RegisteredJob old) {
    Datasets datasets = state.datasets();
    RegisteredJob job = state.jobs().get(name).orElse(null);
    if (job == null) {
      return state.recordingRules().tracksFormerInputs()
          && (datasets.writtenBy(name).findAny().isPresent()
              || !state.runsOf(name).isEmpty()
              || hasUnrecordedWrites(state, name, state.lineage(before)));
    }
    String param = job.keys().param();
    return old != null
        ? param.equals(old.keys().param())
        : (datasets.formerInputs(name).filter(own -> own.keyParam().equals(param)).isPresent()
            && (datasets.writtenBy(name).anyMatch(state.lineage().outputsOf(name)::contains)
                || hasUnrecordedWrites(state, name, state.lineage())));
  }

  /** Below feature level 6, a dataset did not record its writers. */
  private static boolean hasUnrecordedWrites(DatasetView state, String job, Lineage lineage) {
    return lineage.outputsOf(job).stream()
        .filter(dataset -> state.datasets().get(dataset).isPresent())
        .anyMatch(dataset -> state.datasets().parts().shares(dataset).findAny().isEmpty());
  }

  /** Removes what is known of the job's runs. Returns the number of records. */
  public static int removeRuns(Step<? extends DatasetView> step, String job) {
    Datasets datasets = step.state().datasets();
    List<DatasetRecord> records = new ArrayList<>(datasets.parts().runs(job).toList());
    datasets.formerInputs(job).ifPresent(records::add);
    if (step.state().jobs().get(job).isEmpty()) {
      records.addAll(datasets.forgotten(true, job));
    }
    records.forEach(old -> DatasetsChanged.remove(step, old));
    return records.size();
  }

  /** Deletes a dataset's updates, parts and failures. Returns the number of its records. */
  public static int deleteDataset(Step<? extends DatasetView> step, String name) {
    Datasets datasets = step.state().datasets();
    List<DatasetRecord> records =
        new ArrayList<>(datasets.holds().begunOn(name, "", null).filter(Hold::hasFailed).toList());
    Optional<Dataset> dataset = datasets.get(name);
    dataset.ifPresent(records::add);
    datasets.profile(name).ifPresent(records::add);
    if (datasets
        .parts()
        .whole(name)
        .or(() -> datasets.parts().shares(name).findAny())
        .isPresent()) {
      records.add(Parts.empty(name, "", ""));
    }
    records.addAll(datasets.forgotten(false, name));
    datasets.deferred().stream()
        .filter(change -> change.kind().writes() && change.name().equals(name))
        .forEach(records::add);
    int keys = datasets.parts().keyedCount(name);
    List<String> deletedWriters =
        datasets
            .parts()
            .shares(name)
            .map(Parts::job)
            .distinct()
            .filter(job -> !job.isEmpty() && step.state().jobs().get(job).isEmpty())
            .toList();
    records.forEach(old -> DatasetsChanged.remove(step, old));
    deletedWriters.stream()
        .filter(job -> datasets.writtenBy(job).findAny().isEmpty())
        .forEach(job -> removeRuns(step, job));
    dataset
        .filter(_ -> step.state().recordingRules().boundsGrowth())
        .ifPresent(old -> DeletedDataset.record(step, old));
    return records.size() + keys;
  }

  /**
   * Only inboxes with entries can change. Storing one of the others still checks the due triggers.
   */
  private static List<Inbox> toRefit(Datasets datasets, String job) {
    Stream<Inbox> first =
        datasets.inboxes.between(job, job + "!").limit(1).filter(each -> each.size() == 0);
    return Stream.concat(first, datasets.waitingInboxes(job, "")).toList();
  }

  /** Fits the inboxes to the job. Entries with a key are of no use without it, and vice versa. */
  private static void refit(
      Step<? extends DatasetView> step, RegisteredJob job, List<Inbox> inboxes) {
    for (Inbox inbox : inboxes) {
      boolean fits =
          inbox.key().isEmpty()
              ? job.keys().isNone()
              : (!job.keys().isNone() && job.keys().accepts(inbox.key()));
      Inbox own = inbox.named(job.name());
      DatasetsChanged.store(
          step, fits ? own.fittedTo(job.schedule()) : own.with(Inbox.Entries.NONE));
    }
  }

  /** Moves a renamed job's failures and parts, so that its later runs count as the same work. */
  private static void renamed(
      Step<? extends DatasetView> step, JobRegistry before, String from, String to) {
    Datasets datasets = step.state().datasets();
    PartIndex index = datasets.parts();
    // The new name may be that of a deleted job.
    removeRuns(step, to);
    datasets
        .formerInputs(from)
        .ifPresent(
            old -> DatasetsChanged.store(step, new FormerInputs(to, old.keyParam(), old.inputs())));
    // A job with live runs cannot be renamed, except for those under its former names.
    Stream<Hold> live =
        before.get(from).stream()
            .flatMap(job -> job.metadata().formerNames().stream())
            .flatMap(name -> step.state().runsOf(name).stream())
            .flatMap(run -> datasets.holds().ofRun(run.id().value()).stream());
    Stream.concat(live.filter(hold -> hold.job().equals(from)), datasets.holds().failuresOf(from))
        .toList()
        .forEach(hold -> DatasetsChanged.store(step, hold.ofJob(to)));
    Stream<Parts> shares =
        datasets.keys.sharesByJob.of(from).stream()
            .flatMap(each -> index.share(each.name(), each.detail(), from).stream());
    for (Parts parts : Stream.concat(shares, index.runs(from)).toList()) {
      DatasetsChanged.remove(step, parts);
      DatasetsChanged.store(step, parts.ofJob(to));
    }
    for (Forgotten old : datasets.forgotten(true, from)) {
      DatasetsChanged.store(step, new Forgotten(old.kind(), true, to, old.count(), old.untilMs()));
    }
    datasets.deferred().stream()
        .filter(change -> change.job().equals(from))
        .forEach(change -> DatasetsChanged.store(step, change.ofJob(to)));
    datasets.offTimes(from).ifPresent(times -> DatasetsChanged.store(step, times.named(to)));
  }
}
