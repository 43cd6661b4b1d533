package dev.signalbox.server.service.job;

import dev.signalbox.core.dataset.Lineage;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.PathPattern;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.job.TableDataset;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.DatasetGraph;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.state.State;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.Roles;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Warns of changes that leave the consumers of a dataset without a producer. */
record DatasetWarnings(Caller caller, State state) {
  private static final int WARNINGS_MAX = 10;

  List<String> of(List<JobChange> changes) {
    Lineage before = state.lineage();
    SortedMap<String, List<DatasetEdge>> edges = new TreeMap<>();
    changes.forEach(change -> edges.put(change.job(), edgesOf(change.definition())));
    DatasetGraph declared = before.jobs().datasets().with(edges);
    Set<String> gone =
        changes.stream()
            .filter(change -> change.definition() == null)
            .map(JobChange::job)
            .collect(Collectors.toSet());
    Function<String, List<DatasetEdge>> after =
        name ->
            Stream.concat(
                    declared.ofDataset(name).stream(),
                    before.reported().ofDataset(name).stream()
                        .filter(edge -> !gone.contains(edge.job())))
                .toList();
    Stream<String> removed =
        edges.keySet().stream()
            .flatMap(before::ofJob)
            .filter(DatasetWarnings::produces)
            .map(DatasetEdge::dataset)
            .distinct()
            .flatMap(
                name ->
                    consumers(after.apply(name))
                        .map(jobs -> removed(name, jobs) + writer(after.apply(name)))
                        .stream());
    return Stream.of(
            removed, unknownInputs(changes, edges, declared, after), events(changes, declared))
        .flatMap(warnings -> warnings.limit(WARNINGS_MAX))
        .toList();
  }

  private Stream<String> unknownInputs(
      List<JobChange> changes,
      SortedMap<String, List<DatasetEdge>> edges,
      DatasetGraph declared,
      Function<String, List<DatasetEdge>> after) {
    return edges.values().stream()
        .flatMap(List::stream)
        .filter(
            edge -> edge.kind() != DatasetEdge.Kind.READS && edge.kind() != DatasetEdge.Kind.WRITES)
        .map(DatasetEdge::dataset)
        .distinct()
        .filter(
            name ->
                state.datasets().get(name).isEmpty()
                    && state.lineage().ofDataset(name).noneMatch(DatasetWarnings::produces))
        .filter(
            name ->
                consumers(after.apply(name)).isPresent()
                    && !isReplica(name, changes, edges.keySet()))
        .flatMap(
            name ->
                consumers(after.apply(name))
                    .map(
                        jobs ->
                            unknown(name, jobs)
                                + writer(after.apply(name))
                                + similar(name, after.apply(name), declared))
                    .stream());
  }

  /** The graph learns of a replica only when it is first written. */
  private boolean isReplica(String dataset, List<JobChange> changes, Set<String> changed) {
    String namespace = FullName.namespace(dataset);
    return Stream.concat(
            changes.stream()
                .flatMap(change -> Stream.ofNullable(change.definition()))
                .map(JobDefinition::spec),
            state
                .jobs()
                .inNamespace(namespace)
                .filter(job -> !changed.contains(job.name()))
                .map(RegisteredJob::spec))
        .filter(job -> FullName.namespace(job.name()).equals(namespace))
        .flatMap(job -> job.allTasks().stream())
        .anyMatch(
            task ->
                task.action() instanceof Action.Copy copy
                    && mayReplicate(copy.target(), FullName.name(dataset)));
  }

  private static boolean mayReplicate(CopySpec copy, String dataset) {
    Replication source = copy.replication();
    String table = plain(source.lists() ? source.targetOf(dataset) : copy.targetTable());
    Predicate<String> matches =
        pattern -> PathPattern.matchesName(plain(source.targetOf(pattern)), table);
    return copy.replicates()
        && TableDataset.name(copy.datasource(), table).equals(Optional.of(dataset))
        && (!source.lists()
            || (source.tables().stream().anyMatch(matches)
                && source.exclude().stream().noneMatch(matches)));
  }

