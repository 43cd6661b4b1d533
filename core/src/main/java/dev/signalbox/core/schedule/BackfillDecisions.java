package dev.signalbox.core.schedule;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Decision.Reason;
import dev.signalbox.core.machine.StateView;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunInputs;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Starts runs for past scheduled times. One log entry both consumes a time and starts its run, so
 * each time gets one run even if the leader changes.
 */
public final class BackfillDecisions {
  /** The most runs that one log entry starts. The next entry starts the rest. */
  private static final int RUNS_MAX = 1_000;

  private BackfillDecisions() {}

  static Decision begin(Step<? extends ScheduleView> step, BackfillOrder order) {
    ScheduleView state = step.state();
    if (state.backfills().ofRequest(order.requestId()).isPresent()) {
      return step.accepted();
    }
    Optional<Decision.Rejected> rejection = rejection(state, order, 0, state.runsOf(order.job()));
    if (rejection.isPresent()) {
      return rejection.get();
    }
    RegisteredJob job = state.jobs().get(order.job()).orElseThrow();
    step.emit(new ScheduleEvent.BackfillBegun(order.withRules(job.rules(), job.keepsRelease05())));
    passTicks(step);
    return step.accepted();
  }

  /**
   * Why one of these backfills cannot start, so that a request can start all of them or none. Needs
   * no lock. Each command is checked again when it is applied.
   */
  public static Optional<Decision.Rejected> rejection(
      ScheduleView state, List<BackfillOrder> orders) {
    List<BackfillOrder> added =
        orders.stream()
            .filter(order -> state.backfills().ofRequest(order.requestId()).isEmpty())
            .toList();
    List<Run> runs = state.frozenRuns().all();
    return added.stream()
        .flatMap(order -> rejection(state, order, added.size() - 1, runs).stream())
        .findFirst();
  }

  private static Optional<Decision.Rejected> rejection(
      ScheduleView state, BackfillOrder order, int others, List<Run> runs) {
    Optional<RegisteredJob> job = state.jobs().get(order.job());
    if (job.isEmpty()) {
      return Optional.of(new Decision.Rejected(Reason.UNKNOWN_JOB, order.job()));
    }
    String queue = queueOf(order, job.get());
    if (!state.hasQueue(queue)) {
      return Optional.of(new Decision.Rejected(Reason.UNKNOWN_QUEUE, queue));
    }
    return state
        .backfills()
        .overlapping(order)
        .map(other -> new Decision.Rejected(Reason.BACKFILL_OVERLAPS, other.id()))
        .or(
            () ->
                liveRun(runs, order)
                    .map(live -> new Decision.Rejected(Reason.TICK_LIVE, live.id().toString())))
        .or(
            () ->
                Optional.of(
                        new Decision.Rejected(
                            Reason.TOO_MANY_BACKFILLS, Integer.toString(Backfills.LIVE_MAX)))
                    .filter(_ -> isTooMany(state, order.job(), others + 1)))
        .or(
            () ->
                state
                    .budget()
                    .rejection(order.job(), order.bytes(), StateBudget.Purpose.REQUEST)
                    .map(why -> new Decision.Rejected(Reason.CODED, why)));
  }

  private static boolean isTooMany(ScheduleView state, String job, int added) {
    List<Backfill> live = state.backfills().live();
    long own =
        state
            .rules()
            .limits()
            .ownShare(
                live.stream().map(Backfill::job).filter(FullName.sameNamespace(job)).count()
                    + added);
    return StateBudget.exceedsShared(own, (long) live.size() + added, Backfills.LIVE_MAX);
  }

  /** A live run for one of the backfill's scheduled times, however it was started. */
  private static Optional<Run> liveRun(List<Run> runs, BackfillOrder order) {
    TreeSet<String> times = new TreeSet<>();
    for (int i = 0; i < order.ticks().size(); i++) {
      times.add(order.ticks().get(i).text() + " " + order.key(i));
    }
    return runs.stream()
        .filter(run -> !order.repairs() && run.spec().name().equals(order.job()))
        .filter(
            run ->
                times.contains(
                    run.submission().params().getOrDefault("tick", "")
                        + " "
                        + RunMetadata.of(run).inputs().key()))
        .findFirst();
  }

  static Decision control(Step<? extends ScheduleView> step, long number, Backfill.Action action) {
    Optional<Backfill> found = step.state().backfills().get(number);
    if (found.isEmpty()) {
      return Step.rejected(Reason.UNKNOWN_BACKFILL, Backfill.id(number));
    }
    if (found.get().phase().ended()) {
      return action == Backfill.Action.CANCEL
          ? step.accepted()
          : Step.rejected(Reason.BACKFILL_ENDED, found.get().id());
    }
    step.emit(new ScheduleEvent.BackfillChanged(number, action));
    if (action == Backfill.Action.CANCEL) {
      pauseFollowers(step, found.get());
      for (Backfill.Ran ran : found.get().live()) {
        RunId run = new RunId(ran.run());
        if (!step.state().run(run).orElseThrow().stop().requested()) {
          step.rulesOf(run)
              .stop(StopCause.CANCEL, "backfill " + found.get().id() + " was cancelled");
        }
      }
    }
    passTicks(step);
    return step.accepted();
  }

