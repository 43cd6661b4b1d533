package dev.signalbox.core.dataset;

import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.collect.SortedTree;
import dev.signalbox.core.schedule.DataWindow;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds {@link Parts} by dataset or by job. One thread changes it, and any may read it. */
public final class PartIndex {
  /** A key's share, by the time from its first window to its last. */
  private record Span(DataWindow window, String key, String job) {}

  private static final Comparator<Parts> ORDER =
      Comparator.comparing(Parts::name).thenComparing(Parts::key).thenComparing(Parts::job);
  private static final WindowIndex<Span> NO_SPANS =
      WindowIndex.empty(Span::window, Comparator.comparing(Span::key).thenComparing(Span::job));

  private volatile SortedTree<Parts> ofDatasets = SortedTree.empty(ORDER);
  private volatile SortedTree<Parts> ofJobs = SortedTree.empty(ORDER);
  private volatile SortedTree<Parts> outdated = SortedTree.empty(ORDER);
  private volatile ByName<Integer> keyed = ByName.empty();
  private volatile ByName<WindowIndex<Span>> spans = ByName.empty();

  /** Takes constant time, because all indexes are immutable. */
  PartIndex copy() {
    PartIndex copy = new PartIndex();
    copy.ofDatasets = ofDatasets;
    copy.ofJobs = ofJobs;
    copy.outdated = outdated;
    copy.keyed = keyed;
    copy.spans = spans;
    return copy;
  }

  public Optional<Parts> whole(String dataset) {
    return share(dataset, "", "");
  }

  public Optional<Parts> share(String dataset, String key, String job) {
    return ofDatasets.find(Parts.empty(dataset, key, job));
  }

  /** The shares of all writers, sorted by key. */
  public Stream<Parts> shares(String dataset) {
    return named(ofDatasets, dataset, "").filter(PartIndex::isShare);
  }

  /** The shares with this key, and those without one, which count for every key. */
  public Stream<Parts> shares(String dataset, String key) {
    return Stream.concat(
        named(ofDatasets, dataset, key).takeWhile(each -> each.key().equals(key)),
        named(ofDatasets, dataset, "")
            .takeWhile(each -> each.key().isEmpty())
            .filter(PartIndex::isShare));
  }

  private static boolean isShare(Parts parts) {
    return !parts.key().isEmpty() || !parts.job().isEmpty();
  }

  /** What a reader of this key sees. The empty key reads all keys. */
  public List<Parts> seenBy(String dataset, String key) {
    return (key.isEmpty() || !isKeyed(dataset) ? whole(dataset).stream() : shares(dataset, key))
        .toList();
  }

  public boolean isKeyed(String dataset) {
    return keyed.get(dataset) != null;
  }

  boolean hasKey(String dataset, String key) {
    return named(ofDatasets, dataset, key).limit(1).anyMatch(each -> each.key().equals(key));
  }

  public Stream<String> keys(String dataset) {
    return shares(dataset).map(Parts::key).filter(key -> !key.isEmpty()).distinct();
  }

  /** The keys that have been written for a time in this window. */
  public Stream<String> keys(String dataset, DataWindow window) {
    return spans
        .getOrDefault(dataset, NO_SPANS)
        .near(window.range(1))
        .flatMap(span -> share(dataset, span.key(), span.job()).stream())
        .filter(each -> each.coverage().overlaps(window))
        .map(Parts::key)
        .sorted();
  }

  public long bytes(String dataset) {
    return Stream.concat(whole(dataset).stream(), shares(dataset))
        .mapToLong(DatasetSizes::of)
        .sum();
  }

  /** The number of the dataset's shares that have a key. */
  int keyedCount(String dataset) {
    return keyed.getOrDefault(dataset, 0);
  }

  public Parts runs(String job, String key) {
    Parts none = Parts.empty("", key, job);
    return ofJobs.find(none).orElse(none);
  }

  public Stream<Parts> runs(String job) {
    return named(ofJobs, job, "");
  }

  /** The job's runs, for those keys that have outdated ones. */
  public Stream<Parts> outdatedRuns(String job) {
    return named(outdated, job, "");
  }

  /** The parts of a dataset or job, from a key on. */
  private static Stream<Parts> named(SortedTree<Parts> all, String name, String fromKey) {
    Parts first = Parts.empty(name, fromKey, "");
    return all.from(each -> ORDER.compare(each, first) < 0)
        .takeWhile(each -> each.name().equals(name));
  }

  Stream<Parts> all() {
    return Stream.concat(ofDatasets.stream(), ofJobs.stream());
  }

  boolean isEmpty() {
    return ofDatasets.size() == 0 && ofJobs.size() == 0;
  }

  /** Returns the record that this one replaces. */
  // Only one thread writes. The fields are volatile for the readers.
  @SuppressWarnings("NonAtomicVolatileUpdate")
  @Nullable Parts change(Parts parts, boolean removed) {
    if (parts.dataset().isEmpty()) {
      Parts before = ofJobs.find(parts).orElse(null);
      outdated = (removed || !parts.isOutdated()) ? outdated.without(parts) : outdated.with(parts);
      ofJobs = removed ? ofJobs.without(parts) : ofJobs.with(parts);
      return before;
    }
    Optional<Parts> before = ofDatasets.find(parts);
    ofDatasets = removed ? ofDatasets.without(parts) : ofDatasets.with(parts);
    if (!parts.key().isEmpty()) {
      String dataset = parts.dataset();
      int count = keyedCount(dataset) + (removed ? 0 : 1) - (before.isEmpty() ? 0 : 1);
      keyed = keyed.with(dataset, count == 0 ? null : count);
      WindowIndex<Span> own = spans.getOrDefault(dataset, NO_SPANS);
      own = before.flatMap(PartIndex::span).map(own::without).orElse(own);
      own = span(parts).filter(_ -> !removed).map(own::with).orElse(own);
      spans = spans.with(dataset, count == 0 ? null : own);
    }
    return before.orElse(null);
  }

  /** Removes all of the dataset's shares, and returns them. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // As above.
  List<Parts> removeShares(String dataset) {
    List<Parts> all = shares(dataset).toList();
    all.forEach(share -> ofDatasets = ofDatasets.without(share));
    keyed = keyed.with(dataset, null);
    spans = spans.with(dataset, null);
    return all;
  }

  private static Optional<Span> span(Parts share) {
    return share.coverage().span().map(window -> new Span(window, share.key(), share.job()));
  }
}
