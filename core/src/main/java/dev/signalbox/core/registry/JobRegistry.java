package dev.signalbox.core.registry;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.collect.Links;
import dev.signalbox.core.collect.TreeMaps;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskRenames;
import dev.signalbox.core.run.JobLookup;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.StoredTexts;
import dev.signalbox.core.run.Submission;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All registered jobs, by name. Immutable, so readers see each change atomically. The cost of a
 * change depends on the changed jobs, not on the total.
 */
public final class JobRegistry implements JobLookup {
  public static final JobRegistry NONE =
      new JobRegistry(
          ByName.empty(),
          new Indexes(
              ByName.empty(), Links.NONE, Links.NONE, Links.NONE, Links.NONE, Links.NONE, 0),
          new TreeMap<>(),
          DatasetGraph.NONE,
          0);

  /** The hard limit on registered jobs. Servers may be configured with a lower one. */
  public static final int COUNT_MAX = 2_000_000;

  /** The maximum number of versions retained per job. */
  public static final int VERSIONS_MAX = 20;

  /** Once all jobs' old versions exceed this size, a changed job keeps only one old version. */
  private static final long OLDER_BYTES_MAX = 64 * 1024 * 1024;

  /**
   * Secondary indexes.
   *
   * @param needs the upstream jobs that each job waits for
   * @param runs the jobs that each job's tasks call
   * @param events the event that starts each job
   * @param queues the queue of each job, except for the default queue
   * @param pools the pools of each job
   * @param scheduled the number of unpaused jobs with a schedule or a freshness limit
   */
  private record Indexes(
      ByName<Boolean> paused,
      Links needs,
      Links runs,
      Links events,
      Links queues,
      Links pools,
      int scheduled) {
    /** Null stands for a job that is not registered. */
    Indexes with(String name, @Nullable RegisteredJob before, @Nullable RegisteredJob job) {
      Schedule schedule = job == null ? Schedule.NONE : job.schedule();
      String queue = job == null ? JobSpec.QUEUE_DEFAULT : job.packed().queue();
      return new Indexes(
          paused.with(name, (job != null && job.paused()) ? true : null),
          needs.with(name, job == null ? List.of() : upstreamOf(job)),
          runs.with(name, job == null ? List.of() : job.packed().nestedJobs()),
          events.with(name, schedule.on().isNone() ? List.of() : List.of(schedule.on().event())),
          queues.with(name, queue.equals(JobSpec.QUEUE_DEFAULT) ? List.of() : List.of(queue)),
          pools.with(name, job == null ? List.of() : job.packed().pools()),
          scheduled + (isScheduled(job) ? 1 : 0) - (isScheduled(before) ? 1 : 0));
    }

    private static boolean isScheduled(@Nullable RegisteredJob job) {
      return job != null
          && !job.paused()
          && (!job.schedule().isNone() || !job.schedule().datasets().freshness().isEmpty());
    }
  }

  private final ByName<RegisteredJob> byName;
  private final Indexes indexes;

  /** Maps former job names to current ones. */
  private final Map<String, String> renamed;

  private final DatasetGraph datasets;
  private final long olderBytes;

  /** Whether the jobs are known to have no {@link #problem}. Set once, by {@link #with}. */
  private volatile boolean consistent;

  private JobRegistry(
      ByName<RegisteredJob> byName,
      Indexes indexes,
      Map<String, String> renamed,
      DatasetGraph datasets,
      long olderBytes) {
    this.byName = byName;
    this.indexes = indexes;
    this.renamed = renamed;
    this.datasets = datasets;
    this.olderBytes = olderBytes;
    this.consistent = byName.isEmpty();
  }

