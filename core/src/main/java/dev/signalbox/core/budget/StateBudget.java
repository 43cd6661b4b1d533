package dev.signalbox.core.budget;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.text.ByteSizes;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * Tracks each namespace's memory in the replicated state, and how much more it may add.
 *
 * <p>A namespace may use four fifths of what the others leave of the cluster's budget, so one
 * namespace can use most of it but never all. The figures are derived from the state, and are the
 * same after a restore. Other threads may read them, but may miss the latest change.
 */
public final class StateBudget {
  /**
   * The pseudo-namespace that is charged for memory that no namespace owns: the cluster's settings,
   * and request ids recorded before budgets existed.
   */
  public static final String CLUSTER = "";

  /** At this share of its limit, a namespace gets a warning. */
  private static final int WARNING_PERCENT = 75;

  private static final long PROGRESS_BYTES_MIN = 1 << 20;
  private static final int KINDS = StateKind.values().length;

  /** The memory limits in the replicated state. A limit of 0 means unlimited. */
  public interface Limits {
    long clusterBytes();

    long policyBytes(String namespace);

    /** The size of the cluster's own records, such as alerts. */
    long overheadBytes();

    LimitRules rules();
  }

  /**
   * Why memory is requested, with the percentage of the limit that it may reach. Later stages may
   * exceed the limit by more, so that a full namespace can still finish its runs and consume its
   * pending dataset updates.
   */
  public enum Purpose {
    /** A client's request adds an object, such as a job or run. */
    REQUEST(100),
    /** An existing object grows, or a task that will store new state is about to start. */
    GROWTH(104),
    /** A dataset update is queued for a triggered job, with its window but not its fields. */
    PENDING(106),
    /** A schedule, backfill or trigger creates a run. */
    RUN(108),
    /** A live run makes progress. */
    PROGRESS(112);

    private final int percent;

    Purpose(int percent) {
      this.percent = percent;
    }
  }

  private static final class Account {
    final long[] bytes = new long[KINDS];
    final long[] counts = new long[KINDS];
    long totalBytes;

    void add(StateKind kind, long addedBytes, long addedCount) {
      bytes[kind.ordinal()] += addedBytes;
      counts[kind.ordinal()] += addedCount;
      totalBytes += addedBytes;
    }
  }

  private final NavigableMap<String, Account> accounts = new ConcurrentSkipListMap<>();
  private final Account all = new Account();
  private final Account empty = new Account();
  private final Optional<Limits> limits;

  public StateBudget(Limits limits) {
    this.limits = Optional.of(limits);
  }

  /** Creates a budget that tracks usage without enforcing limits. */
  public StateBudget() {
    this.limits = Optional.empty();
  }

  /** Records a change of the job, dataset or other object with this full name. */
  public void charge(String fullName, StateKind kind, long bytes, long count) {
    if (bytes != 0 || count != 0) {
      chargeNamespace(FullName.namespace(fullName), kind, bytes, count);
    }
  }

  public void chargeNamespace(String namespace, StateKind kind, long bytes, long count) {
    Account account = accounts.computeIfAbsent(namespace, _ -> new Account());
    account.add(kind, bytes, count);
    all.add(kind, bytes, count);
    if (account.totalBytes == 0 && Arrays.equals(account.counts, empty.counts)) {
      accounts.remove(namespace);
    }
  }

  /** The namespaces that use any state, sorted. */
  public Set<String> namespaces() {
    return Collections.unmodifiableSet(accounts.tailMap(CLUSTER, false).keySet());
  }

  public long bytes(String namespace) {
    return of(namespace).totalBytes;
  }

  public long bytes(String namespace, StateKind kind) {
    return of(namespace).bytes[kind.ordinal()];
  }

  public long count(String namespace, StateKind kind) {
    return of(namespace).counts[kind.ordinal()];
  }

  public long clusterBytes(StateKind kind) {
    return all.bytes[kind.ordinal()];
  }

  public long clusterBytes() {
    return all.totalBytes + limits.map(Limits::overheadBytes).orElse(0L);
  }

  /** The cluster's limit; 0 until a server reports its heap size (since feature level 5). */
  public long clusterLimitBytes() {
    return limits.map(Limits::clusterBytes).orElse(0L);
  }

  /** The namespace's current limit, which is at least 1; 0 if there is none. */
  public long limitBytes(String namespace) {
    long policyBytes = limits.map(each -> each.policyBytes(namespace)).orElse(0L);
    if (clusterLimitBytes() == 0) {
      return policyBytes;
    }
    long shareBytes = shareBytes(namespace);
    return policyBytes == 0 ? shareBytes : Math.min(policyBytes, shareBytes);
  }

  private long shareBytes(String namespace) {
    long othersBytes = clusterBytes() - bytes(namespace);
    return Math.max(1, (clusterLimitBytes() - othersBytes) / 5 * 4);
  }

