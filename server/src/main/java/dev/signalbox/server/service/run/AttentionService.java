package dev.signalbox.server.service.run;

import dev.signalbox.api.v1.AttentionServiceGrpc;
import dev.signalbox.api.v1.ListApprovalsRequest;
import dev.signalbox.api.v1.ListApprovalsResponse;
import dev.signalbox.api.v1.ListFailuresRequest;
import dev.signalbox.api.v1.ListFailuresResponse;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.ListResponse;
import dev.signalbox.core.approval.Approvals;
import dev.signalbox.core.run.Run;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.Sizing;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.Roles;
import dev.signalbox.server.service.common.RunMessages;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Lists the runs that need a person: unresolved failures and open approvals. */
public record AttentionService(RunService reads) {
  private static final int LIMIT_DEFAULT = 20;
  private static final int LIMIT_MAX = 100;
  private static final int JOBS_SEARCHED_MAX = 200;

  /** Sizes of successive reads of failed runs. The first usually finds enough distinct jobs. */
  private static final List<Integer> BATCHES = List.of(20, 480, 19_500);

  public void register(OperationTable table) {
    table.blocking(AttentionServiceGrpc.getListFailuresMethod(), this::failures);
    table.pooled(AttentionServiceGrpc.getListApprovalsMethod(), this::approvals);
  }

  /** Groups failures by job, so that a job that fails every minute does not hide the others. */
  ListFailuresResponse failures(Caller caller, ListFailuresRequest request) {
    int limit = limit("limit", request.getLimit());
    ListRequest.Builder unresolved =
        ListRequest.newBuilder()
            .setUnresolved(true)
            .setPageSize(limit("count_limit", request.getCountLimit()));
    if (request.hasEndedAfter()) {
      unresolved.setEndedAfter(request.getEndedAfter());
    }
    RunFilter failed =
        ListQueries.filter(caller, unresolved.clone().setNamespace(request.getNamespace()).build());
    RunHistory history = reads.runs().history();
    var response = ListFailuresResponse.newBuilder().setMore(!history.isComplete());
    Set<String> searched = new HashSet<>();
    long beforeId = Long.MAX_VALUE;
    for (int batch : BATCHES) {
      List<RunRow> rows = history.search().list(failed, beforeId, batch);
      for (RunRow row : rows) {
        String job = reads.runs().replica().jobs().currentName(row.name());
        if (searched.add(job)) {
          if (response.getJobsCount() == limit || searched.size() > JOBS_SEARCHED_MAX) {
            return response.setMore(true).build();
          }
          add(reads.list(caller, unresolved.setName(job).build(), Sizing.PROTOBUF), response);
        }
        beforeId = row.id();
      }
      if (rows.size() < batch) {
        return response.build();
      }
    }
    return response.setMore(true).build();
  }

  private static void add(ListResponse ofJob, ListFailuresResponse.Builder response) {
    boolean more = !ofJob.getNextPageToken().isEmpty();
    if (ofJob.getRunsCount() > 0) {
      response
          .addJobsBuilder()
          .setLatest(ofJob.getRuns(0))
          .setCount(ofJob.getRunsCount())
          .setMore(more);
    } else if (more) {
      response.setMore(true);
    }
  }

  ListApprovalsResponse approvals(
      Caller caller, ListApprovalsRequest request, Runnable checkpoint) {
    int limit = limit("limit", request.getLimit());
    Predicate<String> listed = Roles.listed(caller, ListQueries.namespace(request.getNamespace()));
    var response = ListApprovalsResponse.newBuilder();
    int total = 0;
    for (Run run : reads.runs().replica().state().frozenRuns().started().asCollection()) {
      checkpoint.run();
      if (!listed.test(run.spec().name())) {
        continue;
      }
      for (int task = 0; task < run.spec().tasks().size(); task++) {
        if (Approvals.isOpen(run, task) && total++ < limit) {
          response
              .addApprovalsBuilder()
              .setRun(RunMessages.brief(run))
              .setTask(RunMessages.task(run, task, 1));
        }
      }
    }
    return response.setTotal(total).build();
  }

  private static int limit(String field, int value) {
    return ListQueries.count(field, value, LIMIT_DEFAULT, LIMIT_MAX);
  }
}