  public Optional<RegisteredJob> get(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** Resolves a renamed job's former name, unless another job has since taken that name. */
  public String currentName(String name) {
    return renamed.isEmpty() || byName.get(name) != null ? name : renamed.getOrDefault(name, name);
  }

  /** The names of the job's runs: its current name, and former ones that are not reused. */
  public List<String> namesOf(String job) {
    List<String> former = get(job).map(each -> each.metadata().formerNames()).orElse(List.of());
    return Stream.concat(
            Stream.of(job), former.stream().filter(name -> currentName(name).equals(job)))
        .toList();
  }

  /** The job's {@code renamed-from} name, unless its new name is already registered. */
  public Optional<String> replacedBy(JobDefinition definition) {
    return Optional.of(definition.metadata().renamedFrom())
        .filter(old -> !old.isEmpty() && byName.get(definition.spec().name()) == null);
  }

  /** The task renames from the registered job to one that replaces it. */
  public TaskRenames renamesTo(JobSpec next, String renamedFrom) {
    return get(next.name())
        .or(() -> get(renamedFrom))
        .map(previous -> new TaskRenames(next, previous.spec()))
        .orElseGet(() -> new TaskRenames(next));
  }

  public int count() {
    return byName.size();
  }

  /** The upstream jobs that the job waits for, excluding itself. */
  public List<String> needs(String job) {
    return indexes.needs().from(job);
  }

  public List<String> nestedJobs(String job) {
    return indexes.runs().from(job);
  }

  public DatasetGraph datasets() {
    return datasets;
  }

  /** The jobs that have a task which calls this one. */
  public List<String> callersOf(String job) {
    return indexes.runs().to(job);
  }

  /** The jobs that wait for this one, excluding itself. */
  public List<String> followersOf(String job) {
    return indexes.needs().to(job);
  }

  /** The jobs that wait for upstream jobs. */
  public Stream<String> followers() {
    return indexes.needs().sources();
  }

  /** The jobs that run in this queue, which is not the default one. */
  public Stream<String> inQueue(String queue) {
    return indexes.queues().to(queue).stream();
  }

  public Stream<String> usingPool(String pool) {
    return indexes.pools().to(pool).stream();
  }

  /** The jobs that the event triggers. */
  public List<RegisteredJob> listeningTo(String event) {
    return indexes.events().to(event).stream().flatMap(name -> get(name).stream()).toList();
  }

  /** Replaces asset ids with contents from stored versions of the job or its nested jobs. */
  public JobSpec withAssets(JobSpec job) {
    return Assets.areWhole(job) ? job : Assets.map(job, knownAssets(job));
  }

  /** Returns a function that resolves the asset ids of the job and its nested jobs to contents. */
  public UnaryOperator<Assets> knownAssets(JobSpec job) {
    Map<String, Assets> known = new TreeMap<>();
    Stream.concat(Stream.of(job.name()), job.nestedJobs().stream())
        .map(this::currentName)
        .flatMap(name -> get(name).stream())
        .flatMap(registeredJob -> registeredJob.versions().stream())
        .forEach(version -> known.put(version.assets().id(), version.assets()));
    return part -> part.isWhole() ? part : known.getOrDefault(part.id(), part);
  }

  /** Visits the asset archives of all versions, possibly with duplicates. */
  public void forEachBlob(Consumer<Blob> action) {
    all().forEach(job -> job.versions().forEach(each -> each.assets().archive().ifPresent(action)));
  }

  /** All jobs, sorted by name. */
  public Collection<RegisteredJob> all() {
    return byName.after("");
  }

  /**
   * Sorted by name. Names in the default namespace have no prefix, so finding them takes a scan.
   */
  public Stream<RegisteredJob> inNamespace(String namespace) {
    return namespace.equals(FullName.DEFAULT)
        ? byName.values().filter(job -> FullName.namespace(job.name()).equals(namespace))
        : byName.between(namespace + "/", namespace + "/" + Character.MAX_VALUE);
  }

  /** The jobs whose names sort after {@code name}. */
  public Collection<RegisteredJob> after(String name) {
    return byName.after(name);
  }

  /** Whether any unpaused job has a schedule or a freshness limit. */
  public boolean anyScheduled() {
    return indexes.scheduled() > 0;
  }

  public boolean isPaused(String name) {
    return indexes.paused().get(name) != null;
  }

  /** Whether the job's paused flag and run limits are unchanged from its registered version. */
  public boolean placesRunsAs(RegisteredJob job) {
    return get(job.name())
        .filter(now -> now.paused() == job.paused() && now.limits().equals(job.limits()))
        .isPresent();
  }

  /** Describes the first invalid dependency or call. {@code shown} can redact job names. */
  public Optional<String> problem(StoredTexts texts, UnaryOperator<String> shown) {
    return consistent
        ? Optional.empty()
        : new JobProblems(this, texts.registered(), shown).around(byName.names());
  }

  /** The registered job that results from a validated definition. */
  public RegisteredJob changed(JobDefinition definition, String author, long nowMs) {
    return changed(definition, author, nowMs, GitSource.NONE);
  }

  public RegisteredJob changed(
      JobDefinition definition, String author, long nowMs, GitSource source) {
    return changed(definition, author, nowMs, source, Long.MAX_VALUE);
  }

  /**
   * Returns the registered job with the definition as its new version. Old versions are trimmed
   * once those of all jobs exceed {@link #OLDER_BYTES_MAX}, unless the job's namespace uses little
   * memory ({@code ownBytes}).
   */
  RegisteredJob changed(
      JobDefinition definition, String author, long nowMs, GitSource source, long ownBytes) {
    boolean trims = StateBudget.exceedsShared(ownBytes, olderBytes, OLDER_BYTES_MAX);
    Optional<String> former = replacedBy(definition);
    @Nullable RegisteredJob before = byName.get(former.orElse(definition.spec().name()));
    int number = before == null ? 1 : before.latest().number() + 1;
    Assets assets = definition.spec().assets();
    if (before != null && before.latest().assets().equals(assets)) {
      // Share the identical assets with the previous version, to save memory.
      assets = before.latest().assets();
    }
    JobVersion next =
        new JobVersion(
            number,
            author,
            nowMs,
            definition.text(),
            definition.directory(),
            definition.worker(),
            assets,
            source);
    RegisteredJob job =
        before == null
            ? RegisteredJob.of(definition, definition.metadata().startsPaused(), List.of(next))
            : before.with(next, definition, trims ? 2 : VERSIONS_MAX);
    return former.map(job::formerly).orElse(job);
  }

  public JobRegistry with(Collection<RegisteredJob> jobs, Collection<String> gone) {
    TreeMap<String, RegisteredJob> changed = new TreeMap<>();
    TreeMaps.putAll(changed, jobs.stream().map(job -> Map.entry(job.name(), job)).toList());
    Indexes next = indexes;
    long older = olderBytes;
    List<String> touched = Stream.concat(changed.keySet().stream(), gone.stream()).toList();
    for (String name : touched) {
      RegisteredJob before = byName.get(name);
      RegisteredJob job = changed.get(name);
      next = next.with(name, before, job);
      older += (job == null ? 0 : olderBytes(job)) - (before == null ? 0 : olderBytes(before));
    }
    var after =
        new JobRegistry(
            byName.with(changed, gone),
            next,
            renamedWith(jobs, gone),
            datasetsWith(jobs, gone),
            older);
    // A new problem involves a changed job, so the others need no search.
    after.consistent =
        consistent && new JobProblems(after, "", name -> name).around(touched.stream()).isEmpty();
    return after;
  }

  /** Excludes the job itself: waiting for its own previous run is not a cycle. */
  private static List<String> upstreamOf(RegisteredJob job) {
    List<String> others = new ArrayList<>(job.schedule().after().jobs());
    others.remove(job.name());
    return List.copyOf(others);
  }

  private Map<String, String> renamedWith(Collection<RegisteredJob> jobs, Collection<String> gone) {
    if (gone.isEmpty() && jobs.stream().allMatch(job -> job.metadata().formerNames().isEmpty())) {
      return renamed;
    }
    Map<String, String> next = new TreeMap<>(renamed);
    next.values().removeAll(new TreeSet<>(gone));
    jobs.forEach(
        job ->
            job.metadata()
                .formerNames()
                .forEach(name -> next.merge(name, job.name(), JobRegistry::first)));
    return next;
  }

  /** Resolves a shared former name alphabetically, so the order of renames does not matter. */
  private static String first(String one, String other) {
    return one.compareTo(other) <= 0 ? one : other;
  }

  private DatasetGraph datasetsWith(Collection<RegisteredJob> jobs, Collection<String> gone) {
    SortedMap<String, List<DatasetEdge>> changed = new TreeMap<>();
    gone.forEach(job -> changed.put(job, List.of()));
    for (RegisteredJob job : jobs) {
      List<DatasetEdge> edges = new ArrayList<>(job.packed().edges());
      edges.addAll(DatasetEdge.of(job.name(), job.schedule().datasets()));
      if (!edges.equals(datasets().ofJob(job.name()))) {
        changed.put(job.name(), List.copyOf(edges));
      }
    }
    return datasets().with(changed);
  }

  private static long olderBytes(RegisteredJob job) {
    long all = 0;
    Assets before = Assets.NONE;
    for (JobVersion version : job.versions()) {
      all += version.bytes(before);
      before = version.assets();
    }
    return Math.max(0, all - job.latest().bytes(Assets.NONE));
  }

  /** Whether the run waits because its job is paused. */
  public boolean holds(Run run) {
    return run.state() == RunState.QUEUED
        && run.submission().origin().version() > 0
        && (isPaused(run.spec().name()) || RunMetadata.of(run).inputs().waiting());
  }

  @Override
  public Optional<Called> called(String name) {
    return get(name)
        .map(job -> new Called(job.spec(), job.latest().number(), !job.schedule().isNone()));
  }

  /** Adds the git commit to the submission, if its job version was deployed from git. */
  public Submission withCommit(Submission run) {
    return run.origin().version() == 0
        ? run
        : get(run.spec().name())
            .flatMap(job -> job.version(run.origin().version()))
            .filter(version -> !version.source().isNone())
            .map(version -> RunMetadata.withCommit(run, version.source().commit()))
            .orElse(run);
  }
}
