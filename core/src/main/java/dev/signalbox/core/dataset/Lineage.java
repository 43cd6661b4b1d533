package dev.signalbox.core.dataset;

import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.registry.DatasetEdge;
import dev.signalbox.core.registry.DatasetGraph;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RunKeys;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The immutable graph of jobs and datasets, as declared by jobs and reported by their runs. */
public sealed class Lineage permits CachedLineage {
  private static final int NAMES_MAX = 3;

  private final JobRegistry jobs;
  private final DatasetGraph reported;

  /** Whether a dataset's updates say which times have changed. */
  private final Predicate<String> isDated;

  Lineage(JobRegistry jobs, DatasetGraph reported, Predicate<String> isDated) {
    this.jobs = jobs;
    this.reported = reported;
    this.isDated = isDated;
  }

  Lineage(Lineage other) {
    this(other.jobs, other.reported, other.isDated);
  }

  public JobRegistry jobs() {
    return jobs;
  }

  public DatasetGraph reported() {
    return reported;
  }

  public Stream<DatasetEdge> ofJob(String job) {
    return Stream.concat(jobs.datasets().ofJob(job).stream(), reported.ofJob(job).stream());
  }

  public Stream<DatasetEdge> ofDataset(String dataset) {
    return Stream.concat(
        jobs.datasets().ofDataset(dataset).stream(), reported.ofDataset(dataset).stream());
  }

  public List<String> jobsOf(String dataset, DatasetEdge.Kind kind) {
    return ofDataset(dataset)
        .filter(edge -> edge.kind() == kind)
        .map(DatasetEdge::job)
        .distinct()
        .toList();
  }

  /** The datasets whose changes outdate the job's runs, without its own outputs. */
  public List<String> inputsOf(String job) {
    List<String> inputs =
        ofJob(job).filter(this::isInput).map(DatasetEdge::dataset).distinct().toList();
    Set<String> outputs = inputs.isEmpty() ? Set.of() : outputsOf(job);
    return inputs.stream().filter(name -> !outputs.contains(name)).toList();
  }

  /** Whether the job has an input that the other job produces. */
  public boolean readsOutputOf(String job, String other) {
    return inputsOf(job).stream().anyMatch(outputsOf(other)::contains);
  }

  /** The jobs that have the dataset among their {@link #inputsOf inputs}. */
  public List<String> consumersOf(String dataset) {
    List<String> readers =
        ofDataset(dataset).filter(this::isInput).map(DatasetEdge::job).distinct().toList();
    Set<String> producers = readers.isEmpty() ? Set.of() : producersOf(dataset);
    return readers.stream().filter(job -> !producers.contains(job)).toList();
  }

  /**
   * A table that was only found in SQL counts if its replica has a date column. Otherwise nobody
   * has asked that the job follows its changes, and a repair must not repeat the job.
   */
  private boolean isInput(DatasetEdge edge) {
    return edge.kind().waits()
        || (edge.kind() == DatasetEdge.Kind.READS
            && (edge.declared() || isDated.test(edge.dataset())));
  }

  /** The kind that the dataset's producers declare. If they disagree, the one that claims least. */
  public DatasetKind kindOf(String dataset) {
    return kindOf(ofDataset(dataset).filter(edge -> edge.datasetKind() != DatasetKind.UNSET));
  }

  /** The kind that claims least among the job's outputs. */
  public DatasetKind kindOfJob(String job) {
    return kindOf(ofJob(job));
  }

  private static DatasetKind kindOf(Stream<DatasetEdge> edges) {
    return edges
        .filter(edge -> edge.kind() == DatasetEdge.Kind.PRODUCES)
        .map(DatasetEdge::datasetKind)
        .min(Comparator.naturalOrder())
        .orElse(DatasetKind.UNSET);
  }

  /** The jobs that each write a share of every window, which is incomplete without it. */
  public List<RegisteredJob> requiredWriters(String dataset) {
    return ofDataset(dataset)
        .filter(edge -> edge.datasetKind() != DatasetKind.UNSET || isOfKeyedJob(edge))
        .map(DatasetEdge::job)
        .distinct()
        .flatMap(name -> jobs.get(name).stream())
        .filter(job -> !job.schedule().isNone() || TriggerWindows.applyTo(job.schedule()))
        .filter(job -> !triggersOf(job.name()).contains(dataset))
        .toList();
  }

  private boolean isOfKeyedJob(DatasetEdge edge) {
    return edge.kind() == DatasetEdge.Kind.PRODUCES
        && jobs.get(edge.job()).filter(job -> !job.keys().isNone()).isPresent();
  }

  /** The keys that the job lists, or else those of the first job upstream that lists any. */
  public RunKeys expectedKeys(RegisteredJob job) {
    return (job.keys().isNone() || !job.keys().values().isEmpty())
        ? job.keys()
        : upstreamOf(triggersOf(job.name()), job.name()).stream()
            .flatMap(name -> jobs.get(name).stream())
            .map(RegisteredJob::keys)
            .filter(keys -> !keys.values().isEmpty())
            .findFirst()
            .orElse(job.keys());
  }

