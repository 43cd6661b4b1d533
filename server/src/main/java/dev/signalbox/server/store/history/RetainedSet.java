package dev.signalbox.server.store.history;

import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.registry.JobRetention;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.raft.replica.Archive;
import dev.signalbox.server.raft.search.NewestRuns;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A snapshot of the runs protected by per-job retention, and of the files that they need. */
final class RetainedSet {
  static final RetainedSet NONE = new RetainedSet(Map.of());

  private final Map<Long, Needs> runs;

  /** What a retained run depends on. {@code sources} are the runs whose task results it reused. */
  private record Needs(long endedMs, Set<Long> sources, Set<String> assets, Set<Blob> blobs) {
    static Needs of(Run run) {
      Set<Long> sources = new HashSet<>();
      for (int task = 0; task < run.tasks().size(); task++) {
        Reuse.resultOf(run, task).map(Reuse.Result::run).ifPresent(id -> sources.add(id.value()));
      }
      Set<String> assets = new HashSet<>();
      Assets.forEach(run.spec(), each -> assets.add(each.id()));
      Set<Blob> blobs = new HashSet<>();
      Artifacts.forEachBlob(run, blobs::add);
      return new Needs(run.endedMs(), Set.copyOf(sources), Set.copyOf(assets), Set.copyOf(blobs));
    }
  }

  private RetainedSet(Map<Long, Needs> runs) {
    this.runs = runs;
  }

  /** Recomputes the set from the settings by full job name, loading only new runs. */
  RetainedSet next(Archive archive, Map<String, JobRetention> jobs, long nowMs) {
    if (jobs.isEmpty()) {
      return NONE;
    }
    RunSet finished = archive.snapshot();
    Map<Long, Needs> selected = new HashMap<>();
    jobs.forEach(
        (job, retention) -> {
          NewestRuns latest = new NewestRuns(Long.MAX_VALUE, retention.runs());
          finished.collect(RunFilter.ofJob(job), latest);
          latest.rows().stream()
              .filter(row -> retention.ageMs() == 0 || row.endedMs() >= nowMs - retention.ageMs())
              .forEach(row -> select(archive, row.id(), selected));
        });
    // No recursion is needed: a reused result refers directly to the run that produced it.
    for (Needs needs : List.copyOf(selected.values())) {
      needs.sources().forEach(id -> select(archive, id, selected));
    }
    return new RetainedSet(selected);
  }

  private void select(Archive archive, long id, Map<Long, Needs> selected) {
    Optional.ofNullable(runs.get(id))
        .or(
            () ->
                archive
                    .find(new RunId(id))
                    .map(run -> Needs.of(run.withAssets(archive::findAssets))))
        .ifPresent(needs -> selected.put(id, needs));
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