  public boolean isNearlyFull(String namespace) {
    long limitBytes = limitBytes(namespace);
    return limitBytes > 0 && bytes(namespace) * 100 >= limitBytes * WARNING_PERCENT;
  }

  /** Whether the namespace of {@code fullName} has room. Adding nothing always fits. */
  public boolean fits(String fullName, long addedBytes, Purpose purpose) {
    if (addedBytes <= 0) {
      return true;
    }
    String namespace = FullName.namespace(fullName);
    long limitBytes = limitBytes(namespace);
    long afterBytes = bytes(namespace) + addedBytes;
    if (limitBytes == 0 || afterBytes * 100 <= limitBytes * purpose.percent) {
      return true;
    }
    if (purpose != Purpose.PROGRESS) {
      return false;
    }
    // A few percent of a small limit would not hold one task's outputs.
    return (afterBytes <= limitBytes + PROGRESS_BYTES_MIN
            && (clusterLimitBytes() == 0 || afterBytes <= shareBytes(namespace)))
        || fitsAlone(namespace, addedBytes);
  }

  /**
   * Whether progress would fit if the other namespaces had stored nothing, and the cluster has room
   * for it. Their growth shrinks a namespace's share, which must not fail its admitted work.
   */
  private boolean fitsAlone(String namespace, long addedBytes) {
    if (clusterLimitBytes() == 0 || !limits.orElseThrow().rules().protectsAdmittedWork()) {
      return false;
    }
    long policyBytes = limits.orElseThrow().policyBytes(namespace);
    long aloneBytes = clusterLimitBytes() / 5 * 4;
    long ownMax =
        (policyBytes == 0 ? aloneBytes : Math.min(policyBytes, aloneBytes))
            * Purpose.PROGRESS.percent
            / 100;
    // The largest user stops first, which leaves room for the runs of the others.
    int percent =
        2 * bytes(namespace) > clusterBytes() ? Purpose.REQUEST.percent : Purpose.GROWTH.percent;
    return bytes(namespace) + addedBytes
            <= Math.max(ownMax, Math.min(policyBytes + PROGRESS_BYTES_MIN, aloneBytes))
        && (clusterBytes() + addedBytes) * 100 <= clusterLimitBytes() * percent;
  }

  /** The error message with its code, unless the addition {@link #fits}. */
  public Optional<String> rejection(String fullName, long addedBytes, Purpose purpose) {
    return fits(fullName, addedBytes, purpose)
        ? Optional.empty()
        : Optional.of(
            ErrorCode.STATE_BUDGET_FULL.message(
                "there is no %s, for %s more. To see what to delete, run: signalbox namespace usage %s"
                    .formatted(
                        room(FullName.namespace(fullName)),
                        ByteSizes.text(addedBytes),
                        FullName.namespace(fullName))));
  }

  /** The error if a new run does not fit. It is retryable if the run fits once live runs end. */
  public Optional<String> rejectionOfRun(String job, long addedBytes) {
    long liveBytes = bytes(FullName.namespace(job), StateKind.RUNS);
    boolean temporary = fits(job, addedBytes - liveBytes, Purpose.REQUEST);
    return rejection(job, addedBytes, Purpose.REQUEST)
        .map(
            why ->
                temporary
                    ? ErrorCode.LIVE_RUN_LIMIT.message(ErrorCode.STATE_BUDGET_FULL.textOf(why))
                    : why);
  }

  /** Describes an exhausted budget, as a phrase to follow "waits for" or "there is no". */
  public String room(String namespace) {
    return "room in the state budget of namespace " + namespace + " (" + summary(namespace) + ")";
  }

  /** For example "120 MiB of 170 MiB used, mostly by task state". */
  public String summary(String namespace) {
    StateKind largest =
        Stream.of(StateKind.values())
            .max(Comparator.comparingLong(kind -> bytes(namespace, kind)))
            .orElseThrow();
    return ByteSizes.text(bytes(namespace))
        + " of "
        + ByteSizes.text(limitBytes(namespace))
        + " used"
        + (bytes(namespace) == 0 ? "" : ", mostly by " + largest.description());
  }

  /** Whether more objects in the namespace of {@code fullName} exceed a cluster-wide limit. */
  public boolean exceedsCount(String fullName, StateKind kind, long added, long countMax) {
    long own = count(FullName.namespace(fullName), kind);
    return added > 0 && exceedsShared(own + added, all.counts[kind.ordinal()] + added, countMax);
  }

  /**
   * Checks a shared limit. A namespace that uses at most a tenth of it is exempt, so that one
   * namespace cannot lock out the others. Twice the limit is a hard cap for all.
   */
  public static boolean exceedsShared(long own, long total, long max) {
    return total > max && (own > max / 10 || total > 2 * max);
  }

  private Account of(String namespace) {
    return accounts.getOrDefault(namespace, empty);
  }
}
