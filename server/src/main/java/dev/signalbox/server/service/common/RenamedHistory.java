package dev.signalbox.server.service.common;

import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.raft.search.RunSearch;
import dev.signalbox.server.raft.search.RunTally;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** A history in which a job also has the runs of its former names. Runs keep their own names. */
public record RenamedHistory(RunHistory stored, Supplier<JobRegistry> jobs) implements RunHistory {
  @Override
  public List<RunId> list(RunFilter filter, long beforeId, int limit) {
    List<RunFilter> filters = byName(filter);
    return filters.size() == 1
        ? stored.list(filter, beforeId, limit)
        : filters.stream()
            .flatMap(each -> stored.list(each, beforeId, limit).stream())
            .sorted(Comparator.reverseOrder())
            .limit(limit)
            .toList();
  }

  @Override
  public boolean count(RunFilter filter, RunTally into) {
    boolean complete = true;
    for (RunFilter each : byName(filter)) {
      complete &= stored.count(each, into);
    }
    return complete;
  }

  @Override
  public boolean matches(RunFilter filter, RunRow run) {
    return byName(filter).stream().anyMatch(each -> each.matches(run));
  }

  @Override
  public Map<String, List<RunRow>> recent(Collection<String> names, int limit) {
    JobRegistry registry = jobs.get();
    return stored.recent(
        names.stream().filter(name -> registry.namesOf(name).size() == 1).toList(), limit);
  }

  private List<RunFilter> byName(RunFilter filter) {
    String name = filter.names().exact();
    return name.isEmpty()
        ? List.of(filter)
        : jobs.get().namesOf(name).stream().map(filter::withName).toList();
  }

  @Override
  public Optional<Run> find(RunId run) {
    return stored.find(run);
  }

  @Override
  public Run withAssets(Run run) {
    return stored.withAssets(run);
  }

  @Override
  public List<RunId> ids(long beforeId, int limit) {
    return stored.ids(beforeId, limit);
  }

  @Override
  public boolean isComplete() {
    return stored.isComplete();
  }

  @Override
  public RunSearch search() {
    return stored.search();
  }
}
