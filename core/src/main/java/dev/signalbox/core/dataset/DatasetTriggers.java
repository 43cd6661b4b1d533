package dev.signalbox.core.dataset;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.machine.StateView;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.DatasetCondition;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunDetails;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.value.TimeZoneRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts the runs of jobs with datasets in {@code on}. One command both starts a run and removes
 * its updates from the inbox.
 */
public final class DatasetTriggers {
  private static final int REASONS_MAX = 10;

  private DatasetTriggers() {}

  /** Adds an update to the inboxes of the jobs it triggers. The run is null if it is external. */
  static void deliver(Step<? extends DatasetView> step, DatasetUpdate update, @Nullable Run run) {
    DatasetView state = step.state();
    List<String> causes = run == null ? List.of() : RunMetadata.causes(run);
    for (String name : state.lineage().jobsOf(update.dataset(), DatasetEdge.Kind.ON)) {
      RegisteredJob job = state.jobs().get(name).orElseThrow();
      // Even an update that starts no run can complete a window that other updates wait for.
      Inbox inbox = state.datasets().inbox(name).withDue(true);
      boolean own =
          run != null && run.submission().origin().version() > 0 && run.spec().name().equals(name);
      if (!own && causes.contains(name)) {
        inbox =
            inbox.withNotice(
                "ignored update "
                    + update.number()
                    + " of dataset "
                    + update.dataset()
                    + ", because this job's own run led to it");
      } else if (!own && (run == null || RunMetadata.triggers(run))) {
        DataWindow window = job.schedule().datasets().byWindow() ? update.content().window() : null;
        inbox =
            bounded(
                step,
                inbox.with(new Pending(update.dataset(), window, List.of(update), 1, causes)));
      }
      DatasetsChanged.store(step, inbox);
    }
  }

  private static Inbox bounded(Step<? extends DatasetView> step, Inbox inbox) {
    if (inbox.pending().size() <= Inbox.PENDING_MAX) {
      return inbox;
    }
    String notice =
        "has more than " + Inbox.PENDING_MAX + " pending windows, so the oldest are dropped";
    if (!inbox.notice().equals(notice)) {
      FreshnessAlerts.alert(step, AlertEvent.STALE, inbox.name(), notice);
    }
    return inbox.without(inbox.pending().getFirst()::equals).withNotice(notice);
  }

  /**
   * Starts the job's next run, and returns whether it did. If the cluster has no capacity, the
   * inbox stays due.
   */
  public static boolean startNext(Step<? extends DatasetView> step, String name) {
    DatasetView state = step.state();
    RegisteredJob job = state.jobs().get(name).orElseThrow();
    Inbox inbox = state.datasets().inbox(name);
    Match match =
        (job.paused() || isFull(job, inbox))
            ? null
            : Match.all(inbox, job.schedule().datasets().trigger(), state.datasets())
                .filter(
                    each ->
                        each.missing().isEmpty()
                            && !repeatsLiveRun(each, inbox)
                            && !isBeingRewritten(state, each, inbox))
                .findFirst()
                .orElse(null);
    if (match == null) {
      DatasetsChanged.store(step, inbox.withDue(false));
      return false;
    }
    JobSpec spec = job.spec();
    if (state.liveRuns() >= StateView.LIVE_RUNS_MAX
        || !state.hasQueue(spec.queue())
        || state.lines().quotas().lacksForRun(name).isPresent()) {
      return false;
    }
    DataWindow window = match.window();
    RunDetails.Updates updates = match.updates(inbox);
    var submission =
        new Submission(
            spec,
            window == null ? Map.of() : window.tick().params(),
            job.priority(),
            0,
            Cause.DATASET,
            "",
            Origin.ofVersion(job.latest().number()));
    step.submit(
        RunMetadata.inZone(
            RunMetadata.startedByUpdates(submission, updates),
            zoneOf(state, name, match, inbox),
            state.level()),
        run -> DatasetsChanged.store(step, inbox.afterStart(match, run.value())));
    return true;
  }

  /** The time zone of the job's schedule, or else of the scheduled job that set its window. */
  private static Optional<TimeZoneRules> zoneOf(
      DatasetView state, String job, Match match, Inbox inbox) {
    List<String> producers =
        inbox.pending().stream()
            .filter(match::consumes)
            .map(each -> each.updates().getLast().producer().job())
            .toList();
    return Stream.of(List.of(job), producers, state.lineage().sourcesOf(match.required()))
        .flatMap(Collection::stream)
        .flatMap(name -> state.jobs().get(name).stream())
        .filter(each -> !each.schedule().isNone())
        .findFirst()
        .flatMap(each -> state.zones().of(each.schedule()));
  }

  /** Whether a job has updates to check, and room in its namespace's quota. */
  public static boolean anyDue(DatasetView state) {
    Optional<String> job = state.datasets().dueAfter("");
    while (job.isPresent() && state.lines().quotas().lacksForRun(job.get()).isPresent()) {
      job = state.datasets().dueAfter(job.get());
    }
    return job.isPresent();
  }

