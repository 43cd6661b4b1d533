package dev.signalbox.core.dataset;

import dev.signalbox.core.machine.StateView;
import dev.signalbox.core.registry.DatasetCondition;
import dev.signalbox.core.registry.RegisteredJob;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Explains why a job's trigger has not started a run. Callers need the state's lock. */
public final class TriggerReasons {
  private static final int WINDOWS_MAX = 10;

  private final DatasetView state;
  private final RegisteredJob job;
  private final Inbox inbox;
  private final Predicate<String> visible;

  /** The explanations name only the jobs that {@code visible} accepts. */
  public TriggerReasons(DatasetView state, RegisteredJob job, Predicate<String> visible) {
    this.state = state;
    this.job = job;
    this.inbox = state.datasets().inbox(job.name());
    this.visible = visible;
  }

  /** All reasons, as phrases to append to the job's name. Empty if the job has no trigger. */
  public List<String> all() {
    DatasetCondition trigger = job.schedule().datasets().trigger();
    Set<Match> shown = new LinkedHashSet<>();
    List<Inbox.Entry> latest = inbox.byArrival().reversed();
    int examined = 0;
    for (; examined < latest.size() && shown.size() < WINDOWS_MAX; examined++) {
      Inbox.Entry entry = latest.get(examined);
      shown.add(
          entry.window() == null
              ? Match.withoutWindow(job, inbox).orElseThrow()
              : Match.of(state, job, entry));
    }
    if (shown.isEmpty() && !trigger.isNone()) {
      shown.add(new Match(null, trigger, trigger.datasets()));
    }
    Set<String> reasons = new LinkedHashSet<>();
    for (Match match : List.copyOf(shown).reversed()) {
      List<String> waits = waits(match).toList();
      waits.forEach(text -> reasons.add("waits for " + text));
      if (waits.isEmpty()) {
        reasons.add("has pending updates, which wait for " + obstacle(match));
      }
    }
    if (examined < latest.size()) {
      reasons.add(
          "also has " + (latest.size() - examined) + " earlier pending windows of its datasets");
    }
    if (!inbox.notice().isEmpty()) {
      reasons.add(inbox.notice());
    }
    return List.copyOf(reasons);
  }

  /** The first input that the job's pending updates wait for. */
  public Optional<String> first() {
    Stream<Match> windows =
        inbox
            .entries()
            .all()
            .withWindow()
            .limit(WINDOWS_MAX)
            .map(entry -> Match.of(state, job, entry));
    return Stream.concat(Match.withoutWindow(job, inbox).stream(), windows)
        .flatMap(this::waits)
        .findFirst();
  }

  private Stream<String> waits(Match match) {
    return Readiness.ofMatch(state, job, match).stream()
        .map(each -> each.advise(job.name(), state.lineage(), visible));
  }

  private String obstacle(Match match) {
    if (job.paused()) {
      return "the job to be resumed";
    }
    Optional<Long> live =
        DatasetTriggers.isFull(job, inbox)
            ? Optional.of(inbox.runs().live().getFirst().run())
            : DatasetTriggers.liveRunFor(state, inbox, match);
    if (live.isPresent()) {
      return "r" + live.get() + " to end";
    }
    if (!inbox.due()) {
      return "the other updates of the run that made them";
    }
    return state.liveRuns() >= StateView.LIVE_RUNS_MAX
        ? "room below the cluster's limit of live runs"
        : state
            .readyQueues()
            .quotas()
            .lacksForRun(job.name())
            .orElse("room in its queue " + job.spec().queue());
  }
}
