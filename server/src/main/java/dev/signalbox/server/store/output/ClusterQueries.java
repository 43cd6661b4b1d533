package dev.signalbox.server.store.output;

import dev.signalbox.api.members.v1.MemberOutputsGrpc;
import dev.signalbox.api.members.v1.QueryOutputRequest;
import dev.signalbox.api.members.v1.QueryOutputResponse;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.replica.AttachedWorkers;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends a query about an output to the server that has the file. */
final class ClusterQueries implements OutputQueries {

  /** A large output without an index takes a while if its frames are small. */
  private static final long QUERY_MS_MAX = 10_000;

  /** Copies an output to this server. */
  @FunctionalInterface
  interface Copier {
    void copy(RunId run, int task, int attempt, long until);
  }

  /**
   * This server's outputs.
   *
   * @param own the whole ones, and those that are written here
   */
  record Here(OutputStore own, LocalOutputs outputs, Copier copier) {}

  private final OtherServers others;
  private final AttachedWorkers workers;
  private final Here here;

  ClusterQueries(OtherServers others, AttachedWorkers workers, Here here) {
    this.others = others;
    this.workers = workers;
    this.here = here;
  }

  /** What the other servers have said, none of which has the current file. */
  private static final class Search {
    private @Nullable Member longestPart;
    private long longestBytes;
    private boolean unreachable;
    private boolean workerUnreachable;
    private boolean olderRelease;
  }

  @Override
  public QueryOutputResponse query(QueryOutputRequest request) throws IOException {
    if (request.getSilent() || isCurrent(request)) {
      return here.outputs().query(request);
    }
    Search search = new Search();
    search.longestBytes = Math.max(0, size(request));
    var replies =
        others.ask(
            others.preferring(request.getWorker()),
            server -> {
              QueryOutputResponse answer = ask(server, request);
              if (answer.getSize() > search.longestBytes) {
                search.longestPart = server;
                search.longestBytes = answer.getSize();
              }
              return Optional.of(answer)
                  .filter(
                      _ -> answer.getAnswerCase() != QueryOutputResponse.AnswerCase.ANSWER_NOT_SET);
            });
    replies
        .failures()
        .forEach(
            (server, failure) -> {
              boolean old = Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED;
              search.olderRelease |= old;
              search.unreachable |= !old;
              search.workerUnreachable |= !old && server.id().equals(request.getWorker());
            });
    return replies.result().isPresent() ? replies.result().get() : fromCopy(request, search);
  }

  private QueryOutputResponse fromCopy(QueryOutputRequest request, Search search)
      throws IOException {
    RunId run = new RunId(request.getRun());
    if (search.olderRelease) {
      long until =
          request.hasRange()
              ? request.getRange().getOffset() + request.getRange().getBytesMax()
              : Long.MAX_VALUE;
      here.copier().copy(run, request.getTask(), request.getAttempt(), until);
      if (isCurrent(request)) {
        return here.outputs().query(request);
      }
    }
    boolean wasCopied = request.getEnded() && !request.getLost();
    if (wasCopied && search.unreachable) {
      throw ClusterOutput.away(run, request.getWorker());
    }
    QueryOutputRequest.Builder partial = request.toBuilder().setPartial(true);
    // A separate worker may be connected to any server.
    boolean separateWorker = others.group().members().find(request.getWorker()).isEmpty();
    if (search.workerUnreachable || (search.unreachable && separateWorker)) {
      partial.setNotice(OutputSource.MORE_ELSEWHERE);
    } else if (wasCopied && search.longestBytes > 0 && !search.olderRelease) {
      partial.setNotice(
          ErrorCode.OUTPUT_LOST.message("the rest of the output is lost; no server has all of it"));
    }
    if (search.longestPart == null || size(request) >= search.longestBytes) {
      return here.outputs().query(partial.build());
    }
    try {
      return ask(search.longestPart, partial.build());
    } catch (StatusRuntimeException e) {
      throw ClusterOutput.away(run, request.getWorker());
    }
  }

  private QueryOutputResponse ask(Member member, QueryOutputRequest request) {
    return MemberOutputsGrpc.newBlockingStub(others.channels().awake(member.address()))
        .withDeadlineAfter(QUERY_MS_MAX, TimeUnit.MILLISECONDS)
        .queryOutput(request);
  }

  /** Answers another server, without asking a third. */
  QueryOutputResponse answer(QueryOutputRequest request) throws IOException {
    return request.getPartial() || isCurrent(request)
        ? here.outputs().query(request)
        : QueryOutputResponse.newBuilder().setSize(size(request)).build();
  }

  /** Whether this server has the whole output, or receives it as it is written. */
  private boolean isCurrent(QueryOutputRequest request) {
    RunId run = new RunId(request.getRun());
    return here.own().size(run, request.getTask(), request.getAttempt()) >= 0
        || (!request.getEnded()
            && (request.getWorker().equals(others.self())
                || workers.find(new WorkerId(request.getWorker())).isPresent()));
  }

  private long size(QueryOutputRequest request) {
    return here.outputs()
        .size(new RunId(request.getRun()), request.getTask(), request.getAttempt());
  }
}
