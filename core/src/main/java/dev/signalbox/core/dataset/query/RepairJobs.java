package dev.signalbox.core.dataset.query;

import dev.signalbox.core.dataset.DatasetFacts;
import dev.signalbox.core.dataset.Lineage;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.RegisteredJob;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** The jobs that a repair concerns. */
final class RepairJobs {
  private final DatasetFacts state;
  private final Lineage lineage;
  private final Set<String> related;
  private final Set<String> chosen;
  private final Set<String> keyedBelow;
  private final Set<String> ordered = new LinkedHashSet<>();

  RepairJobs(DatasetFacts state, RepairPlan.Scope scope) {
    this.state = state;
    this.lineage = state.lineage();
    this.related = closure(scope.jobs(), this::below);
    this.chosen = closure(related, this::above);
    related.addAll(closure(scope.jobs(), this::above));
    Set<String> all = closure(chosen, this::below);
    Set<String> seen = new TreeSet<>();
    all.forEach(job -> sort(job, all, seen));
    keyedBelow = closure(scope.jobs().stream().filter(this::hasKeys).toList(), this::below);
  }

  /** Upstream jobs first. */
  Set<String> ordered() {
    return ordered;
  }

  /**
   * Whether the job's own gaps are repaired. The others only follow the changes of their inputs.
   */
  boolean isChosen(String job) {
    return chosen.contains(job);
  }

  /** Whether the job is upstream or downstream, and does not only share a consumer. */
  boolean isRelated(String job) {
    return related.contains(job);
  }

  /** Whether the job has no keys, but is downstream of a job with keys that is to be repaired. */
  boolean joinsKeys(String job) {
    return keyedBelow.contains(job) && !hasKeys(job);
  }

  /** Whether the job has not asked to run again after a correction of its inputs. */
  boolean mayBeUnsafe(RegisteredJob job) {
    return !job.schedule().datasets().after().isEmpty()
        || (!lineage.inputsOf(job.name()).isEmpty()
            && lineage
                .ofJob(job.name())
                .noneMatch(
                    edge ->
                        edge.kind().waits()
                            || (edge.kind() == DatasetEdge.Kind.READS && edge.declared())));
  }

  private boolean hasKeys(String job) {
    return state.jobs().get(job).filter(each -> !each.keys().isNone()).isPresent();
  }

  private Stream<String> below(String job) {
    return lineage.outputsOf(job).stream().flatMap(name -> lineage.consumersOf(name).stream());
  }

  private Stream<String> above(String job) {
    return Stream.concat(
        lineage.inputsOf(job).stream().flatMap(name -> lineage.producersOf(name).stream()),
        state.jobs().needs(job).stream());
  }

  private static Set<String> closure(
      Collection<String> jobs, Function<String, Stream<String>> next) {
    Set<String> all = new TreeSet<>(jobs);
    Deque<String> open = new ArrayDeque<>(all);
    while (!open.isEmpty()) {
      next.apply(open.remove()).filter(all::add).forEach(open::add);
    }
    return all;
  }

  private void sort(String job, Set<String> among, Set<String> seen) {
    if (among.contains(job) && seen.add(job)) {
      above(job).toList().forEach(other -> sort(other, among, seen));
      ordered.add(job);
    }
  }
}
