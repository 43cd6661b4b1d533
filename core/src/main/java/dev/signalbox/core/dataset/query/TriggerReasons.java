package dev.signalbox.core.dataset.query;

import dev.signalbox.core.dataset.Completeness;
import dev.signalbox.core.dataset.Inbox;
import dev.signalbox.core.dataset.trigger.BlockedWaits;
import dev.signalbox.core.dataset.trigger.Blocker;
import dev.signalbox.core.dataset.trigger.DatasetTriggers;
import dev.signalbox.core.dataset.trigger.Match;
import dev.signalbox.core.dataset.trigger.TriggerView;
import dev.signalbox.core.machine.StateView;
import dev.signalbox.core.registry.DatasetCondition;
import dev.signalbox.core.registry.RegisteredJob;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Explains why a job's trigger has not started a run. Callers need the state's lock. */
public final class TriggerReasons {
  private static final int REASONS_MAX = 10;

  /** How many of the earliest entries are examined, and as many of the latest. */
  private static final int ENTRIES_MAX = 100;

  private final TriggerView state;
  private final RegisteredJob job;
  private final Predicate<String> visible;

  /** A reason. One that needs a user is a cause, and the others often follow from it. */
  private record Reason(String text, boolean isCause) {}

  /** The explanations name only the jobs that {@code visible} accepts. */
  public TriggerReasons(TriggerView state, RegisteredJob job, Predicate<String> visible) {
    this.state = state;
    this.job = job;
    this.visible = visible;
  }

  /** All reasons, causes first, as phrases to append to the job's name. */
  public List<String> all() {
    DatasetCondition trigger = job.schedule().datasets().trigger();
    List<Match> matches = matches();
    if (matches.isEmpty() && !trigger.isNone()) {
      List<String> awaited =
          trigger.datasets().stream()
              .filter(
                  name ->
                      !Completeness.isLookup(state, trigger, name)
                          || state.datasets().get(name).isEmpty())
              .toList();
      matches = List.of(new Match("", null, trigger, awaited, false));
    }
    Set<Reason> found = new LinkedHashSet<>();
    for (Match match : matches) {
      List<Reason> waits = waits(match);
      waits.forEach(each -> found.add(new Reason("waits for " + each.text(), each.isCause())));
      if (waits.isEmpty()) {
        String what = match.scheduled() ? "scheduled times" : "pending updates";
        found.add(new Reason("has " + what + ", which wait for " + obstacle(match), false));
      }
    }
    List<String> reasons =
        new ArrayList<>(
            found.stream()
                .sorted(Comparator.comparing(each -> !each.isCause()))
                .limit(REASONS_MAX)
                .map(Reason::text)
                .toList());
    if (found.size() > REASONS_MAX) {
      int entries = inboxes().mapToInt(Inbox::size).sum();
      reasons.add("has " + entries + " pending windows of its datasets in all");
    }
    state.datasets().noticeOf(job.name()).ifPresent(reasons::add);
    return List.copyOf(reasons);
  }

  /** The main input that the job's pending updates wait for. */
  public Optional<String> first() {
    return matches().stream()
        .limit(REASONS_MAX)
        .flatMap(match -> waits(match).stream())
        .min(Comparator.comparing(each -> !each.isCause()))
        .map(Reason::text);
  }

  private Stream<Inbox> inboxes() {
    return state.datasets().waitingInboxes(job.name(), "");
  }

  private List<Match> matches() {
    Set<Match> matches = new LinkedHashSet<>();
    for (Inbox inbox : inboxes().limit(ENTRIES_MAX).toList()) {
      List<Inbox.Entry> entries = inbox.byArrival();
      int count = inbox.key().isEmpty() ? ENTRIES_MAX : 1;
      for (int i = 0; i < entries.size(); i++) {
        Inbox.Entry entry = entries.get(i);
        if (i < count || i >= entries.size() - count) {
          matches.add(
              entry.window() == null
                  ? Match.withoutWindow(state, job, inbox).orElseThrow()
                  : Match.of(state, job, inbox.key(), entry));
        }
      }
    }
    return List.copyOf(matches);
  }

  private List<Reason> waits(Match match) {
    return BlockedWaits.ofPending(state, job, match).stream()
        .map(each -> new Reason(advice(each), each.needsUser()))
        .toList();
  }

  /** Without pending updates, there is no run to release. */
  private String advice(Blocker blocker) {
    return (blocker.kind() == Blocker.Kind.FAILED && inboxes().findAny().isEmpty())
        ? blocker.describe(state.lineage(), visible)
            + "; run: signalbox repair "
            + job.name()
            + ", or retry that run unless it has expired"
        : blocker.explain(job.name(), state, visible);
  }

  private String obstacle(Match match) {
    Inbox inbox = state.datasets().inbox(job.name(), match.key());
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