  private static boolean isFull(RegisteredJob job, Inbox inbox) {
    return inbox.live().size() >= Math.max(1, job.limits().atMost());
  }

  /** Whether a run that has updated one input of a window has yet to update another. */
  private static boolean isBeingRewritten(DatasetView state, Match match, Inbox inbox) {
    if (match.window() == null || match.required().size() == 1) {
      return false;
    }
    List<Pending> consumed = inbox.pending().stream().filter(match::consumes).toList();
    List<String> unchanged = new ArrayList<>(match.required());
    consumed.forEach(each -> unchanged.remove(each.dataset()));
    return consumed.stream()
        .flatMap(
            each -> Stream.ofNullable(state.runs().get(each.updates().getLast().producer().run())))
        .anyMatch(
            run ->
                IntStream.range(0, run.tasks().size())
                    .anyMatch(
                        task ->
                            !run.task(task).state().terminal()
                                && TaskDatasets.produces(run, task).anyMatch(unchanged::contains)));
  }

  /** Marks inboxes as due when a producer ends: a run may have waited for it, update or not. */
  static void recheck(Step<? extends DatasetView> step, String dataset) {
    step.state().lineage().jobsOf(dataset, DatasetEdge.Kind.ON).stream()
        .map(step.state().datasets()::inbox)
        .filter(inbox -> !inbox.due() && !inbox.pending().isEmpty())
        .forEach(inbox -> DatasetsChanged.store(step, inbox.withDue(true)));
  }

  /** Whether a live run is in the match's window. Two such runs would write the same data. */
  private static boolean repeatsLiveRun(Match match, Inbox inbox) {
    DataWindow window = match.window();
    return window != null
        && inbox.started().stream()
            .anyMatch(
                run -> !run.failed() && run.window() != null && window.includes(run.window()));
  }

  /** Why the job's trigger has not started a run. Only for the thread that applies commands. */
  public static List<String> reasons(DatasetView state, String name) {
    RegisteredJob job = state.jobs().get(name).orElseThrow();
    return reasons(job, state.datasets(), state.lineage(), lackingRoom(state, job));
  }

  /**
   * Explains why the job's trigger has not started another run. Empty if the job has no trigger.
   * Any thread may call this.
   *
   * @param room the result of {@link #lackingRoom}
   */
  public static List<String> reasons(
      RegisteredJob job, Datasets datasets, Lineage lineage, String room) {
    DatasetCondition trigger = job.schedule().datasets().trigger();
    Inbox inbox = datasets.inbox(job.name());
    List<Match> matches = Match.all(inbox, trigger, datasets).distinct().toList();
    if (matches.isEmpty() && !trigger.isNone()) {
      matches = List.of(new Match(null, trigger.datasets(), trigger.datasets()));
    }
    List<String> reasons = new ArrayList<>();
    if (matches.stream().anyMatch(match -> match.missing().isEmpty())) {
      reasons.add("has pending updates, which wait for " + obstacle(job, inbox, room));
    }
    List<Match> incomplete = matches.stream().filter(match -> !match.missing().isEmpty()).toList();
    incomplete.subList(Math.max(0, incomplete.size() - REASONS_MAX), incomplete.size()).stream()
        .flatMap(
            match ->
                match.missing().stream()
                    .map(
                        name ->
                            "waits for "
                                + datasets.describe(name, match.window())
                                + lineage.producedBy(name)))
        .distinct()
        .forEach(reasons::add);
    if (incomplete.size() > REASONS_MAX) {
      reasons.add(
          "also waits for data of " + (incomplete.size() - REASONS_MAX) + " earlier windows");
    }
    if (!inbox.notice().isEmpty()) {
      reasons.add(inbox.notice());
    }
    return reasons;
  }

  /** Describes the capacity that a due run of the job waits for. Requires the state's lock. */
  public static String lackingRoom(DatasetView state, RegisteredJob job) {
    return state.liveRuns() >= StateView.LIVE_RUNS_MAX
        ? "room below the cluster's limit of live runs"
        : state
            .lines()
            .quotas()
            .lacksForRun(job.name())
            .orElse("room in its queue " + job.spec().queue());
  }

  /** The first dataset that the job's pending updates wait for. Any thread may call this. */
  public static Optional<String> waitsFor(RegisteredJob job, Datasets datasets, Lineage lineage) {
    Inbox inbox = datasets.inbox(job.name());
    return inbox.pending().isEmpty()
        ? Optional.empty()
        : Match.all(inbox, job.schedule().datasets().trigger(), datasets)
            .flatMap(
                match ->
                    match.missing().stream()
                        .map(
                            name ->
                                datasets.describe(name, match.window()) + lineage.producedBy(name)))
            .findFirst();
  }

  private static String obstacle(RegisteredJob job, Inbox inbox, String room) {
    if (job.paused()) {
      return "the job to be resumed";
    }
    if (inbox.due()) {
      return room;
    }
    return inbox.live().isEmpty()
        ? "the other updates of the run that made them"
        : "r" + inbox.live().getFirst().run() + " to end";
  }
}
