package dev.signalbox.server.cluster;

import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.members.v1.InputRequest;
import dev.signalbox.api.members.v1.InputResponse;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Forwards an attempt's input to its worker, directly or through that worker's server. */
record InputRelay(OtherServers others, Replica replica, Executor blocking) implements TaskInput {
  /** Generous, because a process may be slow to read its input. */
  private static final long TIMEOUT_MS = 30_000;

  @Override
  public CompletionStage<InputTaken> input(AttemptKey attempt, InputPart part) {
    WorkerId worker = workerOf(attempt);
    return replica
        .workers()
        .find(worker)
        .map(attached -> attached.input(attempt, part))
        .orElseGet(
            () -> CompletableFuture.supplyAsync(() -> forward(worker, attempt, part), blocking));
  }

  private WorkerId workerOf(AttemptKey attempt) {
    return replica
        .live(attempt.run())
        .flatMap(run -> run.task(run.spec().indexOf(attempt.task())).live())
        .map(Attempt::worker)
        .orElse(new WorkerId(others.self()));
  }

  private InputTaken forward(WorkerId worker, AttemptKey attempt, InputPart part) {
    InputRequest request =
        InputRequest.newBuilder()
            .setRun(attempt.run().value())
            .setTask(attempt.task())
            .setAttempt(attempt.number())
            .setFence(attempt.fence())
            .setOffset(part.offset())
            .setData(UnsafeByteOperations.unsafeWrap(part.data()))
            .setEnd(part.end())
            .build();
    // A worker embedded in a server has that server's id. A standalone worker may be connected to
    // any server, so all of them are candidates.
    List<Member> hosts =
        others.group().members().find(worker.value()).map(List::of).orElseGet(others::all);
    return others
        .ask(hosts, host -> Optional.of(others.stub(host, TIMEOUT_MS).input(request)))
        .result()
        .map(taken -> new InputTaken(taken.getOffset(), taken.getClosed()))
        // Reports the input as not accepted, so the client resends it. Offsets prevent duplicates.
        .orElseGet(part::notTaken);
  }

  /** Handles another server's call. Fails if the worker is not attached here. */
  InputResponse receive(InputRequest request) {
    var key =
        new AttemptKey(
            new RunId(request.getRun()),
            request.getTask(),
            request.getAttempt(),
            request.getFence());
    var part =
        new InputPart(request.getOffset(), request.getData().toByteArray(), request.getEnd());
    InputTaken taken =
        replica
            .workers()
            .find(workerOf(key))
            .orElseThrow()
            .input(key, part)
            .toCompletableFuture()
            .join();
    return InputResponse.newBuilder().setOffset(taken.offset()).setClosed(taken.closed()).build();
  }
}
