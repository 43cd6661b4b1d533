package dev.signalbox.core.compat;

import dev.signalbox.core.dataset.Coverage;
import dev.signalbox.core.dataset.DatasetUpdate;
import dev.signalbox.core.dataset.DatasetsChanged;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.dataset.Pending;
import dev.signalbox.core.dataset.trigger.HoldDecisions;
import dev.signalbox.core.dataset.trigger.Match;
import dev.signalbox.core.dataset.trigger.ReadinessRules;
import dev.signalbox.core.dataset.trigger.TriggerView;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Dependency;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.Tick;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How runs wait for their input datasets and jobs at older feature levels. */
final class OldReadiness {
  private OldReadiness() {}

  static class Level6 extends ReadinessRules {
    @Override
    public boolean advisesOnRecovery() {
      return false;
    }

    @Override
    public boolean tracksFormerInputs() {
      return false;
    }

    @Override
    public boolean marksPresumedParts() {
      return false;
    }

    @Override
    public boolean startsFurtherKeys() {
      return false;
    }

    @Override
    public int seriesMax() {
      return Coverage.SERIES_MAX;
    }

    @Override
    public boolean boundsGrowth() {
      return false;
    }

    @Override
    public boolean knowsReplicas() {
      return false;
    }

    @Override
    public boolean repairsSkippedWindows() {
      return false;
    }

    @Override
    public boolean followsOwnWrites() {
      return false;
    }

    @Override
    public boolean tracksFollowers() {
      return false;
    }

    @Override
    public boolean warnsOfOlderData() {
      return false;
    }

    @Override
    public boolean skipsInboxesAtQuota() {
      return false;
    }

    @Override
    public boolean renewsHolds() {
      return true;
    }

    @Override
    public boolean warnsOfOrigins() {
      return false;
    }
  }

  static class Level5 extends Level6 {
    /** Any update ends a failure, whoever has made it. */
    @Override
    public void updated(Step<? extends TriggerView> step, DatasetUpdate update, @Nullable Run run) {
      HoldDecisions.updated(step, update, _ -> true);
    }

    @Override
    public boolean outlastsUpdates(Hold hold) {
      return false;
    }

    @Override
    public boolean delaysConsumers(Backfill backfill) {
      return true;
    }

    @Override
    public boolean recordsVersions() {
      return false;
    }

    /** A retry that is cancelled before it starts hides the failure that it was to repair. */
    @Override
    public boolean concernsExistingData(Hold hold) {
      return true;
    }
  }

  static class Level4 extends Level5 {
    @Override
    public Optional<String> waitOf(
        TriggerView state, Plan plan, Predicate<String> visible, boolean advice) {
      return state.plans().lacks(plan);
    }

    /** A backfill waits for upstream runs, but not for missing data. */
    @Override
    public Optional<String> waitOf(
        TriggerView state,
        RegisteredJob job,
        Backfill backfill,
        Predicate<String> visible,
        boolean advice) {
      Tick tick = backfill.next().orElseThrow();
      Dependency dependency = state.scheduleRules().dependency(tick, job.schedule());
      return state.jobs().needs(job.name()).stream()
          .flatMap(upstream -> runsOf(state, upstream, dependency, backfill).stream())
          .findFirst()
          .or(
              () ->
                  state.lineage().sourcesOf(job.schedule().datasets().after()).stream()
                      .filter(source -> !source.equals(job.name()))
                      .flatMap(source -> workOf(state, source, new Dependency(tick, true)).stream())
                      .findFirst());
    }

    Optional<String> runsOf(TriggerView state, String job, Dependency needed, Backfill waiting) {
      return state.backfills().lacks(job, needed, 0).or(() -> state.plans().lacks(job, needed));
    }

