package dev.signalbox.server.service.run;

import dev.signalbox.api.v1.ActivityRequest;
import dev.signalbox.api.v1.JobRuns;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.RecentRunsRequest;
import dev.signalbox.api.v1.RecentRunsResponse;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunActivity;
import dev.signalbox.api.v1.RunCounts;
import dev.signalbox.api.v1.RunStatisticsGrpc;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.raft.search.NameFilter;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.raft.search.RunTally;
import dev.signalbox.server.raft.search.TimeRange;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunMessages;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Counts and summarizes many runs without loading them. */
record StatisticsService(RunHistory history) {
  private static final int BUCKETS_MAX = 200;
  private static final int JOBS_MAX = 100;
  private static final int RECENT_DEFAULT = 30;
  private static final int RECENT_MAX = 100;

  void register(OperationTable table) {
    table.blocking(RunStatisticsGrpc.getCountMethod(), this::count);
    table.blocking(RunStatisticsGrpc.getActivityMethod(), this::activity);
    table.blocking(RunStatisticsGrpc.getRecentMethod(), this::recent);
  }

  RunCounts count(Caller caller, ListRequest request) {
    if (!request.getError().isEmpty() || !request.getWarning().isEmpty()) {
      throw ApiErrors.badRequest("runs can be listed by error or warning, but not counted");
    }
    if (request.getUnresolved()) {
      throw ApiErrors.badRequest("unresolved runs can be listed, but not counted");
    }
    return counts(ListQueries.filter(caller, request), RunTally.total()).getFirst();
  }

  RunActivity activity(Caller caller, ActivityRequest request) {
    NameFilter names = ListQueries.names(caller, request.getNamespace(), request.getName(), "");
    if (!request.hasSince()) {
      throw ApiErrors.badRequest("since is required");
    }
    long sinceMs = ListQueries.ms("since", request.getSince());
    long bucketMs =
        1_000L * within("bucket_seconds", request.getBucketSeconds(), Integer.MAX_VALUE);
    int buckets = within("buckets", request.getBuckets(), BUCKETS_MAX);
    TimeRange ended = new TimeRange(sinceMs, sinceMs + buckets * bucketMs);
    RunFilter filter = RunFilter.of(names, RunFilter.LISTED, ended);
    return RunActivity.newBuilder()
        .addAllBuckets(counts(filter, new RunTally(sinceMs, bucketMs, buckets)))
        .build();
  }

  private List<RunCounts> counts(RunFilter filter, RunTally tally) {
    boolean complete = history.count(filter, tally);
    return IntStream.range(0, tally.buckets())
        .mapToObj(
            bucket ->
                RunCounts.newBuilder()
                    .setQueued(tally.count(bucket, RunState.QUEUED))
                    .setRunning(tally.count(bucket, RunState.RUNNING))
                    .setSucceeded(tally.count(bucket, RunState.SUCCEEDED))
                    .setFailed(tally.count(bucket, RunState.FAILED))
                    .setCancelled(tally.count(bucket, RunState.CANCELLED))
                    .setLate(tally.late())
                    .setIncomplete(!complete)
                    .build())
        .toList();
  }

  RecentRunsResponse recent(Caller caller, RecentRunsRequest request) {
    List<String> jobs = request.getJobsList();
    if (jobs.size() > JOBS_MAX) {
      throw ApiErrors.badRequest("jobs has " + jobs.size() + " names; the limit is " + JOBS_MAX);
    }
    for (String job : jobs) {
      Roles.require(caller, Role.VIEWER, ListQueries.requiredName("jobs", job));
    }
    int limit =
        request.getLimit() == 0 ? RECENT_DEFAULT : within("limit", request.getLimit(), RECENT_MAX);
    Map<String, List<RunRow>> indexed = history.recent(jobs, limit);
    RecentRunsResponse.Builder response = RecentRunsResponse.newBuilder();
    for (String job : jobs) {
      List<RunRow> rows = Objects.requireNonNullElseGet(indexed.get(job), () -> load(job, limit));
      response.addJobs(
          JobRuns.newBuilder()
              .setJob(job)
              .addAllRuns(rows.stream().map(StatisticsService::message).toList()));
    }
    return response.build();
  }

  /** Loads the runs one by one, as a fallback while this server is still copying the history. */
  private List<RunRow> load(String job, int limit) {
    MatchingRuns runs =
        new MatchingRuns(new ListedRuns(history), RunFilter.ofJob(job), Long.MAX_VALUE, limit);
    return Stream.generate(() -> runs.next(run -> Optional.of(run.row())))
        .limit(limit)
        .flatMap(Optional::stream)
        .toList();
  }

  private static Run message(RunRow row) {
    Run.Builder run =
        Run.newBuilder()
            .setId(new RunId(row.id()).toString())
            .setState(row.traits().state().name())
            .setLate(row.late())
            .setCreateTime(RunMessages.time(row.createdMs()));
    if (row.startedMs() > 0) {
      run.setStartTime(RunMessages.time(row.startedMs()));
    }
    if (row.endedMs() > 0) {
      run.setEndTime(RunMessages.time(row.endedMs()));
    }
    return run.build();
  }

  private static int within(String field, int value, int max) {
    if (value < 1 || value > max) {
      throw ApiErrors.badRequest(field + " " + value + " must be from 1 to " + max);
    }
    return value;
  }
}