  /** The producers of these datasets, and all jobs that transitively trigger them. */
  public Set<String> sourcesOf(List<String> datasets) {
    Set<String> sources = new LinkedHashSet<>();
    Deque<String> open = new ArrayDeque<>(datasets);
    while (!open.isEmpty()) {
      for (String job : jobsOf(open.remove(), DatasetEdge.Kind.PRODUCES)) {
        if (sources.add(job)) {
          open.addAll(triggersOf(job));
        }
      }
    }
    return sources;
  }

  /** The jobs that produce the dataset, and those that run one of them as a task. */
  public Set<String> producersOf(String dataset) {
    Set<String> producers = new LinkedHashSet<>(jobsOf(dataset, DatasetEdge.Kind.PRODUCES));
    for (List<String> added = List.copyOf(producers); !added.isEmpty(); ) {
      added =
          added.stream()
              .flatMap(job -> jobs.callersOf(job).stream())
              .sorted()
              .filter(producers::add)
              .toList();
    }
    return producers;
  }

  /** The datasets that the job or its nested jobs produce. */
  public Set<String> outputsOf(String job) {
    return outputs(job, this::ofJob);
  }

  /** Like {@link #outputsOf}, without the datasets that were only reported at run time. */
  public Set<String> declaredOutputsOf(String job) {
    return outputs(job, name -> jobs.datasets().ofJob(name).stream());
  }

  private Set<String> outputs(String job, Function<String, Stream<DatasetEdge>> edges) {
    Set<String> outputs = new TreeSet<>();
    Set<String> seen = new TreeSet<>(List.of(job));
    Deque<String> open = new ArrayDeque<>(seen);
    while (!open.isEmpty()) {
      String next = open.remove();
      edges
          .apply(next)
          .filter(edge -> edge.kind() == DatasetEdge.Kind.PRODUCES)
          .forEach(edge -> outputs.add(edge.dataset()));
      jobs.nestedJobs(next).stream().filter(seen::add).forEach(open::add);
    }
    return outputs;
  }

  /**
   * The jobs that produce these datasets, run a producer as a nested job, or transitively trigger
   * either. The search does not pass through the job {@code avoided}.
   */
  public Set<String> upstreamOf(List<String> datasets, String avoided) {
    Set<String> upstream = new LinkedHashSet<>();
    Deque<String> open = new ArrayDeque<>(datasets);
    while (!open.isEmpty()) {
      for (String job : producersOf(open.remove())) {
        if (!job.equals(avoided) && upstream.add(job)) {
          open.addAll(triggersOf(job));
        }
      }
    }
    return upstream;
  }

  /** Whether the job's inputs come from the other job, directly or not. */
  public boolean dependsOn(String job, String other) {
    Set<String> upstream = new LinkedHashSet<>();
    for (Deque<String> open = new ArrayDeque<>(List.of(job)); !open.isEmpty(); ) {
      String next = open.remove();
      Stream.concat(
              inputsOf(next).stream().flatMap(name -> producersOf(name).stream()),
              jobs().needs(next).stream())
          .filter(upstream::add)
          .forEach(open::add);
    }
    return upstream.contains(other);
  }

  /** These datasets and all jobs and datasets upstream of them. Dataset names get a prefix. */
  public Set<String> originsOf(List<String> datasets, String avoided) {
    Set<String> jobNames = upstreamOf(datasets, avoided);
    Set<String> origins = new TreeSet<>(jobNames);
    Stream.concat(datasets.stream(), jobNames.stream().flatMap(job -> triggersOf(job).stream()))
        .forEach(name -> origins.add(DatasetGraph.DATASET + name));
    return origins;
  }

  public List<String> triggersOf(String job) {
    return ofJob(job)
        .filter(edge -> edge.kind() == DatasetEdge.Kind.ON)
        .map(DatasetEdge::dataset)
        .toList();
  }

  public Set<String> triggeredDirectlyBy(String job) {
    Set<String> triggered = new LinkedHashSet<>();
    outputsOf(job).forEach(dataset -> triggered.addAll(jobsOf(dataset, DatasetEdge.Kind.ON)));
    return triggered;
  }

  /** The jobs that the updates of these jobs start, directly or through others. */
  public Set<String> triggeredBy(List<String> producers) {
    Set<String> triggered = new LinkedHashSet<>();
    Deque<String> open = new ArrayDeque<>(producers);
    while (!open.isEmpty()) {
      String producer = open.remove();
      open.addAll(jobs.nestedJobs(producer));
      ofJob(producer)
          .filter(edge -> edge.kind() == DatasetEdge.Kind.PRODUCES)
          .flatMap(edge -> jobsOf(edge.dataset(), DatasetEdge.Kind.ON).stream())
          .filter(triggered::add)
          .forEach(open::add);
    }
    return triggered;
  }

  /** A clause that names the producers. It is stored, so rewording needs a new feature level. */
  public String producedBy(String dataset, Predicate<String> visible) {
    List<String> all = jobsOf(dataset, DatasetEdge.Kind.PRODUCES);
    List<String> producers = all.stream().filter(visible).toList();
    if (producers.isEmpty()) {
      return all.isEmpty()
          ? ", which no registered job produces"
          : ", produced in another namespace";
    }
    return ", produced by job "
        + String.join(
            ", ",
            producers.stream()
                .limit(NAMES_MAX)
                .map(job -> jobs.isPaused(job) ? job + " (paused)" : job)
                .toList())
        + (producers.size() > NAMES_MAX ? " and others" : "");
  }
}
