package dev.signalbox.server.cluster;

import com.google.protobuf.ByteString;
import dev.signalbox.api.members.v1.CountRequest;
import dev.signalbox.api.members.v1.CountResponse;
import dev.signalbox.api.members.v1.FindRequest;
import dev.signalbox.api.members.v1.FindResponse;
import dev.signalbox.api.members.v1.ListRequest;
import dev.signalbox.api.members.v1.ListResponse;
import dev.signalbox.api.members.v1.MembersGrpc.MembersBlockingStub;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.server.log.Group;
import dev.signalbox.server.log.Group.Member;
import dev.signalbox.server.replica.Node;
import dev.signalbox.server.replica.RunQuery;
import dev.signalbox.server.search.RunFilter;
import dev.signalbox.server.search.RunTally;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finished runs that this member never heard of, for it came when they had ended: others know them
 * until retention drops them.
 */
final class OtherHistories {
  private static final Logger LOG = LoggerFactory.getLogger(OtherHistories.class);
  private static final long ASK_MS_MAX = 3_000;

  private final String self;
  private final Group group;
  private final Node node;
  private final MemberChannels channels;

  OtherHistories(String self, Group group, Node node, MemberChannels channels) {
    this.self = self;
    this.group = group;
    this.node = node;
    this.channels = channels;
  }

  Optional<Run> find(RunId run) {
    FindRequest request = FindRequest.newBuilder().setRun(run.value()).build();
    return firstOf(
        member -> {
          ByteString found = member.find(request).getRun();
          return found.isEmpty()
              ? Optional.empty()
              : Optional.of(RunCodec.decode(found.toByteArray()));
        });
  }

  Optional<List<RunId>> list(RunQuery query) {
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

  boolean count(RunFilter filter, RunTally into) {
    CountRequest request = CountMessages.request(filter, into);
    Optional<CountResponse> answer =
        firstOf(member -> Optional.of(member.count(request)).filter(CountResponse::getComplete));
    answer.ifPresent(counts -> CountMessages.add(counts, into));
    return answer.isPresent();
  }

  private <T> Optional<T> firstOf(Function<MembersBlockingStub, Optional<T>> question) {
    Stream<Member> others = group.members().except(self);
    for (Member member : channels.answeringFirst(others)) {
      try {
        Optional<T> answer = question.apply(channels.member(member.address(), ASK_MS_MAX));
        if (answer.isPresent()) {
          return answer;
        }
      } catch (StatusRuntimeException e) {
        LOG.debug("event=history-not-asked member={} reason=\"{}\"", member.id(), e.getMessage());
      }
    }
    return Optional.empty();
  }

  // ---- for other members ---------------------------------------------------------------------

  FindResponse answer(FindRequest request) {
    return node.findHere(new RunId(request.getRun()))
        .map(run -> FindResponse.newBuilder().setRun(ByteString.copyFrom(RunCodec.encode(run))))
        .orElseGet(FindResponse::newBuilder)
        .build();
  }

  CountResponse answer(CountRequest request) {
    if (!node.knowsAll()) {
      return CountResponse.getDefaultInstance();
    }
    RunTally tally =
        new RunTally(request.getSinceMs(), request.getBucketMs(), request.getBuckets());
    node.search().count(CountMessages.filter(request), tally);
    return CountMessages.response(tally);
  }

  ListResponse answer(ListRequest request) {
    if (!node.knowsAll()) {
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
        .addAllRuns(node.listHere(query).stream().map(RunId::value).toList())
        .build();
  }
}
