package dev.signalbox.server.service.dataset;

import dev.signalbox.core.dataset.FrozenFacts;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ReadPool;
import io.grpc.MethodDescriptor;
import java.util.function.Function;

/** Answers questions about datasets from frozen facts, in the {@link ReadPool}. */
public record QueryPool(ReplicatedState replica, ReadPool reads) {
  /** A handler that computes. It must not wait for a write, because it occupies a core. */
  interface Query<A, B> {
    B answer(DatasetMessages messages, A request);
  }

  <A, B> void register(OperationTable table, MethodDescriptor<A, B> method, Query<A, B> query) {
    table.nonBlocking(
        method,
        (call, request) ->
            call.offload(
                () -> run(call.caller(), call.client(), each -> query.answer(each, request))));
  }

  <T> T run(Caller caller, Presence client, Function<DatasetMessages, T> query) {
    return reads.run(
        client,
        checkpoint ->
            query.apply(
                new DatasetMessages(
                    caller, replica.read(state -> FrozenFacts.of(state, checkpoint)))));
  }
}
