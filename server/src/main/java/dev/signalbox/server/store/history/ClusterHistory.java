package dev.signalbox.server.store.history;

import com.google.protobuf.ByteString;
import dev.signalbox.api.members.v1.CountRequest;
import dev.signalbox.api.members.v1.CountResponse;
import dev.signalbox.api.members.v1.FindRequest;
import dev.signalbox.api.members.v1.FindResponse;
import dev.signalbox.api.members.v1.ListRequest;
import dev.signalbox.api.members.v1.ListResponse;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.MembersGrpc.MembersBlockingStub;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.server.cluster.MembersCalls;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.raft.replica.RunQuery;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunSearch;
import dev.signalbox.server.raft.search.RunTally;
import dev.signalbox.server.rpc.OperationTable;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds runs on this server, and asks the others while it lacks runs that ended before it joined.
 */
public record ClusterHistory(RunHistory local, OtherServers others) implements RunHistory {
  private static final long TIMEOUT_MS = 3_000;

  public void register(OperationTable table) {
    MembersCalls.add(table, MembersGrpc.getFindMethod(), this::answer);
    MembersCalls.add(table, MembersGrpc.getCountMethod(), this::answer);
    MembersCalls.add(table, MembersGrpc.getListMethod(), this::answer);
  }

  @Override
  public boolean isComplete() {
    return local.isComplete();
  }

  @Override
  public RunSearch search() {
    return local.search();
  }

  @Override
  public Optional<Run> find(RunId run) {
    return local.find(run).or(() -> isComplete() ? Optional.empty() : findElsewhere(run));
  }

  @Override
  public List<RunId> list(RunQuery query) {
    return isComplete()
        ? local.list(query)
        : listElsewhere(query).orElseGet(() -> local.list(query));
  }

  @Override
  public boolean count(RunFilter filter, RunTally into) {
    return (!isComplete() && countElsewhere(filter, into)) || local.count(filter, into);
  }

  public Optional<Run> findElsewhere(RunId run) {
    FindRequest request = FindRequest.newBuilder().setRun(run.value()).build();
    return firstOf(
        member -> {
          ByteString found = member.find(request).getRun();
          return found.isEmpty()
              ? Optional.empty()
              : Optional.of(RunCodec.decode(found.toByteArray()));
        });
  }

  /** Empty if no server with a complete history responds. */
  public Optional<List<RunId>> listElsewhere(RunQuery query) {
    ListRequest request =
        ListRequest.newBuilder()
            .addAllStates(query.states().stream().map(RunState::ordinal).toList())
            .setName(query.name())
            .setQueue(query.queue())
            .setCreatedAfterMs(query.createdAfterMs())
            .setCreatedBeforeMs(query.createdBeforeMs())
            .setBeforeId(query.beforeId())
            .setLimit(query.limit())
            .build();
    return firstOf(
        member -> {
          ListResponse answer = member.list(request);
          return answer.getWhole()
              ? Optional.of(answer.getRunsList().stream().map(RunId::new).toList())
              : Optional.empty();
        });
  }

  private boolean countElsewhere(RunFilter filter, RunTally into) {
    CountRequest request = CountMessages.request(filter, into);
    Optional<CountResponse> answer =
        firstOf(member -> Optional.of(member.count(request)).filter(CountResponse::getComplete));
    answer.ifPresent(counts -> CountMessages.add(counts, into));
    return answer.isPresent();
  }

  private <T> Optional<T> firstOf(Function<MembersBlockingStub, Optional<T>> request) {
    return others.ask(server -> request.apply(others.stub(server, TIMEOUT_MS))).result();
  }

  private FindResponse answer(FindRequest request) {
    return local
        .find(new RunId(request.getRun()))
        .map(run -> FindResponse.newBuilder().setRun(ByteString.copyFrom(RunCodec.encode(run))))
        .orElseGet(FindResponse::newBuilder)
        .build();
  }

  private CountResponse answer(CountRequest request) {
    if (!isComplete()) {
      return CountResponse.getDefaultInstance();
    }
    RunTally tally =
        new RunTally(request.getSinceMs(), request.getBucketMs(), request.getBuckets());
    search().count(CountMessages.filter(request), tally);
    return CountMessages.response(tally);
  }

  private ListResponse answer(ListRequest request) {
    if (!isComplete()) {
      return ListResponse.getDefaultInstance();
    }
    RunQuery query =
        new RunQuery(
            request.getStatesList().stream()
                .map(ordinal -> RunState.values()[ordinal])
                .collect(Collectors.toSet()),
            request.getName(),
            request.getQueue(),
            request.getCreatedAfterMs(),
            request.getCreatedBeforeMs(),
            request.getBeforeId(),
            request.getLimit());
    return ListResponse.newBuilder()
        .setWhole(true)
        .addAllRuns(local.list(query).stream().map(RunId::value).toList())
        .build();
  }
}