  /** Pauses downstream backfills, which would otherwise run without the data they waited for. */
  private static void pauseFollowers(Step<? extends ScheduleView> step, Backfill cancelled) {
    for (Backfill other : step.state().backfills().live()) {
      List<String> datasets =
          step.state()
              .jobs()
              .get(other.job())
              .map(RegisteredJob::schedule)
              .map(step.state().scheduleRules()::backfillInputs)
              .orElse(List.of());
      if (step.state().jobs().needs(other.job()).contains(cancelled.job())
          || step.state().sourcesOf(datasets).contains(cancelled.job())) {
        step.emit(new ScheduleEvent.BackfillChanged(other.number(), Backfill.Action.PAUSE));
      }
    }
  }

  /** Starts the backfill runs that are ready. Runs for which there is no capacity start later. */
  public static void passTicks(Step<? extends ScheduleView> step) {
    int runs = 0;
    for (Backfill backfill : step.state().backfills().live()) {
      while (runs < RUNS_MAX && beginNext(step, backfill.number(), false)) {
        runs++;
      }
    }
  }

  /** Starts the backfill's next run, although its inputs are not ready. */
  public static void release(Step<? extends ScheduleView> step, long number) {
    beginNext(step, number, true);
  }

  private static boolean beginNext(
      Step<? extends ScheduleView> step, long number, boolean released) {
    ScheduleView state = step.state();
    Optional<Backfill> found =
        state
            .backfills()
            .get(number)
            .filter(each -> released ? each.next().isPresent() : mayContinue(state, each));
    if (found.isEmpty() || state.liveRuns() >= StateView.LIVE_RUNS_MAX) {
      return false;
    }
    Backfill backfill = found.get();
    RegisteredJob job = state.jobs().get(backfill.job()).orElseThrow();
    String queue = queueOf(backfill.order(), job);
    if (!state.hasQueue(queue)) {
      return false;
    }
    BackfillOrder order = backfill.order();
    if (order.repairs() && !released && !state.needsRun(backfill)) {
      step.emit(new ScheduleEvent.BackfillRan(number, 0));
      return true;
    }
    step.submit(
        submission(state, backfill, job, released),
        id -> step.emit(new ScheduleEvent.BackfillRan(number, id.value())));
    return true;
  }

  private static Submission submission(
      ScheduleView state, Backfill backfill, RegisteredJob job, boolean released) {
    BackfillOrder order = backfill.order();
    Tick tick = backfill.next().orElseThrow();
    String queue = queueOf(order, job);
    JobSpec spec = specOf(backfill.order(), job).as(job.name(), queue, job.spec().timeoutMs());
    Submission submission =
        new Submission(
            spec,
            job.keys().addTo(order.paramsFor(tick), backfill.nextKey()),
            // The lowest priority, so that regular runs go first.
            -Bounds.PRIORITY_MAX,
            0,
            Cause.BACKFILL,
            "",
            new Origin(job.latest().number(), null, backfill.number())
                .withStartedBy(backfill.order().startedBy()));
    if (released || backfill.order().ignoresInputs()) {
      submission =
          RunMetadata.released(
              submission, state.waitOf(backfill, FullName.sameNamespace(job.name()), false));
    }
    if (order.repairs()
        || (order.rules() != JobRules.V0_4 && state.scheduleRules().sharesState(spec))) {
      submission =
          RunMetadata.withInputs(
              submission, new RunInputs("", Map.of(), false, true, order.repairs()));
    }
    submission = order.repairs() ? RunMetadata.latest(submission) : submission;
    return order.triggers() ? RunMetadata.triggering(submission) : submission;
  }

  /** The job's current spec with the backfill's rules version, so that all its runs agree. */
  private static JobSpec specOf(BackfillOrder order, RegisteredJob job) {
    boolean old = order.rules() == JobRules.V0_4;
    if (old == (job.rules() == JobRules.V0_4) && order.keepsRelease05() == job.keepsRelease05()) {
      return job.spec();
    }
    // With the mark of an upgrade, 0.5 selects that release's behavior, and 0.6 overrides the mark.
    JobRules newer =
        job.keepsRelease05() && !order.keepsRelease05() ? JobRules.V0_6 : JobRules.V0_5;
    return job.spec().with(TaskOption.RULES, old ? JobRules.V0_4 : newer);
  }

  private static String queueOf(BackfillOrder order, RegisteredJob job) {
    return order.queue().isEmpty() ? job.spec().queue() : order.queue();
  }

  /** Whether the backfill's next run may start, if the cluster has capacity for it. */
  public static boolean mayContinue(ScheduleView state, Backfill backfill) {
    return !state.jobs().isPaused(backfill.job())
        && backfill.next().isPresent()
        && waitsFor(state, backfill, _ -> true).isEmpty();
  }

  /** Describes what blocks the backfill's next run, naming only {@code visible} jobs. */
  public static Optional<String> waitsFor(
      ScheduleView state, Backfill backfill, Predicate<String> visible) {
    Tick tick = backfill.next().orElse(null);
    if (tick == null) {
      return Optional.empty();
    }
    return (backfill.order().ignoresInputs()
            ? Optional.<String>empty()
            : state.waitOf(backfill, visible, true))
        .or(() -> state.sameWindow(backfill).filter(_ -> state.scheduleRules().serializesWindows()))
        .or(() -> state.readyQueues().quotas().lacksForRun(backfill.job()));
  }
}
