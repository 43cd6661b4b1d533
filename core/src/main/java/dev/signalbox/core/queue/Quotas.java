package dev.signalbox.core.queue;

import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Run;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What each namespace uses, and whether its policy leaves room for more. */
public final class Quotas {
  /** A namespace's usage at one moment, with its limits. */
  public record Usage(String namespace, int tasks, int runs, long storedBytes, Quota quota) {}

  private final Map<String, Long> tasks = new TreeMap<>();
  private final Map<String, Long> runs = new TreeMap<>();
  private final Map<String, Long> liveBytes = new TreeMap<>();
  private final StoredOutput stored = new StoredOutput();
  private volatile WorkerAccess access = WorkerAccess.OPEN;

  /** Called when either has changed. */
  public void configure(AuthState auth, FeatureLevel level) {
    access = level.has(Feature.QUOTAS) ? new WorkerAccess(auth) : WorkerAccess.OPEN;
  }

  /** May be called by any thread. */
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
        access.quota(namespace));
  }

  /** Of the namespaces that use something or have their own quota, by name. */
  public List<Usage> all() {
    return Stream.of(
            tasks.keySet(), runs.keySet(), stored.namespaces(), access.namespacesWithQuota())
        .flatMap(Collection::stream)
        .distinct()
        .sorted()
        .map(this::usage)
        .toList();
  }

  public boolean limitsRunsOf(Run run) {
    return access.quota(namespaceOf(run)).runsMax() > 0;
  }

  /** What a new run of the job would have to wait for. */
  public Optional<String> lacksForRun(String job) {
    Usage now = usage(FullName.namespace(job));
    return reached(now, now.runs(), now.quota().runsMax(), "live runs").or(() -> storage(now));
  }

  /** The same for a run that takes the place of a live run. */
  public Optional<String> lacksForReplacement(String job) {
    return storage(usage(FullName.namespace(job)));
  }

  /** What a task waits for. One that takes no slot never does. */
  public Optional<String> lacksForTask(Run run, int task) {
    return lacksForTask(namespaceOf(run), Requirements.of(run, task));
  }

  Optional<String> lacksForTask(String namespace, Requirements asked) {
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

  /** A task of a nested job counts for both namespaces, so neither limit can be evaded. */
  void countTask(Run run, Requirements asked, int sign) {
    if (asked.slot()) {
      count(tasks, namespaceOf(run), sign);
      if (!asked.nestedNamespace().isEmpty()) {
        count(tasks, asked.nestedNamespace(), sign);
      }
    }
  }

  /** The run was submitted or restored. */
  public void runAdded(Run run) {
    count(runs, namespaceOf(run), 1);
    count(liveBytes, namespaceOf(run), StoredOutput.bytesOf(run));
  }

  public void taskChanged(Run before, Run after, int task) {
    count(
        liveBytes,
        namespaceOf(after),
        StoredOutput.bytesOf(after.task(task)) - StoredOutput.bytesOf(before.task(task)));
  }

  public void runEnded(Run run, FeatureLevel level) {
    long bytes = StoredOutput.bytesOf(run);
    count(runs, namespaceOf(run), -1);
    count(liveBytes, namespaceOf(run), -bytes);
    if (bytes > 0 && level.has(Feature.QUOTAS)) {
      stored.add(namespaceOf(run), run.endedMs(), bytes);
    }
  }

  static String namespaceOf(Run run) {
    return FullName.namespace(run.spec().name());
  }

  private static void count(Map<String, Long> counts, String namespace, long change) {
    if (change != 0 && counts.merge(namespace, change, Long::sum) == 0) {
      counts.remove(namespace);
    }
  }
}
