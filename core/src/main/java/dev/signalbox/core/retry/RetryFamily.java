package dev.signalbox.core.retry;

import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.Teardowns;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A retried run, and the other runs that descend from the same original run. They have changed the
 * same data, so a retry must account for them.
 *
 * @param chain the retried run and, if it has only part of its job, the runs that it retried
 * @param others oldest first
 */
public record RetryFamily(List<Run> chain, List<Run> others) {
  /** The most related run ids that a retry records: the original run and the latest ones. */
  private static final int IDS_MAX = 100;

  /** Whether the run succeeded for its whole job, counting reused results. */
  static boolean isComplete(Run run) {
    return run.state() == RunState.SUCCEEDED
        && run.submission().origin().scope() != Origin.Scope.PART;
  }

  Run retried() {
    return chain.getFirst();
  }

  /**
   * The run that a retry continues: the retried one, or its latest unfinished retry. Otherwise work
   * that has succeeded there would be repeated.
   */
  Run base(Submission next, Selection selection) {
    Run base = retried();
    if (isComplete(base) || releasesOnly(selection)) {
      return base;
    }
    for (Run other : others) {
      if (base.id().equals(baseOf(other))
          && other.state().terminal()
          && !isComplete(other)
          && other.submission().origin().hasWholeJob()
          && hasSameParams(other, next)) {
        base = other;
      }
    }
    return base;
  }

  /**
   * Whether the user selected only failed teardown (clean-up) tasks. Such a retry must continue the
   * run in which they failed, because they need the outputs of that run's set-up tasks.
   */
  public boolean releasesOnly(Selection selection) {
    return !selection.tasks().isEmpty()
        && Teardowns.names(Teardowns.unreleased(retried())).containsAll(selection.tasks());
  }

  /**
   * The related runs with the same parameters that are not ancestors of {@code base}, the run that
   * the retry continues. {@code base} therefore lacks their results.
   */
  List<Run> unknownTo(Run base, Submission next) {
    Map<RunId, Run> unknown = new TreeMap<>();
    all().forEach(run -> unknown.put(run.id(), run));
    Run known = unknown.remove(base.id());
    while (known != null) {
      RunId before = baseOf(known);
      known = before == null ? null : unknown.remove(before);
    }
    return unknown.values().stream().filter(run -> hasSameParams(run, next)).toList();
  }

  /** The original run and its retries, oldest first. */
  List<Run> all() {
    return Stream.concat(Stream.of(retried()), others.stream())
        .sorted(Comparator.comparing(Run::id))
        .toList();
  }

  /** The ids of the original run and its retries, even if retention has deleted them. */
  List<RunId> ids() {
    TreeSet<RunId> ids = new TreeSet<>();
    for (Run run : all()) {
      ids.add(run.id());
      ids.addAll(RunMetadata.of(run).carryover().runs());
      Optional.ofNullable(baseOf(run)).ifPresent(ids::add);
    }
    while (ids.size() > IDS_MAX) {
      ids.remove(ids.higher(ids.first()));
    }
    return List.copyOf(ids);
  }

  private static @Nullable RunId baseOf(Run run) {
    RunId base = RunMetadata.of(run).carryover().base();
    return base == null ? run.submission().origin().retried() : base;
  }

  private boolean hasSameParams(Run run, Submission next) {
    Bases.Scope params = Bases.Scope.of(run.submission().effectiveValues());
    return Stream.of(retried().submission(), next)
        .anyMatch(each -> params.hasParamsOf(Bases.Scope.of(each.effectiveValues())));
  }
}
