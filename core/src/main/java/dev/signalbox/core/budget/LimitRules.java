package dev.signalbox.core.budget;

import dev.signalbox.core.job.FullName;
import java.util.Optional;
import java.util.function.Predicate;

/** How namespaces share the limits of the state. */
public class LimitRules {
  /** The usage to pass to {@link StateBudget#exceedsShared} for a namespace. */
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

  /**
   * The error if the values that tasks store between runs exceed a cluster-wide limit, which only
   * older feature levels have.
   */
  public Optional<String> taskStateProblem(long clusterChars) {
    return Optional.empty();
  }

  /** Whether a new request id of the CLI expires early, given the number of stored ids. */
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
}
