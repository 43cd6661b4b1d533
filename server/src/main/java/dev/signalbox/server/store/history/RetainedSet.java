package dev.signalbox.server.store.history;

import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.registry.JobRetention;
import dev.signalbox.core.retry.Work;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.server.raft.replica.Archive;
import dev.signalbox.server.raft.search.NameFilter;
import dev.signalbox.server.raft.search.NewestRuns;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.raft.search.RunSet;
import dev.signalbox.server.raft.search.TimeRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A snapshot of the runs that their jobs keep ({@link KeptRuns}), and of the files that they need.
 */
final class RetainedSet {
  static final RetainedSet NONE = new RetainedSet(Map.of());

  private final Map<Long, Needs> runs;

  /** What a retained run depends on. {@code sources} are the runs whose task results it reused. */
  private record Needs(
      Work work, long endedMs, Set<Long> sources, Set<String> assets, Set<Blob> blobs) {
    static Needs of(Run run) {
      Set<Long> sources = new HashSet<>();
      for (int task = 0; task < run.tasks().size(); task++) {
        Reuse.resultOf(run, task).map(Reuse.Result::run).ifPresent(id -> sources.add(id.value()));
      }
      Set<String> assets = new HashSet<>();
      Assets.forEach(run.spec(), each -> assets.add(each.id()));
      Set<Blob> blobs = new HashSet<>();
      Artifacts.forEachBlob(run, blobs::add);
      return new Needs(
          Work.of(run), run.endedMs(), Set.copyOf(sources), Set.copyOf(assets), Set.copyOf(blobs));
    }
  }

  private RetainedSet(Map<Long, Needs> runs) {
    this.runs = runs;
  }

  /**
   * Recomputes the set, loading only new runs. Runs before {@code beforeMs} are about to expire.
   */
  RetainedSet next(Archive archive, List<KeptRuns> jobs, long beforeMs, long nowMs) {
    if (jobs.isEmpty()) {
      return NONE;
    }
    var next = new Selection(archive, archive.snapshot());
    for (KeptRuns job : jobs) {
      next.addLatest(job, nowMs);
      next.addFailures(job, beforeMs);
    }
    // No recursion is needed: a reused result refers directly to the run that produced it.
    for (Needs needs : List.copyOf(next.selected.values())) {
      needs.sources().forEach(next::add);
    }
    return new RetainedSet(next.selected);
  }

  private final class Selection {
    private final Archive archive;
    private final RunSet finished;
    private final Map<Long, Needs> selected = new HashMap<>();

    Selection(Archive archive, RunSet finished) {
      this.archive = archive;
      this.finished = finished;
    }

    void addLatest(KeptRuns job, long nowMs) {
      JobRetention retention = job.retention();
      if (!retention.isNone()) {
        newest(job, RunFilter::ofJob, retention.runs()).stream()
            .filter(row -> retention.ageMs() == 0 || row.endedMs() >= nowMs - retention.ageMs())
            .forEach(row -> add(row.id()));
      }
    }

    /**
     * Adds the failed runs, and the runs that a late retry consults: the other retries of the same
     * run, whose work it must not repeat, and the last success with newer data, of which it warns.
     */
    void addFailures(KeptRuns job, long beforeMs) {
      List<Work> failed = job.failures().stream().flatMap(id -> add(id).stream()).toList();
      if (failed.isEmpty()) {
        return;
      }
      failed.forEach(work -> work.family().forEach(id -> add(id.value())));
      Set<RunId> originals = failed.stream().map(Work::first).collect(Collectors.toSet());
      long oldest = Collections.min(originals).value();
      expiring(job, Set.of(), Set.of(Cause.RETRY), beforeMs)
          .takeWhile(id -> id > oldest)
          .flatMap(id -> load(id).stream())
          .filter(retry -> originals.contains(retry.work().first()))
          .forEach(this::keep);
      Map<Long, List<Work>> byKey =
          failed.stream()
              .collect(
                  Collectors.groupingBy(
                      work -> work.purpose().key(),
                      HashMap::new,
                      Collectors.toCollection(ArrayList::new)));
      Iterator<Long> successes =
          expiring(job, Set.of(RunState.SUCCEEDED), Set.copyOf(Work.OF_NEW_DATA), beforeMs)
              .takeWhile(id -> id > oldest)
              .iterator();
      while (!byKey.isEmpty() && successes.hasNext()) {
        load(successes.next()).filter(run -> removeOlder(byKey, run.work())).ifPresent(this::keep);
      }
    }

    /** Returns whether the success has newer data than any of the failures. */
    private static boolean removeOlder(Map<Long, List<Work>> byKey, Work success) {
      List<Work> same = byKey.get(success.purpose().key());
      boolean any = same != null && same.removeIf(success::hasNewerDataThan);
      byKey.remove(success.purpose().key(), List.of());
      return any;
    }

    /** The runs that expire now or are already retained, newest first. */
    private Stream<Long> expiring(
        KeptRuns job, Set<RunState> states, Set<Cause> causes, long beforeMs) {
      var ended = new TimeRange(Long.MIN_VALUE, beforeMs);
      var filter =
          new RunFilter(NameFilter.ANY, states, causes, "", 0, "", TimeRange.ALL, ended, false);
      return newest(job, filter::withName, JobRetention.RUNS_MAX).stream().map(RunRow::id);
    }

    private List<RunRow> newest(KeptRuns job, Function<String, RunFilter> byName, int limit) {
      NewestRuns latest = new NewestRuns(Long.MAX_VALUE, limit);
      job.names().forEach(name -> finished.collect(byName.apply(name), latest));
      return latest.rows();
    }

    private Optional<Work> add(long id) {
      Optional<Needs> found = load(id);
      found.ifPresent(this::keep);
      return found.map(Needs::work);
    }

    private void keep(Needs run) {
      selected.put(run.work().id().value(), run);
    }

    private Optional<Needs> load(long id) {
      return Optional.ofNullable(selected.getOrDefault(id, runs.get(id)))
          .or(
              () ->
                  archive
                      .find(new RunId(id))
                      .map(run -> Needs.of(run.withAssets(archive::findAssets))));
    }
  }

  boolean contains(long id) {
    return runs.containsKey(id);
  }

  Stream<Long> endedBefore(long ms) {
    return runs.entrySet().stream()
        .filter(run -> run.getValue().endedMs() < ms)
        .map(Map.Entry::getKey);
  }

  Set<String> assets() {
    return runs.values().stream().flatMap(run -> run.assets().stream()).collect(Collectors.toSet());
  }

  Set<Blob> blobs() {
    return runs.values().stream().flatMap(run -> run.blobs().stream()).collect(Collectors.toSet());
  }
}
