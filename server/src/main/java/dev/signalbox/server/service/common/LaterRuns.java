package dev.signalbox.server.service.common;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ActionCodec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunDetails;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.raft.search.NameFilter;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.TimeRange;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Relates the runs of a job that are about the same work: which run has repaired a failure, and
 * which was the last for a scheduled time. It reads the history, so it also knows the runs of
 * earlier releases.
 */
public final class LaterRuns {
  /** Of one job, newest first. Retries and backfills beyond this repair nothing. */
  private static final int REPAIRS_MAX = 10_000;

  /** The same for manual runs, of which a job that events start may have very many. */
  private static final int MANUAL_MAX = 1_000;

  private static final int CACHED_MAX = 50_000;

  private final RunHistory history;
  private final Supplier<Cache<RunId, Work>> finished =
      Suppliers.memoize(() -> CacheBuilder.newBuilder().maximumSize(CACHED_MAX).build());

  /**
   * What a run was for, and how it ended.
   *
   * @param tickMs its scheduled time, or -1
   * @param inputs a hash of its other parameters, and of the command of an ad hoc run
   * @param partial it leaves out tasks that have not succeeded
   * @param query it is an ad hoc SQL program, or an interactive session
   */
  public record Work(
      RunId id,
      @Nullable RunId retried,
      RunState state,
      Cause cause,
      long tickMs,
      boolean impliedWindow,
      long inputs,
      boolean registered,
      boolean partial,
      boolean query) {
    public static Work of(Run run) {
      Submission submission = run.submission();
      Origin origin = submission.origin();
      List<TaskSpec> tasks = submission.spec().tasks();
      boolean single = origin.version() == 0 && tasks.size() == 1 && origin.hasWholeJob();
      Map<String, String> params =
          new TreeMap<>(ValueNames.withoutVariables(submission.values()).texts());
      params
          .keySet()
          .removeIf(name -> ValueNames.isOutput(name) || ValueNames.OF_SCHEDULE.contains(name));
      // Ad hoc commands are named after their program, so the name says little.
      String command =
          single
              ? ActionCodec.command(tasks.getFirst().action()).map(List::toString).orElse("")
              : "";
      // Without a window, only the updates say which data a run is about.
      String updates =
          submission.params().containsKey("tick")
              ? ""
              : Optional.ofNullable(origin.details().updates())
                  .map(RunDetails.Updates::json)
                  .orElse("");
      return new Work(
          run.id(),
          origin.retried(),
          run.state(),
          submission.cause(),
          submission.tickMs().orElse(-1),
          origin.impliedWindow(),
          Hashing.sha256().hashUnencodedChars(params + command + updates).asLong(),
          origin.version() > 0,
          origin.scope() == Origin.Scope.PART,
          submission.cause() == Cause.SESSION
              || (single && tasks.getFirst().action() instanceof Action.Database));
    }

    /** Whether it counts as the run for its scheduled time, as it does for {@code after}. */
    private boolean isForTick() {
      return registered && tickMs >= 0 && !impliedWindow && !partial;
    }

    private boolean repeats(Work failed) {
      if (failed.cause == Cause.SCHEDULE || failed.cause == Cause.BACKFILL) {
        return isForTick() && tickMs == failed.tickMs;
      }
      return !failed.query
          && registered == failed.registered
          && inputs == failed.inputs
          && (tickMs == failed.tickMs || failed.impliedWindow);
    }
  }

  public LaterRuns(RunHistory history) {
    this.history = history;
  }

  /** The latest run for each scheduled time of a job, among those created since a time. */
  public Map<Long, Work> lastByTick(String job, long sinceMs) {
    RunFilter filter = filter(job, Set.of(), new TimeRange(sinceMs, Long.MAX_VALUE));
    Map<Long, Work> last = new HashMap<>();
    List<RunId> page = history.list(filter, Long.MAX_VALUE, ListQueries.PAGE_MAX);
    while (!page.isEmpty()) {
      page.stream()
          .flatMap(id -> find(id).stream())
          .filter(Work::isForTick)
          .forEach(work -> last.putIfAbsent(work.tickMs(), work));
      page = history.list(filter, page.getLast().value(), ListQueries.PAGE_MAX);
    }
    return last;
  }

  private static RunFilter filter(String job, Set<Cause> causes, TimeRange created) {
    return new RunFilter(
        new NameFilter(null, job, ""), Set.of(), causes, "", 0, "", created, TimeRange.ALL, false);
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

  /** A view for one request, which lists the runs of each job only once. */
  public Repairs repairs() {
    return new Repairs();
  }

  /** Finds out what has become of failures. */
  public final class Repairs {
    private final Map<String, NavigableSet<RunId>> candidates = new HashMap<>();

    private Repairs() {}

    /**
     * Returns the message with {@code repaired_by}, {@code superseded_by} and {@code unresolved}.
     */
    public dev.signalbox.api.v1.Run addTo(dev.signalbox.api.v1.Run message, Work work) {
      if (work.state() != RunState.FAILED && work.state() != RunState.CANCELLED) {
        return message;
      }
      var run = message.toBuilder();
      Set<RunId> retries = new HashSet<>(Set.of(work.id()));
      for (RunId id :
          candidates.computeIfAbsent(message.getName(), this::list).tailSet(work.id(), false)) {
        Work later = find(id).orElse(null);
        if (later == null) {
          continue;
        }
        boolean isRetry =
            retries.contains(later.retried())
                && (later.tickMs() == work.tickMs() || work.impliedWindow() || work.tickMs() < 0)
                && retries.add(id);
        if (!later.partial() && (isRetry || later.repeats(work))) {
          if (later.state() == RunState.SUCCEEDED) {
            return run.clearSupersededBy().setRepairedBy(id.toString()).build();
          }
          if (later.state() != RunState.CANCELLED) {
            run.setSupersededBy(id.toString());
          }
        }
      }
      return run.setUnresolved(
              work.state() == RunState.FAILED && !work.query() && run.getSupersededBy().isEmpty())
          .build();
    }

    private NavigableSet<RunId> list(String job) {
      NavigableSet<RunId> ids = new TreeSet<>();
      ids.addAll(
          history.list(
              filter(job, Set.of(Cause.RETRY, Cause.BACKFILL), TimeRange.ALL),
              Long.MAX_VALUE,
              REPAIRS_MAX));
      ids.addAll(
          history.list(
              filter(job, Set.of(Cause.MANUAL), TimeRange.ALL), Long.MAX_VALUE, MANUAL_MAX));
      return ids;
    }
  }
}