    private static Optional<String> workOf(TriggerView state, String source, Dependency overlap) {
      Inbox inbox = state.datasets().inbox(source);
      RegisteredJob job = state.jobs().get(source).orElseThrow();
      Predicate<@Nullable DataWindow> needed =
          window -> window != null && overlap.needs(window.tick());
      return state
          .backfills()
          .lacks(source, overlap, 0)
          .or(
              () ->
                  inbox.runs().started().stream()
                      .filter(run -> needed.test(run.window()))
                      .findFirst()
                      .map(run -> "r" + run.run() + " of " + source))
          .or(
              () ->
                  inbox
                      .open()
                      .map(entry -> Match.of(state, job, "", entry))
                      .filter(each -> each.isComplete() && needed.test(each.window()))
                      .findFirst()
                      .map(each -> "the run of " + source + " for " + each.window()));
    }

    @Override
    public Optional<String> lacks(TriggerView state, String dataset, Tick tick) {
      return state
          .datasets()
          .lacks(dataset, tick)
          .filter(_ -> state.tooEarly(dataset, tick).isEmpty())
          .map(text -> text + state.lineage().producedBy(dataset, _ -> true));
    }

    @Override
    public boolean isReady(Step<? extends TriggerView> step, RegisteredJob job, Match match) {
      return match.isComplete()
          && !isBeingRewritten(step.state(), match, step.state().datasets().inbox(job.name()));
    }

    /**
     * Whether a producer run has updated one of the job's input datasets, and still has an
     * unfinished task that writes another. Starting the job now would mix new and old data.
     */
    private static boolean isBeingRewritten(TriggerView state, Match match, Inbox inbox) {
      if (match.window() == null || match.required().size() == 1) {
        return false;
      }
      List<Pending> consumed = match.entriesIn(inbox).stream().map(Inbox.Entry::pending).toList();
      List<String> unchanged = new ArrayList<>(match.required());
      consumed.forEach(each -> unchanged.remove(each.dataset()));
      return consumed.stream()
          .flatMap(
              each ->
                  Stream.ofNullable(state.runs().get(each.updates().getLast().producer().run())))
          .anyMatch(
              run ->
                  IntStream.range(0, run.tasks().size())
                      .anyMatch(
                          task ->
                              !run.task(task).state().terminal()
                                  && TaskDatasets.produces(run, task)
                                      .anyMatch(unchanged::contains)));
    }

    /** Rechecks triggered jobs, which may have waited for the task even if it updated nothing. */
    @Override
    public void taskEnded(Step<? extends TriggerView> step, Run run, int task) {
      TaskDatasets.produces(run, task).forEach(name -> recheck(step, name));
    }

    private static void recheck(Step<? extends TriggerView> step, String dataset) {
      step.state().lineage().jobsOf(dataset, DatasetEdge.Kind.ON).stream()
          .map(step.state().datasets()::inbox)
          .filter(inbox -> !inbox.due() && inbox.size() > 0)
          .forEach(inbox -> DatasetsChanged.store(step, inbox.withDue(true)));
    }

    @Override
    public void updated(Step<? extends TriggerView> step, DatasetUpdate update, @Nullable Run run) {
      step.state().waitingFor(update.dataset()).forEach(step::checkWait);
    }

    @Override
    public Optional<DataWindow> windowOf(Map<String, String> params) {
      return DataWindow.of(params);
    }

    @Override
    public Stream<Inbox.Entry> oldestFirst(Inbox inbox) {
      return inbox.byArrival().stream();
    }

    @Override
    public Predicate<String> visibleTo(String job) {
      return _ -> true;
    }

    @Override
    public List<String> presumedOutputs(DatasetUse declared) {
      return declared.produces();
    }

    @Override
    public boolean reportsUpdates() {
      return false;
    }

    @Override
    public boolean tracksWork() {
      return false;
    }

    @Override
    public boolean tracksWindows() {
      return false;
    }
  }

  static final class Level3 extends Level4 {
    @Override
    Optional<String> runsOf(TriggerView state, String job, Dependency needed, Backfill waiting) {
      return state.backfills().lacks(job, needed, waiting.beganMs());
    }
  }
}
