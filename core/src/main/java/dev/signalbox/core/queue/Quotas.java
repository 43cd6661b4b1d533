package dev.signalbox.core.queue;

import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.budget.LimitRules;
import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.run.Run;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What each namespace uses, and whether its policy leaves room for more. */
public final class Quotas {
  public record Usage(
      String namespace, int tasks, int runs, long storedBytes, Resources resources, Quota quota) {}

  private ByName<Long> tasks = ByName.empty();
  private ByName<Long> runs = ByName.empty();
  private ByName<Long> liveBytes = ByName.empty();
  private StoredOutput stored = new StoredOutput();
  private ByName<Resources> resources = ByName.empty();
  private final StateBudget budget;
  private volatile WorkerAccess access = WorkerAccess.OPEN;

  Quotas(StateBudget budget) {
    this.budget = budget;
  }

  /** A copy whose usage can be read without the lock. Takes constant time, and needs the lock. */
  public Quotas frozen() {
    Quotas copy = new Quotas(budget);
    copy.tasks = tasks;
    copy.runs = runs;
    copy.liveBytes = liveBytes;
    copy.stored = stored.frozen();
    copy.resources = resources;
    copy.access = access;
    return copy;
  }

  public StateBudget budget() {
    return budget;
  }

  /** Called when the security settings or the feature level change. */
  public void configure(AuthState auth, LimitRules limits) {
    access = limits.enforcesQuotas() ? new WorkerAccess(auth) : WorkerAccess.OPEN;
  }

  /** The rules for which workers each namespace may use. May be called by any thread. */
  public WorkerAccess access() {
    return access;
  }

  public StoredOutput stored() {
    return stored;
  }

  public Usage usage(String namespace) {
    return new Usage(
        namespace,
        tasks.getOrDefault(namespace, 0L).intValue(),
        runs.getOrDefault(namespace, 0L).intValue(),
        liveBytes.getOrDefault(namespace, 0L) + stored.bytes(namespace),
        resources.getOrDefault(namespace, Resources.NONE),
        access.quota(namespace));
  }

  public List<Usage> all() {
    return namespaces().map(this::usage).toList();
  }

  /** The namespaces that use anything or have their own quota, sorted. */
  public Stream<String> namespaces() {
    return Stream.of(
            tasks.names(), runs.names(), stored.namespaces(), access.namespacesWithQuota().stream())
        .flatMap(names -> names)
        .distinct()
        .sorted();
  }

  public boolean limitsRunsOf(Run run) {
    return access.quota(namespaceOf(run)).runsMax() > 0;
  }

  /** Describes the exhausted quota that blocks a new run of the job, if any. */
  public Optional<String> lacksForRun(String job) {
    Usage now = usage(FullName.namespace(job));
    return reached(now, now.runs(), now.quota().runsMax(), "live runs")
        .or(() -> lacksForReplacement(job));
  }

  /** Like {@link #lacksForRun} for a run that replaces another, and so adds no live run. */
  public Optional<String> lacksForReplacement(String job) {
    String namespace = FullName.namespace(job);
    return storage(usage(namespace))
        .or(
            () ->
                budget.fits(job, 1, StateBudget.Purpose.RUN)
                    ? Optional.empty()
                    : Optional.of(budget.room(namespace)));
  }

  /** Describes the exhausted quota that blocks the task. Waits have no quota. */
  public Optional<String> lacksForTask(Run run, int task) {
    return lacksForTask(namespaceOf(run), Requirements.of(run, task));
  }

  Optional<String> lacksForTask(String namespace, Requirements asked) {
    return lacksSlot(namespace, asked).or(() -> lacksResources(namespace, asked));
  }

  /** The namespaces whose quotas the task counts against. */
  static List<String> payers(String namespace, Requirements asked) {
    return asked.nestedNamespace().isEmpty()
        ? List.of(namespace)
        : List.of(namespace, asked.nestedNamespace());
  }

  /** What is left of a resource's quota, which is unlimited if there is none. */
  long free(String namespace, String resource) {
    long max = access.quota(namespace).resourcesMax().get(resource);
    return max == 0
        ? Long.MAX_VALUE
        : max - resources.getOrDefault(namespace, Resources.NONE).get(resource);
  }

