package dev.signalbox.server.raft.replica;

import dev.signalbox.core.job.Assets;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.state.State;
import dev.signalbox.server.raft.search.RunSearch;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** The runs in this server's state and archive. */
record LocalHistory(ReplicatedState replica, Archive archive) implements RunHistory {
  @Override
  public Optional<Run> find(RunId run) {
    // The run may be moving from the state to the archive, so wait for the lock and look again.
    return replica
        .live(run)
        .or(() -> archive.find(run))
        .or(() -> replica.read(state -> state.run(run)))
        .or(() -> archive.find(run));
  }

  @Override
  public Run withAssets(Run run) {
    return Assets.areWhole(run.spec())
        ? run
        : run.withAssets(replica.jobs().knownAssets(run.spec())).withAssets(archive::findAssets);
  }

  @Override
  public List<RunId> ids(long beforeId, int limit) {
    // Live runs first, so that a run that ends in between is found twice instead of not at all.
    TreeSet<RunId> found = new TreeSet<>(Comparator.reverseOrder());
    var live = replica.state().runs().headMap(beforeId, false).descendingMap().values();
    live.stream().limit(limit).forEach(run -> found.add(run.id()));
    found.addAll(archive.ids(beforeId, limit));
    return found.stream().limit(limit).toList();
  }

  @Override
  public boolean isComplete() {
    return !archive.lacksRuns();
  }

  @Override
  public RunSearch search() {
    return new RunSearch(
        replica.state().runs(),
        replica.state().runIdsByJob(),
        () -> {
          // Takes the state's lock only to wait for the log entry being applied: a run that it ends
          // is briefly in neither the state nor the archive.
          replica.read(State::index);
          return archive.snapshot();
        });
  }
}
