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
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.cluster.MembersService;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.raft.replica.RunHistory;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunSearch;
import dev.signalbox.server.raft.search.RunTally;
import dev.signalbox.server.rpc.OperationTable;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/** Finds runs on this server, and asks the others while its own history is incomplete. */
public record ClusterHistory(RunHistory local, OtherServers others) implements RunHistory {
  private static final long TIMEOUT_MS = 3_000;

  public void register(OperationTable table) {
    MembersService.add(table, MembersGrpc.getFindMethod(), this::answer);
    MembersService.add(table, MembersGrpc.getCountMethod(), this::answer);
    MembersService.add(table, MembersGrpc.getListMethod(), this::answer);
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
  public Run withAssets(Run run) {
    Run here = local.withAssets(run);
    if (Assets.areWhole(here.spec())) {
      return here;
    }
    FindRequest request = FindRequest.newBuilder().setRun(run.id().value()).setAssets(true).build();
    return firstOf(member -> find(member, request).filter(found -> Assets.areWhole(found.spec())))
        .orElse(here);
  }

  @Override
  public List<RunId> ids(long beforeId, int limit) {
    return local.ids(beforeId, limit);
  }

  @Override
  public List<RunId> list(RunFilter filter, long beforeId, int limit) {
    return (isComplete() ? Optional.<List<RunId>>empty() : listElsewhere(filter, beforeId, limit))
        .orElseGet(() -> local.list(filter, beforeId, limit));
  }

  @Override
  public boolean count(RunFilter filter, RunTally into) {
    return (!isComplete() && countElsewhere(filter, into)) || local.count(filter, into);
  }

  public Optional<Run> findElsewhere(RunId run) {
    FindRequest request = FindRequest.newBuilder().setRun(run.value()).build();
    return firstOf(member -> find(member, request));
  }

  private static Optional<Run> find(MembersBlockingStub member, FindRequest request) {
    ByteString found = member.find(request).getRun();
    return found.isEmpty() ? Optional.empty() : Optional.of(RunCodec.decode(found.toByteArray()));
  }

  /** Empty if no server with a complete history responds. */
  public Optional<List<RunId>> listElsewhere(RunFilter filter, long beforeId, int limit) {
    return firstOf(
        member -> {
          TreeSet<RunId> found = new TreeSet<>(Comparator.reverseOrder());
          for (ListRequest request : FilterMessages.lists(filter, beforeId, limit)) {
            ListResponse answer = member.list(request);
            if (!answer.getWhole()) {
              return Optional.empty();
            }
            answer.getRunsList().forEach(id -> found.add(new RunId(id)));
          }
          return Optional.of(found.stream().limit(limit).toList());
        });
  }

  private boolean countElsewhere(RunFilter filter, RunTally into) {
    CountRequest request = FilterMessages.request(filter, into);
    Optional<CountResponse> answer =
        firstOf(member -> Optional.of(member.count(request)).filter(CountResponse::getComplete));
    answer.ifPresent(counts -> FilterMessages.add(counts, into));
    return answer.isPresent();
  }

  private <T> Optional<T> firstOf(Function<MembersBlockingStub, Optional<T>> request) {
    return others.ask(server -> request.apply(others.stub(server, TIMEOUT_MS))).result();
  }

  private FindResponse answer(FindRequest request) {
    return local
        .find(new RunId(request.getRun()))
        .map(run -> request.getAssets() ? local.withAssets(run) : run)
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
    search().count(FilterMessages.filter(request), tally);
    return FilterMessages.response(tally);
  }

  private ListResponse answer(ListRequest request) {
    if (!isComplete()) {
      return ListResponse.getDefaultInstance();
    }
    List<RunId> runs =
        local.list(FilterMessages.filter(request), request.getBeforeId(), request.getLimit());
    return ListResponse.newBuilder()
        .setWhole(true)
        .addAllRuns(runs.stream().map(RunId::value).toList())
        .build();
  }
}
