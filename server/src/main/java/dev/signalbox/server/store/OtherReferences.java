package dev.signalbox.server.store;

import dev.signalbox.api.members.v1.FindUnusedRequest;
import dev.signalbox.api.members.v1.FindUnusedResponse;
import dev.signalbox.api.members.v1.MemberArchiveGrpc;
import dev.signalbox.server.cluster.OtherServers;
import dev.signalbox.server.raft.log.Group.Member;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Asks all other servers which bucket objects they use, as a run may exist on only one. */
record OtherReferences(
    Supplier<List<Member>> servers, BiFunction<Member, FindUnusedRequest, FindUnusedResponse> call)
    implements References {
  /** Keeps a request at about 1 MB. */
  static final int KEYS_PER_CALL = 10_000;

  /** Long, because a server may scan its whole history. A dead connection fails much sooner. */
  private static final long TIMEOUT_MINUTES = 15;

  static OtherReferences of(OtherServers others) {
    return new OtherReferences(
        others::all,
        (server, request) ->
            MemberArchiveGrpc.newBlockingStub(others.channels().awake(server.address()))
                .withDeadlineAfter(TIMEOUT_MINUTES, TimeUnit.MINUTES)
                .findUnused(request));
  }

  /** Handles the call on the server that is asked. */
  static FindUnusedResponse answer(References own, FindUnusedRequest request) {
    var response = FindUnusedResponse.newBuilder();
    try {
      return response.addAllUnused(own.unused(request.getKeysList())).build();
    } catch (UnprovenException e) {
      return response.setDoubt(String.valueOf(e.getMessage())).build();
    }
  }

  @Override
  public List<String> unused(List<String> keys) throws UnprovenException {
    List<String> unused = new ArrayList<>(keys);
    Set<String> asked = new HashSet<>();
    while (true) {
      // List the servers on each iteration, because one may join and copy runs meanwhile.
      Optional<Member> next =
          servers.get().stream().filter(server -> !asked.contains(server.id())).findFirst();
      if (next.isEmpty()) {
        return unused;
      }
      asked.add(next.get().id());
      Set<String> confirmed = new HashSet<>();
      for (int from = 0; from == 0 || from < unused.size(); from += KEYS_PER_CALL) {
        int to = Math.min(unused.size(), from + KEYS_PER_CALL);
        confirmed.addAll(ask(next.get(), unused.subList(from, to)));
      }
      unused.retainAll(confirmed);
    }
  }

  private List<String> ask(Member server, List<String> keys) throws UnprovenException {
    try {
      FindUnusedResponse response =
          call.apply(server, FindUnusedRequest.newBuilder().addAllKeys(keys).build());
      if (!response.getDoubt().isEmpty()) {
        throw new UnprovenException(response.getDoubt());
      }
      return response.getUnusedList();
    } catch (StatusRuntimeException e) {
      boolean old = e.getStatus().getCode() == Status.Code.UNIMPLEMENTED;
      throw new UnprovenException(
          server.id() + (old ? " runs an older release" : " is not responding"), e);
    }
  }
}
