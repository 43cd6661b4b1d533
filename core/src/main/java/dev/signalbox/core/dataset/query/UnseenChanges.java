package dev.signalbox.core.dataset.query;

import dev.signalbox.core.dataset.DatasetFacts;
import dev.signalbox.core.dataset.Lineage;
import dev.signalbox.core.dataset.Replicas;
import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.report.ReplicaFacts;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Says which changes a repair cannot see, so that an empty plan is not taken for right data. */
public final class UnseenChanges {
  private static final int NAMES_MAX = 5;

  private final DatasetFacts state;
  private final Lineage lineage;
  private final RepairJobs jobs;
  private final Set<String> named;

  public UnseenChanges(DatasetFacts state, RepairPlan.Scope scope) {
    this.state = state;
    this.lineage = state.lineage();
    this.jobs = new RepairJobs(state, scope);
    this.named = new TreeSet<>(scope.jobs());
  }

  /** At most one sentence for each cause, about the visible jobs and datasets. */
  public List<String> sentences(Predicate<String> visible) {
    List<String> related = jobs.ordered().stream().filter(jobs::isRelated).toList();
    List<String> replicas =
        related.stream()
            .flatMap(job -> lineage.outputsOf(job).stream())
            .distinct()
            .filter(name -> isUsed(name) && visible.test(name))
            .filter(name -> Replicas.lastCopy(state, name).isPresent())
            .toList();
    Stream<String> readers =
        related.stream()
            .flatMap(
                job ->
                    Stream.concat(
                        lineage.ofJob(job),
                        lineage.outputsOf(job).stream()
                            .filter(this::isUsed)
                            .flatMap(lineage::ofDataset)))
            .filter(edge -> visible.test(edge.job()) && isUntracked(edge))
            .map(edge -> edge.dataset() + " in job " + edge.job());
    Stream<String> followers =
        related.stream()
            .filter(visible)
            .flatMap(
                job ->
                    state.jobs().followersOf(job).stream()
                        .filter(each -> visible.test(each) && !lineage.readsOutputOf(each, job))
                        .map(each -> each + " after " + job));
    return Stream.of(
            sentence(
                "a repeated run does not outdate the jobs that only wait for its job: ",
                followers,
                "; to track them, add its dataset to \"reads\""),
            sentence(
                "changed rows of ",
                replicas.stream().filter(this::hidesDays),
                " outdate no earlier window; set \"date-column\" or, for a table without dates, backfill the jobs that read it"),
            sentence(
                "rows that have changed without their cursor may be missing from ",
                replicas.stream().filter(this::isUnverified),
                "; to find them, run the replication with -p %s=true"
                    .formatted(Replication.VERIFY_PARAMETER)),
            sentence(
                "changes of a table that is named only in SQL outdate nothing: ",
                readers,
                "; to track them, add the table to \"reads\""))
        .flatMap(List::stream)
        .toList();
  }

  /** A replication upstream has other tables too, which do not concern this repair. */
  private boolean isUsed(String dataset) {
    return lineage.producersOf(dataset).stream().anyMatch(named::contains)
        || lineage.consumersOf(dataset).stream().anyMatch(jobs::isRelated);
  }

  private boolean hidesDays(String replica) {
    return Replicas.isUndated(state, replica)
        && Replicas.readersOf(state, replica).stream()
            .anyMatch(job -> jobs.isRelated(job) && lineage.kindOfJob(job) != DatasetKind.SNAPSHOT);
  }

  private boolean isUnverified(String replica) {
    Set<String> fields = Replicas.lastCopy(state, replica).orElseThrow().fields().keySet();
    return fields.contains(ReplicaFacts.BY_CURSOR) && !fields.contains(ReplicaFacts.MISSED);
  }

  private boolean isUntracked(DatasetEdge edge) {
    state.checkpoint();
    return edge.kind() == DatasetEdge.Kind.READS
        && state.datasets().get(edge.dataset()).isPresent()
        && !lineage.inputsOf(edge.job()).contains(edge.dataset())
        && !lineage.producersOf(edge.dataset()).contains(edge.job());
  }

  private static List<String> sentence(String start, Stream<String> subjects, String end) {
    List<String> all = subjects.distinct().toList();
    String names =
        String.join(", ", all.subList(0, Math.min(all.size(), NAMES_MAX)))
            + (all.size() > NAMES_MAX ? " and " + (all.size() - NAMES_MAX) + " more" : "");
    return all.isEmpty() ? List.of() : List.of(start + names + end);
  }
}