  private static String plain(String table) {
    return table.replace("\"", "").toLowerCase(Locale.ROOT);
  }

  private static List<DatasetEdge> edgesOf(@Nullable JobDefinition job) {
    return job == null
        ? List.of()
        : Stream.concat(
                DatasetEdge.of(job.spec()).stream(),
                DatasetEdge.of(job.spec().name(), job.schedule().datasets()).stream())
            .toList();
  }

  private static Stream<String> events(List<JobChange> changes, DatasetGraph declared) {
    return changes.stream()
        .flatMap(change -> Stream.ofNullable(change.definition()))
        .flatMap(job -> eventNamedLikeDataset(job, declared).stream());
  }

  private static Optional<String> eventNamedLikeDataset(JobDefinition job, DatasetGraph declared) {
    String event = job.schedule().on().event();
    String name = job.spec().name();
    return (job.schedule().datasets().trigger().isNone()
            && declared.ofDataset(FullName.in(FullName.namespace(name), event)).stream()
                .anyMatch(edge -> produces(edge) && !edge.job().equals(name)))
        ? Optional.of(
            "%1$s starts on the event %2$s; for the dataset, write on: {all: [%2$s]}"
                .formatted(name, event))
        : Optional.empty();
  }

  /** Lists a dataset's consumer jobs, if it has some but no producer. */
  private Optional<String> consumers(List<DatasetEdge> edges) {
    boolean written = edges.stream().anyMatch(edge -> edge.kind() == DatasetEdge.Kind.WRITES);
    List<DatasetEdge> uses =
        edges.stream()
            .filter(
                edge ->
                    !written || edge.kind().waits() || edge.kind() == DatasetEdge.Kind.FRESHNESS)
            .toList();
    if (uses.isEmpty() || edges.stream().anyMatch(DatasetWarnings::produces)) {
      return Optional.empty();
    }
    List<String> jobs =
        uses.stream().map(edge -> Roles.shown(caller, edge.job())).distinct().toList();
    return Optional.of(
        String.join(", ", jobs.stream().limit(WARNINGS_MAX).toList())
            + (jobs.size() > WARNINGS_MAX ? " and others" : ""));
  }

  private String writer(List<DatasetEdge> edges) {
    return edges.stream()
        .filter(edge -> edge.kind() == DatasetEdge.Kind.WRITES && Roles.sees(caller, edge.job()))
        .findFirst()
        .map(
            edge ->
                "; if the SQL of %s completes it, add to that task: produces: %s"
                    .formatted(edge.job(), FullName.name(edge.dataset())))
        .orElse("");
  }

  /** Suggests a produced dataset whose name differs by a schema or a typo. */
  private String similar(String dataset, List<DatasetEdge> uses, DatasetGraph declared) {
    Set<String> users = uses.stream().map(DatasetEdge::job).collect(Collectors.toSet());
    List<String> produced =
        declared
            .datasetsAfter("")
            .filter(name -> FullName.namespace(name).equals(FullName.namespace(dataset)))
            .filter(name -> Roles.sees(caller, name))
            .filter(
                name ->
                    declared.ofDataset(name).stream()
                        .anyMatch(edge -> produces(edge) && !users.contains(edge.job())))
            .limit(ListQueries.PAGE_MAX)
            .toList();
    return produced.stream()
        .filter(name -> name.endsWith("." + FullName.name(dataset)))
        .findFirst()
        .or(() -> Nearest.to(dataset, produced))
        .map(name -> "; did you mean " + name + "?")
        .orElse("");
  }

  private static boolean produces(DatasetEdge edge) {
    return edge.kind() == DatasetEdge.Kind.PRODUCES;
  }

  private static String removed(String dataset, String jobs) {
    return "this removes the last producer of dataset " + dataset + ", which is used by " + jobs;
  }

  private static String unknown(String dataset, String jobs) {
    return "dataset "
        + dataset
        + " has no known producer and no update yet, but is used by "
        + jobs;
  }
}
