package dev.signalbox.server.service.common;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Iterators;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.note.RunNote;
import dev.signalbox.core.retry.Repair;
import dev.signalbox.core.retry.Work;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.state.State;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.raft.search.NameFilter;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.TimeRange;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Finds a job's runs after a given run, to plan a retry or to tell whether a later run has made up
 * for a failure ({@link Repair}). It searches the run history, so it also works for runs recorded
 * by earlier releases.
 */
public final class LaterRuns {
  /** How many of a job's newest retries or backfill runs are searched for a repair. */
  private static final int RETRIES_MAX = 10_000;

  /** The search limit for runs other than retries and backfills, which can be very numerous. */
  private static final int OTHERS_MAX = 1_000;

  private static final int CACHED_MAX = 50_000;

  /** How many other retries of the same original run are loaded to plan a new one. */
  private static final int FAMILY_MAX = 100;

  private final RunHistory history;
  private final UnaryOperator<String> currentName;
  private final Supplier<State> state;
  private final Supplier<Cache<RunId, Work>> finished =
      Suppliers.memoize(
          () ->
              CacheBuilder.newBuilder()
                  .maximumWeight(CACHED_MAX)
                  .weigher((RunId _, Work work) -> 1 + work.effects().size() / 2)
                  .build());

  public LaterRuns(RunHistory history, Supplier<State> state) {
    this.state = state;
    this.history = history;
    this.currentName = job -> state.get().jobs().currentName(job);
  }

  /** The latest other runs in this run's tree of retries, oldest first. */
  public List<Run> family(Run run) {
    RunId first = run.id();
    for (RunId before = run.submission().origin().retried(); before != null; ) {
      first = before;
      before = find(before).map(Work::retried).orElse(null);
    }
    Set<RunId> family = new TreeSet<>(Set.of(first));
    for (RunId id : list(run.spec().name(), Cause.RETRY).tailSet(first, false)) {
      find(id).map(Work::retried).filter(family::contains).ifPresent(_ -> family.add(id));
    }
    family.remove(run.id());
    String job = currentName.apply(run.spec().name());
    return family.stream()
        .skip(Math.max(0, family.size() - FAMILY_MAX))
        .flatMap(id -> history.find(id).stream())
        .filter(other -> currentName.apply(other.spec().name()).equals(job))
        .filter(other -> other.submission().tickMs().equals(run.submission().tickMs()))
        .toList();
  }

  /** The last successful run for the same key whose file or time came later. */
  public Optional<RunId> newerSuccess(Run run) {
    Work own = Work.of(run);
    return Work.OF_NEW_DATA.stream()
        .flatMap(cause -> list(run.spec().name(), cause).tailSet(own.first(), false).stream())
        .sorted(Comparator.reverseOrder())
        .flatMap(id -> find(id).stream())
        .filter(other -> other.hasNewerDataThan(own))
        .map(Work::id)
        .findFirst();
  }

  private NavigableSet<RunId> list(String job, Cause cause) {
    RunFilter filter =
        RunFilter.of(
            new NameFilter(null, currentName.apply(job), ""), Set.of(cause), TimeRange.ALL);
    int limit = cause == Cause.RETRY || cause == Cause.BACKFILL ? RETRIES_MAX : OTHERS_MAX;
    return new TreeSet<>(history.list(filter, Long.MAX_VALUE, limit));
  }

  private Optional<Work> find(RunId id) {
    Work cached = finished.get().getIfPresent(id);
    if (cached != null) {
      return Optional.of(cached);
    }
    Optional<Work> loaded = history.find(id).map(Work::of);
    loaded.filter(work -> work.state().terminal()).ifPresent(work -> finished.get().put(id, work));
    return loaded;
  }

  /** The result caches each job's list of runs, so use it for one request only. */
  public Repairs repairs() {
    return new Repairs();
  }

  /** Determines whether a later run has completed what a failed run left undone. */
  public final class Repairs {
    private record Listing(String job, Set<Cause> causes) {}

    private final Map<Listing, NavigableSet<RunId>> candidates = new HashMap<>();

    private Repairs() {}

    /** Adds to the API message which later run, if any, has fixed or superseded this failed run. */
    public dev.signalbox.api.v1.Run addTo(dev.signalbox.api.v1.Run message, Work work) {
      if (!Repair.appliesTo(work)) {
        return message;
      }
      Repair repair = of(message.getName(), work);
      RunId later = repair.supersededBy();
      boolean unresolved = repair.unresolved();
      boolean open = state.get().failures().of(work.id().value()).isPresent();
      if (open || isRecorded(message, work)) {
        boolean underWay =
            later != null && find(later).filter(run -> !run.state().terminal()).isPresent();
        unresolved = (open && !underWay) || (unresolved && !repair.unreleased().isEmpty());
      }
      return message.toBuilder()
          .setRepairedBy(open ? "" : Objects.toString(repair.repairedBy(), ""))
          .setSupersededBy(unresolved && open ? "" : Objects.toString(later, ""))
          .addAllUnreleased(repair.unreleased())
          .setUnresolved(
              unresolved && state.get().notes().find(work.id(), RunNote.DISMISSED).isEmpty())
          .build();
    }

    /**
     * Whether the state would have the run, if it were unresolved. The history's search has limits.
     */
    private boolean isRecorded(dev.signalbox.api.v1.Run message, Work work) {
      return message.getJobVersion() > 0
          && state.get().levels().of(work.id()).has(Feature.FAILURES)
          && work.id().value() > state.get().failures().forgottenRun();
    }

    public Repair of(String job, Work work) {
      if (!Repair.appliesTo(work)) {
        return Repair.NONE;
      }
      NavigableSet<RunId> later =
          candidates.computeIfAbsent(new Listing(job, Repair.causes(work)), this::list);
      return Repair.of(
          work,
          Iterators.concat(
              Iterators.transform(
                  later.tailSet(work.id(), false).iterator(), id -> find(id).stream().iterator())));
    }

    private NavigableSet<RunId> list(Listing listing) {
      NavigableSet<RunId> ids = new TreeSet<>();
      listing.causes().forEach(cause -> ids.addAll(LaterRuns.this.list(listing.job(), cause)));
      return ids;
    }
  }
}
