package dev.signalbox.server.store.history;

import dev.signalbox.api.members.v1.CountRequest;
import dev.signalbox.api.members.v1.CountResponse;
import dev.signalbox.api.members.v1.ListRequest;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.RunState;
import dev.signalbox.server.raft.search.NameFilter;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunTally;
import dev.signalbox.server.raft.search.TimeRange;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Converts lists and counts of runs to and from the messages between servers. */
final class FilterMessages {
  private FilterMessages() {}

  static CountRequest request(RunFilter filter, RunTally tally) {
    Set<String> namespaces = filter.names().namespaces();
    return CountRequest.newBuilder()
        .setAnyNamespace(namespaces == null)
        .addAllNamespaces(namespaces == null ? Set.of() : namespaces)
        .setName(filter.names().exact())
        .setSearch(filter.names().search())
        .addAllStates(filter.states().stream().map(RunState::ordinal).toList())
        .addAllCauses(filter.causes().stream().map(Cause::ordinal).toList())
        .setQueue(filter.queue())
        .setBackfill(filter.backfill())
        .setStartedBy(filter.startedBy())
        .setCreatedAfterMs(filter.created().fromMs())
        .setCreatedBeforeMs(filter.created().beforeMs())
        .setEndedAfterMs(filter.ended().fromMs())
        .setEndedBeforeMs(filter.ended().beforeMs())
        .setLate(filter.late())
        .setSinceMs(tally.sinceMs())
        .setBucketMs(tally.bucketMs())
        .setBuckets(tally.buckets())
        .build();
  }

  static RunFilter filter(CountRequest request) {
    return new RunFilter(
        new NameFilter(
            request.getAnyNamespace() ? null : Set.copyOf(request.getNamespacesList()),
            request.getName(),
            request.getSearch()),
        values(request.getStatesList(), RunState.values()),
        values(request.getCausesList(), Cause.values()),
        request.getQueue(),
        request.getBackfill(),
        request.getStartedBy(),
        new TimeRange(request.getCreatedAfterMs(), request.getCreatedBeforeMs()),
        new TimeRange(request.getEndedAfterMs(), request.getEndedBeforeMs()),
        request.getLate());
  }

  /** One request for each namespace, with only the filters that every release understands. */
  static List<ListRequest> lists(RunFilter filter, long beforeId, int limit) {
    Set<RunState> states =
        filter.late() ? Set.of(RunState.QUEUED, RunState.RUNNING) : filter.states();
    ListRequest.Builder request =
        ListRequest.newBuilder()
            .addAllStates(states.stream().map(RunState::ordinal).toList())
            .setName(filter.names().exact())
            .setQueue(filter.queue())
            .setCreatedAfterMs(Math.max(0, filter.created().fromMs()))
            .setCreatedBeforeMs(filter.created().beforeMs())
            .setBeforeId(beforeId)
            .setLimit(limit);
    Set<String> namespaces = filter.names().namespaces();
    return namespaces == null || !request.getName().isEmpty()
        ? List.of(request.build())
        : namespaces.stream().map(namespace -> request.setName(namespace + "/").build()).toList();
  }

  static RunFilter filter(ListRequest request) {
    var names = NameFilter.parse(request.getName());
    var states = values(request.getStatesList(), RunState.values());
    var created = new TimeRange(request.getCreatedAfterMs(), request.getCreatedBeforeMs());
    return new RunFilter(
        names, states, Set.of(), request.getQueue(), 0, "", created, TimeRange.ALL, false);
  }

  static CountResponse response(RunTally tally) {
    CountResponse.Builder response =
        CountResponse.newBuilder().setComplete(true).setLate(tally.late());
    for (int bucket = 0; bucket < tally.buckets(); bucket++) {
      for (RunState state : RunState.values()) {
        response.addCounts(tally.count(bucket, state));
      }
    }
    return response.build();
  }

  static void add(CountResponse response, RunTally into) {
    Iterator<Long> counts = response.getCountsList().iterator();
    for (int bucket = 0; bucket < into.buckets(); bucket++) {
      for (RunState state : RunState.values()) {
        into.add(bucket, state, counts.next());
      }
    }
    into.addLate(response.getLate());
  }

  private static <E> Set<E> values(List<Integer> ordinals, E[] all) {
    return ordinals.stream().map(ordinal -> all[ordinal]).collect(Collectors.toSet());
  }
}
