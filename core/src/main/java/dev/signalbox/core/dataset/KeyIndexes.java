package dev.signalbox.core.dataset;

import dev.signalbox.core.collect.ByName;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lets decisions find the recent keys and the oldest ones, without reading all others. */
final class KeyIndexes {
  /** Sorts by its fields, in order. */
  record Entry(long rank, long tie, String name, String detail) implements Comparable<Entry> {
    @Override
    public int compareTo(Entry other) {
      int order =
          rank != other.rank ? Long.compare(rank, other.rank) : Long.compare(tie, other.tie);
      order = order != 0 ? order : name.compareTo(other.name);
      return order != 0 ? order : detail.compareTo(other.detail);
    }
  }

  /** The sorted entries of each job or dataset. */
  static final class Index<T> {
    private final Function<T, Optional<Entry>> entryOf;
    private volatile ByName<NavigableSet<Entry>> byOwner = ByName.empty();

    Index(Function<T, Optional<Entry>> entryOf) {
      this.entryOf = entryOf;
    }

    // Only one thread writes. The field is volatile for largest().
    @SuppressWarnings("NonAtomicVolatileUpdate")
    private void change(String owner, @Nullable T before, @Nullable T after) {
      Optional<Entry> old = Optional.ofNullable(before).flatMap(entryOf);
      Optional<Entry> next = Optional.ofNullable(after).flatMap(entryOf);
      if (!old.equals(next)) {
        NavigableSet<Entry> own = byOwner.getOrDefault(owner, new TreeSet<>());
        boolean wasEmpty = own.isEmpty();
        old.ifPresent(own::remove);
        next.ifPresent(own::add);
        if (wasEmpty || own.isEmpty()) {
          byOwner = byOwner.with(owner, own.isEmpty() ? null : own);
        }
      }
    }

    NavigableSet<Entry> of(String owner) {
      return byOwner.getOrDefault(owner, Collections.emptyNavigableSet());
    }

    /** The names of the entries that have at least this rank. */
    Stream<String> from(String owner, long rank) {
      NavigableSet<Entry> own = of(owner);
      return Stream.iterate(
              own.isEmpty() ? null : own.ceiling(new Entry(rank, Long.MIN_VALUE, "", "")),
              each -> each != null,
              own::higher)
          .map(Entry::name);
    }

    Stream<String> owners() {
      return byOwner.names();
    }

    /** Any thread may call this, but may miss the latest changes. */
    int largest() {
      return byOwner.after("").stream().mapToInt(NavigableSet::size).max().orElse(0);
    }
  }

  /** A dataset's shares that have keys, by their last update. The detail is the writer. */
  final Index<Parts> sharesByAge =
      new Index<>(
          share ->
              Optional.of(new Entry(share.version(), 0, share.key(), share.job()))
                  .filter(_ -> !share.key().isEmpty()));

  /** The shares that a job has written, by dataset. The detail is the key. */
  final Index<Parts> sharesByJob =
      new Index<>(
          share ->
              Optional.of(new Entry(0, 0, share.dataset(), share.key()))
                  .filter(_ -> !share.job().isEmpty()));

  /** A job's keys, by their last run. */
  final Index<Parts> runsByAge =
      new Index<>(
          runs -> Optional.of(new Entry(runs.version(), runs.log().endMs(), runs.key(), "")));

  /** A job's keys that a write of a window can outdate, by the end of the latest such window. */
  final Index<Parts> runsByEnd =
      new Index<>(
          runs ->
              runs.log().chunks().isEmpty()
                  ? entry(isCurrent(runs.whole()), Long.MAX_VALUE, runs.key())
                  : entry(true, runs.log().endMs(), runs.key()));

  /**
   * A job's keys that a write without a window can outdate. Those of rank 1 have a current run
   * without a window. Those of rank 0 have a current newest window, which only a snapshot affects.
   */
  final Index<Parts> currentRuns =
      new Index<>(
          runs ->
              isCurrent(runs.whole())
                  ? entry(true, 1, runs.key())
                  : entry(runs.log().isNewestCurrent(), 0, runs.key()));

  /** A job's keys without pending updates, by the end of their last triggered window. */
  final Index<Inbox> idleInboxes =
      new Index<>(
          inbox ->
              entry(
                  inbox.size() == 0 && !inbox.isEmpty(),
                  inbox.runs().windows().endBeforeMs(Long.MAX_VALUE),
                  inbox.key()));

  private static boolean isCurrent(@Nullable Part part) {
    return part != null && !part.outdated();
  }

  private static Optional<Entry> entry(boolean present, long rank, String key) {
    return present ? Optional.of(new Entry(rank, 0, key, "")) : Optional.empty();
  }

  void change(Parts parts, @Nullable Parts before, boolean removed) {
    Parts after = removed ? null : parts;
    if (!parts.dataset().isEmpty()) {
      sharesByAge.change(parts.dataset(), before, after);
      sharesByJob.change(parts.job(), before, after);
    } else if (!parts.key().isEmpty()) {
      runsByAge.change(parts.job(), before, after);
      runsByEnd.change(parts.job(), before, after);
      currentRuns.change(parts.job(), before, after);
    }
  }

  void change(Inbox before, Inbox after) {
    if (!before.key().isEmpty()) {
      idleInboxes.change(before.name(), before, after);
    }
  }

  /** The datasets of which the job has written a share. */
  Stream<String> writtenBy(String job) {
    NavigableSet<Entry> own = sharesByJob.of(job);
    return Stream.iterate(
            own.isEmpty() ? null : own.first(),
            each -> each != null,
            each -> own.ceiling(new Entry(0, 0, each.name() + " ", "")))
        .map(Entry::name);
  }
}
