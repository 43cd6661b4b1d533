package dev.signalbox.server.cluster;

import dev.signalbox.api.members.v1.MemberOutputsGrpc;
import dev.signalbox.api.members.v1.QueryOutputRequest;
import dev.signalbox.api.members.v1.QueryOutputResponse;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.server.log.Group;
import dev.signalbox.server.log.Group.Member;
import dev.signalbox.server.output.LocalOutputs;
import dev.signalbox.server.output.OutputAway;
import dev.signalbox.server.output.OutputQueries;
import dev.signalbox.server.output.OutputStore;
import dev.signalbox.server.replica.Node;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a query about an output to the server that has the file. */
final class ClusterQueries implements OutputQueries {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterQueries.class);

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

  private final String self;
  private final Group group;
  private final Node node;
  private final MemberChannels channels;
  private final Here here;

  ClusterQueries(Cluster cluster, Node node, MemberChannels channels, Here here) {
    this.self = cluster.id();
    this.group = cluster.group();
    this.node = node;
    this.channels = channels;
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
    Stream<Member> others =
        group
            .members()
            .except(self)
            .sorted(Comparator.comparing(member -> !member.id().equals(request.getWorker())));
    for (Member member : channels.answeringFirst(others)) {
      try {
        QueryOutputResponse answer = ask(member, request);
        if (answer.getAnswerCase() != QueryOutputResponse.AnswerCase.ANSWER_NOT_SET) {
          return answer;
        }
        if (answer.getSize() > search.longestBytes) {
          search.longestPart = member;
          search.longestBytes = answer.getSize();
        }
      } catch (StatusRuntimeException e) {
        LOG.debug("event=output-not-queried member={} reason=\"{}\"", member.id(), e.getMessage());
        boolean old = e.getStatus().getCode() == Status.Code.UNIMPLEMENTED;
        search.olderRelease |= old;
        search.unreachable |= !old;
        search.workerUnreachable |= !old && member.id().equals(request.getWorker());
      }
    }
    return fromCopy(request, search);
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
    boolean separateWorker = group.members().find(request.getWorker()).isEmpty();
    if (search.workerUnreachable || (search.unreachable && separateWorker)) {
      partial.setNotice(OutputAway.MORE_ELSEWHERE);
    } else if (wasCopied && search.longestBytes > 0 && !search.olderRelease) {
      partial.setNotice("SB-OUTPUT-002: the rest of the output is lost; no server has all of it");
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
    return MemberOutputsGrpc.newBlockingStub(channels.awake(member.address()))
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
            && (request.getWorker().equals(self)
                || node.attached(new WorkerId(request.getWorker()))));
  }

  private long size(QueryOutputRequest request) {
    return here.outputs()
        .size(new RunId(request.getRun()), request.getTask(), request.getAttempt());
  }
}
