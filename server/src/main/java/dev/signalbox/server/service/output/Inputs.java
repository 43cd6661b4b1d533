package dev.signalbox.server.service.output;

import dev.signalbox.api.v1.InputRequest;
import dev.signalbox.api.v1.InputResponse;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.server.cluster.TaskInput;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.raft.replica.Wakeups;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Forwards clients' input to tasks. Nothing is buffered here: the client resends whatever the task
 * has not accepted when the call ends.
 */
final class Inputs {
  private static final Duration WAIT_MAX = Duration.ofSeconds(5);

  /** The retry delay when a worker cannot accept a chunk, e.g. because it has just started. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  /** Limits waiting calls, so that their chunks total at most 64 MiB. */
  private static final int WAITING_MAX = 1_000;

  private final ReplicatedState replica;
  private final TaskInput tasks;
  private final Semaphore waiting = new Semaphore(WAITING_MAX);

  Inputs(ReplicatedState replica, TaskInput tasks) {
    this.tasks = tasks;
    this.replica = replica;
  }

  /** Sends a chunk. Waits a few seconds for the task to start, or to have buffer space. */
  InputResponse send(Run run, InputRequest request, Presence client) throws InterruptedException {
    if (!run.taskSpec(0).input()) {
      throw new ServiceException(
          ErrorCode.INPUT_NOT_ACCEPTED,
          "the task of run "
              + run.id()
              + " does not accept input; to send input, submit it with `input`");
    }
    if (request.getOffset() < 0 || request.getData().size() > InputPart.BYTES_MAX) {
      throw ApiErrors.badRequest(
          "an input chunk needs an offset of 0 or more, and at most "
              + InputPart.BYTES_MAX
              + " bytes of data; send the rest in further chunks");
    }
    InputPart part =
        new InputPart(request.getOffset(), request.getData().toByteArray(), request.getEnd());
    if (!waiting.tryAcquire()) {
      throw ApiErrors.tooMuchUnderWay();
    }
    try {
      InputTaken taken = send(run.id(), part, client);
      return InputResponse.newBuilder().setOffset(taken.offset()).setClosed(taken.closed()).build();
    } finally {
      waiting.release();
    }
  }

  private InputTaken send(RunId id, InputPart part, Presence client) throws InterruptedException {
    long deadline = System.nanoTime() + WAIT_MAX.toNanos();
    try (Wakeups.Waiter waiter = replica.wakeups().listen(id)) {
      client.wakeOnDisconnect(waiter);
      while (true) {
        Optional<Run> live = replica.live(id);
        if (live.isEmpty()) {
          return part.rejected();
        }
        replica.fetched(id);
        InputTaken taken = sendOnce(live.get(), part, deadline - System.nanoTime());
        boolean over = System.nanoTime() >= deadline || client.left() || replica.wakeups().closed();
        if (taken.closed() || !taken.equals(part.notTaken()) || over) {
          return taken;
        }
        waiter.await(RETRY_DELAY);
      }
    }
  }

  private InputTaken sendOnce(Run run, InputPart part, long waitNs) throws InterruptedException {
    // An attempt that is merely assigned may not have reached its worker yet.
    var attempt = run.task(0).live().filter(live -> live.startedMs() > 0);
    if (attempt.isEmpty()) {
      return part.notTaken();
    }
    try {
      return tasks
          .input(run.key(0, attempt.get()), part)
          .toCompletableFuture()
          .get(waitNs, TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return part.notTaken();
    } catch (ExecutionException e) {
      throw ApiErrors.from(e.getCause() == null ? e : e.getCause());
    }
  }
}