  /** How many such tasks the quotas would let start now. */
  long room(String namespace, Requirements asked) {
    long room = lacksSlot(namespace, asked).isPresent() ? 0 : Long.MAX_VALUE;
    for (String payer : asked.slot() ? payers(namespace, asked) : List.<String>of()) {
      Usage now = usage(payer);
      if (now.quota().tasksMax() > 0) {
        room = Math.min(room, now.quota().tasksMax() - now.tasks());
      }
      for (var amount : asked.resources().amounts().entrySet()) {
        room = Math.min(room, free(payer, amount.getKey()) / amount.getValue());
      }
    }
    return room;
  }

  Optional<String> lacksResources(String namespace, Requirements asked) {
    for (String name : asked.resources().amounts().keySet()) {
      for (String payer : payers(namespace, asked)) {
        if (asked.resources().get(name) > free(payer, name)) {
          Usage now = usage(payer);
          return Optional.of(
              "room in the quota of namespace %s (%s: it needs %s, and %s of %s are in use)"
                  .formatted(
                      payer,
                      name,
                      asked.resources().text(name),
                      now.resources().text(name),
                      now.quota().resourcesMax().text(name)));
        }
      }
    }
    return Optional.empty();
  }

  /** Describes the quota that is too small for the task alone. May be called by any thread. */
  Optional<String> tooSmall(String namespace, Requirements asked) {
    for (String name : asked.resources().amounts().keySet()) {
      for (String payer : payers(namespace, asked)) {
        Resources max = access.quota(payer).resourcesMax();
        if (max.get(name) > 0 && asked.resources().get(name) > max.get(name)) {
          return Optional.of(
              "it needs %s=%s, and the quota of namespace %s is %s"
                  .formatted(name, asked.resources().exact(name), payer, max.exact(name)));
        }
      }
    }
    return Optional.empty();
  }

  Optional<String> lacksSlot(String namespace, Requirements asked) {
    if (!asked.slot()) {
      return Optional.empty();
    }
    Optional<String> own = lacksSlot(namespace);
    return asked.nestedNamespace().isEmpty()
        ? own
        : own.or(() -> lacksSlot(asked.nestedNamespace()));
  }

  private Optional<String> lacksSlot(String namespace) {
    Usage now = usage(namespace);
    return storage(now)
        .or(() -> reached(now, now.tasks(), now.quota().tasksMax(), "running tasks"));
  }

  private static Optional<String> storage(Usage now) {
    return reached(now, now.storedBytes(), now.quota().storedBytesMax(), "stored bytes");
  }

  private static Optional<String> reached(Usage now, long used, long limit, String what) {
    return (limit == 0 || used < limit)
        ? Optional.empty()
        : Optional.of(
            "room in the quota of namespace "
                + now.namespace()
                + " ("
                + used
                + " of "
                + limit
                + " "
                + what
                + ")");
  }

  /**
   * Adds ({@code sign} 1) or removes (-1) a task's quota usage. A task of a job nested from another
   * namespace counts for both that namespace and the run's, so neither quota can be evaded.
   */
  void countTask(Run run, Requirements asked, int sign) {
    if (asked.slot()) {
      for (String payer : payers(namespaceOf(run), asked)) {
        tasks = ByName.counted(tasks, payer, sign);
        if (!asked.resources().isEmpty()) {
          Resources sum =
              resources.getOrDefault(payer, Resources.NONE).plus(asked.resources(), sign);
          resources = resources.with(payer, sum.isEmpty() ? null : sum);
        }
      }
    }
  }

  /** Counts a run that was submitted or restored. */
  public void runAdded(Run run) {
    runs = ByName.counted(runs, namespaceOf(run), 1);
    liveBytes = ByName.counted(liveBytes, namespaceOf(run), StoredOutput.bytesOf(run));
  }

  public void taskChanged(Run before, Run after, int task) {
    liveBytes =
        ByName.counted(
            liveBytes,
            namespaceOf(after),
            StoredOutput.bytesOf(after, task) - StoredOutput.bytesOf(before, task));
  }

  public void runEnded(Run run, LimitRules limits) {
    long bytes = StoredOutput.bytesOf(run);
    runs = ByName.counted(runs, namespaceOf(run), -1);
    liveBytes = ByName.counted(liveBytes, namespaceOf(run), -bytes);
    if (bytes > 0 && limits.enforcesQuotas()) {
      stored.add(namespaceOf(run), run.endedMs(), bytes);
    }
  }

  static String namespaceOf(Run run) {
    return FullName.namespace(run.spec().name());
  }
}
