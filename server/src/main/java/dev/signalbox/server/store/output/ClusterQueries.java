package dev.signalbox.server.store.output;

import com.google.protobuf.ByteString;
import dev.signalbox.api.members.v1.MemberOutputsGrpc;
import dev.signalbox.api.members.v1.QueryOutputRequest;
import dev.signalbox.api.members.v1.QueryOutputResponse;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.platform.bucket.BucketException;
import dev.signalbox.server.platform.disk.ReadableFile;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.replica.AttachedWorkers;
import dev.signalbox.server.store.output.OutputCopies.Output;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends a query about an output to the server that has the file, or answers it from the bucket. */
final class ClusterQueries implements OutputQueries {

  /** Allows time to scan a large output that has no index yet. */
  private static final long QUERY_MS_MAX = 10_000;

  /** Copies an output to this server. */
  @FunctionalInterface
  interface Copier {
    void copy(Output output, long until);
  }

  /** This server's outputs. {@code own} has the complete ones, and those being written here. */
  record Here(OutputStore own, LocalOutputs outputs, Copier copier) {}

  private final OtherServers others;
  private final AttachedWorkers workers;
  private final Here here;
  private final KnownAttempts attempts;

  ClusterQueries(KnownAttempts attempts, AttachedWorkers workers, Here here) {
    this.attempts = attempts;
    this.others = attempts.others();
    this.workers = workers;
    this.here = here;
  }

  /** Collects the responses of servers that do not have the up-to-date file. */
  private static final class Search {
    private @Nullable Member longestPart;
    private long longestBytes;
    private boolean unreachable;
    private boolean workerUnreachable;
    private boolean olderRelease;
  }

  @Override
  public QueryOutputResponse query(QueryOutputRequest request) throws IOException {
    Search search = new Search();
    Optional<QueryOutputResponse> answer = fromWhole(request, search);
    return answer.isPresent() ? answer.get() : fromPart(request, search);
  }

  /** Reads an output range by range, without a copy on this server. Empty if it is lost. */
  Optional<ReadableFile> open(Output output, Attempt attempt) throws IOException {
    var request =
        QueryOutputRequest.newBuilder()
            .setRun(output.run().value())
            .setTask(output.task())
            .setAttempt(output.attempt())
            .setWorker(attempt.worker().value())
            .setSilent(attempt.silent())
            .setEnded(attempt.state().terminal())
            .setLost(attempt.state() == AttemptState.LOST)
            .setRange(QueryOutputRequest.Range.getDefaultInstance())
            .build();
    Search search = new Search();
    Optional<QueryOutputResponse> whole = fromWhole(request, search);
    if (whole.isEmpty() && wasCopied(request)) {
      return Optional.empty();
    }
    long size = (whole.isPresent() ? whole.get() : fromPart(request, search)).getSize();
    return Optional.of(ReadableFile.of(size, (offset, count) -> range(request, offset, count)));
  }

  private ByteBuffer range(QueryOutputRequest request, long offset, int count) throws IOException {
    var range = QueryOutputRequest.Range.newBuilder().setOffset(offset).setBytesMax(count);
    ByteString data = query(request.toBuilder().setRange(range).build()).getData();
    if (data.isEmpty()) {
      throw KnownAttempts.away(new RunId(request.getRun()), request.getWorker());
    }
    return data.asReadOnlyByteBuffer();
  }

  private static boolean wasCopied(QueryOutputRequest request) {
    return request.getEnded() && !request.getLost();
  }

  /** Answers from a complete copy or from the file being written, never from a partial copy. */
  private Optional<QueryOutputResponse> fromWhole(QueryOutputRequest request, Search search)
      throws IOException {
    Optional<QueryOutputResponse> answer =
        request.getSilent() ? Optional.of(here.outputs().query(request)) : fromHere(request);
    if (answer.isPresent()) {
      return answer;
    }
    Output output = Output.of(request);
    try {
      Optional<ArchivedOutput> archived = attempts.recentlyArchived(output);
      if (archived.isEmpty()) {
        answer = fromOthers(request, search);
        archived = answer.isPresent() ? Optional.empty() : attempts.archived(output);
      }
      if (archived.isPresent()) {
        return Optional.of(here.outputs().query(request, archived.get()));
      }
    } catch (BucketException e) {
      throw KnownAttempts.bucketUnavailable(output.run(), e);
    }
    if (answer.isEmpty() && wasCopied(request) && search.unreachable) {
      throw KnownAttempts.away(output.run(), request.getWorker());
    }
    return answer;
  }

  private Optional<QueryOutputResponse> fromOthers(QueryOutputRequest request, Search search)
      throws IOException {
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
    if (replies.result().isPresent() || !search.olderRelease) {
      return replies.result();
    }
    long until =
        request.hasRange()
            ? request.getRange().getOffset() + request.getRange().getBytesMax()
            : Long.MAX_VALUE;
    here.copier().copy(Output.of(request), until);
    return fromHere(request);
  }

  private QueryOutputResponse fromPart(QueryOutputRequest request, Search search)
      throws IOException {
    RunId run = new RunId(request.getRun());
    QueryOutputRequest.Builder partial = request.toBuilder().setPartial(true);
    // A separate worker may have sent the rest of its output to any server.
    boolean separateWorker = others.group().members().find(request.getWorker()).isEmpty();
    if (search.workerUnreachable || (search.unreachable && separateWorker)) {
      partial.setNotice(OutputSource.MORE_ELSEWHERE);
    } else if (request.getLost()) {
      attempts.lostWithServer(Output.of(request)).ifPresent(partial::setNotice);
    } else if (wasCopied(request) && search.longestBytes > 0 && !search.olderRelease) {
      partial.setNotice(
          ErrorCode.OUTPUT_LOST.message("the rest of the output is lost; no server has all of it"));
    }
    if (search.longestPart == null || size(request) >= search.longestBytes) {
      return here.outputs().query(partial.build());
    }
    try {
      return ask(search.longestPart, partial.build());
    } catch (StatusRuntimeException e) {
      throw KnownAttempts.away(run, request.getWorker());
    }
  }

  private QueryOutputResponse ask(Member member, QueryOutputRequest request) {
    return MemberOutputsGrpc.newBlockingStub(others.channels().awake(member.address()))
        .withDeadlineAfter(QUERY_MS_MAX, TimeUnit.MILLISECONDS)
        .queryOutput(request);
  }

  /** Answers another server's query from local files only. */
  QueryOutputResponse answer(QueryOutputRequest request) throws IOException {
    return request.getPartial()
        ? here.outputs().query(request)
        : fromHere(request)
            .orElseGet(() -> QueryOutputResponse.newBuilder().setSize(size(request)).build());
  }

  /** Empty unless this server has the whole output, or receives it as it is written. */
  private Optional<QueryOutputResponse> fromHere(QueryOutputRequest request) throws IOException {
    Optional<ReadableFile> file = here.own().open(Output.of(request));
    if (file.isPresent()) {
      return Optional.of(here.outputs().query(request, file.get()));
    }
    boolean receives =
        !request.getEnded()
            && (request.getWorker().equals(others.self())
                || workers.find(new WorkerId(request.getWorker())).isPresent());
    return receives ? Optional.of(here.outputs().query(request)) : Optional.empty();
  }

  private long size(QueryOutputRequest request) {
    return here.outputs()
        .size(new RunId(request.getRun()), request.getTask(), request.getAttempt());
  }
}
