package dev.signalbox.core.budget;

import dev.signalbox.core.job.FullName;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides how namespaces share the size and count limits of the replicated state. Subclasses keep
 * the behavior of older feature levels.
 */
public class LimitRules {
  /**
   * The usage by which {@link StateBudget#exceedsShared} decides whether a namespace is small
   * enough to be exempt from a cluster-wide limit. Older feature levels override this to exempt
   * none.
   */
  public long ownShare(long used) {
    return used;
  }

  /** Whether there is no room for the named object, of which the cluster has {@code count}. */
  public boolean isFull(StateBudget budget, String name, StateKind kind, int count, int max) {
    return budget.exceedsCount(name, kind, 1, max);
  }

  /** The datasets that may be evicted to make room for this one. */
  public Predicate<String> evictableFor(String dataset) {
    return FullName.sameNamespace(dataset);
  }

  /** Whether updating the dataset must also drop old updates to save memory. */
  public boolean trimsHistory(StateBudget budget, String dataset, long clusterBytes, long max) {
    return budget.bytes(FullName.namespace(dataset), StateKind.DATASETS) > max
        || !budget.fits(dataset, 1, StateBudget.Purpose.REQUEST);
  }

  /** The error if run notes exceed a total size limit, which only older feature levels have. */
  public Optional<String> notesProblem(String namespace, long ownBytes, long clusterBytes) {
    return Optional.empty();
  }

  /** The error if task state exceeds the cluster-wide limit of older feature levels. */
  public Optional<String> taskStateProblem(long clusterChars) {
    return Optional.empty();
  }

  /**
   * Whether a new request id (idempotency key) that the CLI generated is kept only briefly instead
   * of for a day. This saves room once the {@code count} of stored ids reaches half of {@code max}.
   */
  public boolean expiresEarly(int count, int max) {
    return count >= max / 2;
  }

  /** Whether request ids count against their namespace's budget. */
  public boolean chargesRequestIds() {
    return true;
  }

  /** Whether quotas and worker pools apply, and stored output is counted. */
  public boolean enforcesQuotas() {
    return true;
  }

  /** Whether live runs may go beyond a share that the growth of other namespaces has reduced. */
  public boolean protectsAdmittedWork() {
    return true;
  }
}
